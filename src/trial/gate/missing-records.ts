/** Finds a topic whose records did not get as far as a condition needs. */

import { isInternal } from "../../model/protocol/internal-topics.ts";
import { totalSizeOf } from "../../scenario/cluster/existing-data.ts";
import { transferNames } from "../../scenario/facts.ts";
import { subscriptionOf } from "../assemble/clients.ts";
import type { FailOn, Lack, Needs, Trial } from "../conditions/kind.ts";
import { outcomesIn, topicsIn } from "../failure/scope.ts";
import type { ScopeOutcome } from "../outcome/outcome.ts";

export function missingRecords({ scope }: FailOn, needs: Needs, trial: Trial): Lack | null {
  const { sources, records } = needs;
  if (outcomesIn(scope, trial.outcome).length === 0)
    return {
      reason: `the trial had no topic or group ${scope}`,
      remedy: `Correct or remove "${scope}:"`,
    };
  if (records === null) return null;
  const isTopic = trial.outcome.scopes?.some(
    ({ kind, name }) => kind === "topic" && name === scope,
  );
  const where = scope === undefined ? "" : ` in ${isTopic ? scope : `the topics of ${scope}`}`;
  const written = topicsIn(scope, trial.outcome).filter((topic) => hadSends(topic, needs, trial));
  const hasOthers =
    (sources.includes("zookeeperClients") && scope === undefined && trial.znodes?.acknowledged) ||
    (sources.includes("size") && hasExistingData(scope, trial));
  if (written.length === 0 && !hasOthers)
    return {
      reason: `no record was sent${where}`,
      remedy: "Add a producer that starts before the load ends",
    };
  if (records === "sent") return null;
  const atRisk = written.filter((topic) => records !== "read" || isMeantToBeRead(topic, trial));
  const place = ({ name }: ScopeOutcome): string => (written.length > 1 ? ` in ${name}` : where);
  const unacknowledged = atRisk.filter(({ figures }) => figures.acknowledged === 0);
  if (unacknowledged[0] !== undefined)
    return {
      reason: `no record was acknowledged${place(unacknowledged[0])}`,
      topics: unacknowledged.map(({ name }) => name),
      remedy: "Let some sends succeed, for example before the first fault",
    };
  if (records !== "read") return null;
  const unread = atRisk.find(({ related }) => related.length === 0);
  if (unread === undefined && atRisk.length > 0) return null;
  return {
    reason: `no consumer read a topic with records${unread ? place(unread) : where}`,
    remedy: "Add a consumer for a topic that a producer writes to",
  };
}

/** A producer that cannot start a transaction never gets to a send, but it has an outage. */
function hadSends({ name, figures }: ScopeOutcome, needs: Needs, trial: Trial): boolean {
  if (needs.sources.every((source) => source === "producers")) return figures.load !== undefined;
  const uncounted = needs.sources.includes("transfers") ? [] : transferNames(trial.scenario);
  const writers = trial.clientWork.writers.filter(({ topic }) => topic === name);
  if (writers.some(({ client }) => !uncounted.includes(client))) return true;
  const isOfTransfers =
    uncounted.length > 0 && (name === trial.scenario.transfers?.topic || isInternal(name));
  return needs.records === "sent" && figures.longestOutage > 0 && !isOfTransfers;
}

export function hasExistingData(
  scope: string | undefined,
  { scenario }: Pick<Trial, "scenario">,
): boolean {
  return scenario.topics.some(
    (topic) =>
      totalSizeOf(topic) > 0 &&
      (scope === undefined ? !isInternal(topic.name) : topic.name === scope),
  );
}

function isMeantToBeRead({ name, related }: ScopeOutcome, { scenario }: Trial): boolean {
  return (
    related.length > 0 ||
    scenario.consumers.some(
      ({ count, topics }) => count > 0 && subscriptionOf(scenario, topics).includes(name),
    )
  );
}
