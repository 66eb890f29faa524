/** An outage needs a disturbance, and ends once the timeouts that follow it have passed. */

import { OUTAGE_FROM, type Span, without } from "../../observe/spans.ts";
import { brokerConfigs } from "../../scenario/facts.ts";
import { partitionOf } from "../../scenario/validation/admin-operations.ts";
import { formatTime, type Micros } from "../../sim/index.ts";
import { getOrCreate } from "../../util/maps.ts";
import { ZOOKEEPER } from "../outcome/outages/outages.ts";
import type { Outage } from "../outcome/outcome.ts";
import { briefly, describeOutage } from "../phrases.ts";
import { expiringSessions } from "../settle/blocking-settings.ts";
import {
  disturbances,
  loadStart,
  producersOf,
  readersOf,
  readRecoveryOf,
  recoveryOf,
} from "./allowances.ts";
import type { Breach, Evidence, Promised } from "./promise.ts";

export const longOutages: Promised = (trial, except) => {
  const recoveries = new Map<string, Micros | null>();
  return trial.tally.outcome.outages.flatMap((outage): Breach[] => {
    const { client, of } = outage;
    if (outage.partition === ZOOKEEPER) return [];
    const place = partitionOf(outage.partition);
    const recovery = getOrCreate(recoveries, client, () => recoveryFor(trial, outage));
    if (recovery === null || isBlockedBySettings(trial, place.topic)) {
      except("the outages of transactional clients, and those that a setting may cause");
      return [];
    }
    const start = { from: 0, to: loadStart(trial) + recovery };
    const allowed = [
      start,
      ...disturbances(trial, recovery),
      ...emptyResets(trial, outage, recovery),
    ];
    const lateBesides = (spans: readonly Span[]): Span | undefined =>
      without(outage, spans).find((part) => part.to - part.from >= OUTAGE_FROM);
    const late = lateBesides(allowed) && lateBesides([...allowed, ...heldFetches(trial, outage)]);
    if (late === undefined) return [];
    const observed = `${describeOutage(outage)}, although the settings allow ${briefly(recovery)} for recovery, which had passed at ${formatTime(late.from)}`;
    const breach = { at: late.from, observed };
    // A reader that stopped at an open transaction waits for the same reason as that transaction.
    const { transaction } = trial.tally.waitDuring(outage, late.from);
    const hanging: Breach | undefined = transaction && {
      ...breach,
      ...transaction.place,
      excusedAs: "NoHangingTransactions",
    };
    if (hanging !== undefined && trial.isWaived(hanging)) return [hanging];
    const unassigned: Breach = { ...place, ...breach, group: client, excusedAs: "unformed-group" };
    if (of === "reads" && trial.isWaived(unassigned)) return [unassigned];
    return [{ ...place, ...breach, excusedAs: "Convergence" }];
  });
};

/** With `auto.offset.reset=by_duration`, a member has no position until a lookup finds a recent record [CL4-5]. */
function emptyResets({ clients, tally }: Evidence, outage: Outage, recovery: Micros): Span[] {
  return clients
    .filter(({ name, group = name }) => group === outage.client)
    .flatMap(({ name }) => tally.backoffs.resetsOf(name, outage.partition))
    .map(({ from, to }) => ({ from, to: to + recovery }));
}

/** With `replica.fetch.min.bytes`, even a healthy leader lets each small write wait for a fetch to time out. */
function heldFetches({ scenario, tally }: Evidence, outage: Outage): readonly Span[] {
  if (brokerConfigs(scenario).every((config) => config["replica.fetch.min.bytes"] <= 1)) return [];
  // A send also waits for the buffer or the connection that such a write occupies.
  const isBehindSetting = ({ from, to }: Span): boolean =>
    tally.waitDuring(outage, Math.floor((from + to) / 2)).root?.kind === "setting";
  return outage.spans.filter(
    (span) => span.state === "setting" || (span.state === "indirect" && isBehindSetting(span)),
  );
}

/** Returns null for a client that may wait even on a healthy cluster, or whose settings are unknown. */
function recoveryFor(trial: Evidence, { client, of }: Outage): Micros | null {
  const { scenario, clients } = trial;
  if (clients.some(({ name, group = name, delay }) => group === client && delay)) return null;
  if (of === "writes") {
    const config = producersOf(scenario).get(client);
    return config === undefined ? null : recoveryOf(trial, config);
  }
  const readers = readersOf(scenario, client);
  const isSteady = readers.every(
    ({ resubscribeEvery, processing, config }) =>
      resubscribeEvery === undefined &&
      processing === "0ms" &&
      config["auto.offset.reset"] !== "none",
  );
  if (readers.length === 0 || !isSteady) return null;
  return Math.max(...readers.map((reader) => readRecoveryOf(trial, reader)));
}

function isBlockedBySettings({ facts, waived, tally, scenario }: Evidence, topic: string): boolean {
  return (
    expiringSessions(scenario).length > 0 ||
    tally.outcome.lockedOut !== undefined ||
    waived.some(({ waiver }) => waiver === "misconfigured") ||
    facts.topics.some(
      ({ name, replicationFactor, strictestMinIsr = 1 }) =>
        name === topic && strictestMinIsr > replicationFactor,
    )
  );
}
