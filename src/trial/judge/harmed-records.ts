/** Divides each figure of harmed records by partition and cause. The parts add up to the figure. */
import { COMPACTED_UNREAD } from "../../checks/causes/consumers/compacted-unread.ts";
import { DELETED_UNREAD } from "../../checks/causes/consumers/deleted-unread.ts";
import { SKIPPED_BY_RESET } from "../../checks/causes/consumers/skipped-by-reset.ts";
import type { PublicFinding } from "../../checks/finding.ts";
import { GONE, ORDER, SKIPS, STALLED } from "../../checks/waivers/groups-of-checks.ts";
import { waiversOf } from "../../checks/waivers/table.ts";
import type { Outside } from "../../checks/waivers/waivers.ts";
import type { Span } from "../../observe/spans.ts";
import type { Micros } from "../../sim/index.ts";
import { groupBy } from "../../util/group-by.ts";
import type { Assembly } from "../assembly.ts";
import type { RecordFigure } from "../outcome/harm-names.ts";
import { mainState } from "../outcome/outages/outages.ts";
import { NO_ROOT } from "../outcome/outages/wait-for.ts";
import type { Outage } from "../outcome/outcome.ts";
import { widened } from "../outcome/records/records.ts";
import { partitionNameOf } from "../outcome/records/topic-incarnations.ts";
import { type FinishedTrial, keyOrderFindings, storedOrderFindings } from "./guarantee-findings.ts";
import { causeOf } from "./losses.ts";
import type { HarmCause, HarmedRecords } from "./lost-records.ts";
import { type Damage, keyOf, placeOfRecord, type RecordAccount } from "./record-account.ts";

export interface HarmSources
  extends FinishedTrial,
    Pick<Assembly, "cluster" | "groups" | "reporter" | "deletions" | "recorder"> {
  readonly account: RecordAccount;
  outages(): readonly Outage[];
}

/** One record, or a run that starts with it. */
interface Row {
  readonly value: number;
  readonly cause: HarmCause | null;
  readonly run?: { readonly from: number; readonly to: number; readonly records: number };
  /** The records of the run that have a size. */
  readonly large?: readonly number[];
  /** The reader that skipped or repeated it, and when. */
  readonly reader?: () => { readonly client: string; readonly at: Micros };
}

const ROWS: { readonly [Figure in RecordFigure]: (trial: HarmSources) => Row[] } = {
  lost: ({ account }) =>
    account.rows("lost").map(({ value, cause }) => ({ value, cause: cause && causeOf(cause) })),
  unreadable: (trial) =>
    trial.account
      .rows("unreadable")
      .map((row) => ({ value: row.value, cause: whyUnreadable(row, trial) })),
  duplicated: (trial) =>
    trial.account.rows("duplicated").map(({ value, cause }) => ({
      value,
      cause: waiverOrViolation(cause, ["duplicate"], value, trial),
    })),
  outOfOrder: reorderedRows,
  skipped: (trial) => trial.account.rows("skipped").map((row) => skippedRow(row, trial)),
  reprocessed: ({ tally, groups }) =>
    tally.readers.flatMap(({ name, repeats, largeRepeats }) =>
      repeats.map((run) => {
        const cause = groups?.explain(name, run).cause ?? null;
        const reader = () => ({ client: name, at: run.at });
        const large = largeRepeats.get(run) ?? [];
        return {
          value: run.value,
          run,
          large,
          reader,
          cause: cause && { ...cause, status: "expected" },
        };
      }),
    ),
  refused: (trial) => failedRows(trial.tally.failedSends.refused, trial),
  indeterminate: (trial) => failedRows(trial.tally.failedSends.indeterminate, trial),
  // These have only one cause, and no place.
  unsent: () => [],
};

export function harmedRecords(figure: RecordFigure, trial: HarmSources): HarmedRecords[] {
  const { records: all, producerNames } = trial.tally;
  const keyOfRow = ({ value, cause }: Row): string =>
    `${keyOf(value, trial)} ${cause?.name} ${cause?.reason}`;
  return [...groupBy(ROWS[figure](trial), keyOfRow).values()].map((rows) => {
    const [{ value, cause, reader }] = rows;
    const client = producerNames[all.producer[value] as number];
    const at = Math.max(all.endedAt[value] as Micros, all.sentAt[value] as Micros);
    const sender = { ...(at >= 0 && { at }), ...(client && { client }) };
    const first = { ...placeOfRecord(value, trial), ...(reader?.() ?? sender) };
    let offsets: HarmedRecords["offsets"] = null;
    let acknowledged: HarmedRecords["acknowledged"] = null;
    let records = 0;
    for (const { value, run } of rows) {
      const offset = all.offset[value] as number;
      if (run !== undefined) offsets = widened(widened(offsets, run.from), run.to);
      else if (offset >= 0 && figure !== "indeterminate") offsets = widened(offsets, offset);
      if (all.isAcknowledged(value))
        acknowledged = widened(acknowledged, all.endedAt[value] as Micros);
      records += run?.records ?? 1;
    }
    const volume = all.volumeOf(rows.flatMap((row) => row.large ?? row.value));
    const amount = { records, ...(volume && { volume }) };
    return {
      figure,
      partition: keyOf(value, trial),
      ...amount,
      offsets,
      acknowledged,
      cause,
      first,
    };
  });
}

/** The cause of a failed send is its error, and the state of its producer's outage that lasted longest meanwhile. */
function failedRows(errors: ReadonlyMap<number, string>, trial: HarmSources): Row[] {
  const { records, producerNames } = trial.tally;
  return [...errors].map(([value, name]) => {
    const sent = records.sentAt[value] as Micros;
    const ended = Math.max(sent, records.endedAt[value] as Micros);
    const producer = producerNames[records.producer[value] as number];
    const overlap = ({ from, to }: Span): Micros => Math.min(to, ended) - Math.max(from, sent);
    const partition = partitionNameOf(keyOf(value, trial));
    const spans = trial
      .outages()
      .filter(
        (outage) =>
          outage.client === producer && outage.partition === partition && overlap(outage) >= 0,
      )
      .flatMap((outage) => outage.spans);
    const inFlight = { from: sent, to: ended };
    // Unlike other errors, a timeout explains nothing by itself.
    const ofTimeout = (): string =>
      (spans.length === 0 && trial.tally.blockageOf(producer ?? "", partition, inFlight)) ||
      NO_ROOT;
    const reason = mainState(spans, inFlight) ?? (name === "TIMEOUT" ? ofTimeout() : "");
    return { value, cause: name + reason === "" ? null : { name, status: "expected", reason } };
  });
}

/** Without a waiver, the cause is a violation of one of `checks` in the record's partition. */
function waiverOrViolation(
  waiver: Damage["cause"] | undefined,
  checks: readonly string[],
  value: number,
  trial: HarmSources,
): HarmCause | null {
  if (waiver) return causeOf(waiver);
  const place = placeOfRecord(value, trial);
  const violation = trial.reporter.found.violations.find(
    (finding) => checks.includes(finding.check) && covers(finding, place),
  );
  return violation === undefined ? null : causeOf(violation);
}

function covers({ topic, partition }: PublicFinding, place: Damage["place"]): boolean {
  return (
    (topic ?? place.topic) === place.topic && (partition ?? place.partition) === place.partition
  );
}

/** What may have removed a record does not explain why its partition cannot be read. */
function whyUnreadable({ value, cause, place }: Damage, trial: HarmSources): HarmCause | null {
  const blocksReads = ({ waiver }: Outside): boolean => {
    const waives = waiversOf(waiver)[0]?.waives ?? [];
    const isStall = waives.includes("Convergence") || waives.includes("NoHangingTransactions");
    return isStall || !waives.includes("lost-write");
  };
  const stall = trial.reporter.found.outside.find(
    (finding) =>
      STALLED.some((check) => check === finding.check) &&
      covers(finding, place) &&
      blocksReads(finding),
  );
  const own = cause !== null && "waiver" in cause && blocksReads(cause) ? cause : stall;
  return waiverOrViolation(own, STALLED, value, trial);
}

function reorderedRows(trial: HarmSources): Row[] {
  const { waivers } = trial.cluster;
  const { records } = trial.tally;
  const findings = [...keyOrderFindings(trial), ...storedOrderFindings(trial)];
  const ofValue = new Map(findings.map((found) => [found.value, found]));
  return records
    .where((value) => records.isOutOfOrder(value))
    .map((value) => {
      const { finding, cause } = ofValue.get(value) ?? {};
      const waiver = cause
        ? waivers?.documented(cause.waiver, cause.because)
        : finding && waivers?.outside(finding);
      return { value, cause: waiverOrViolation(waiver, ORDER, value, trial) };
    });
}

/** A record counts once, even if several readers skipped it for different reasons. */
function skippedRow({ value, key, place, cause: waiver }: Damage, trial: HarmSources): Row {
  const sentAt = trial.tally.records.sentAt[value] as Micros;
  const reset = trial.deletions
    .resetPast({ key, offset: place.offset ?? -1, sentAt })
    .map(
      (consumer) => trial.recorder.clients.find(({ name }) => name === consumer)?.group ?? consumer,
    );
  const readers = trial.tally.readers.filter(({ skipOf }) => skipOf.has(value));
  const causes = readers.flatMap(({ name, skipOf }): HarmCause | [] => {
    const skip = skipOf.get(value);
    const own = skip && trial.groups?.explain(name, skip).cause;
    const found = waiverOrViolation(waiver, [...SKIPS, ...GONE], value, trial);
    // A waiver says why a record could not be read, so it does not explain one that was polled.
    if (own && (found === null || skip.polledBy !== null)) return { ...own, status: "expected" };
    const isRemoval = found?.name === DELETED_UNREAD.name || found?.name === COMPACTED_UNREAD.name;
    if (!isRemoval || !reset.includes(name)) return found ?? [];
    return { name: SKIPPED_BY_RESET.name, reason: SKIPPED_BY_RESET.reason, status: "expected" };
  });
  const distinct = [...new Map(causes.map((cause) => [cause.name, cause])).values()];
  const join = (field: "name" | "reason"): string =>
    distinct.map((cause) => cause[field]).join(" and ");
  const [main] = distinct;
  const [reader] = readers;
  return {
    value,
    cause: main === undefined ? null : { ...main, name: join("name"), reason: join("reason") },
    ...(reader && { reader: () => ({ client: reader.name, at: reader.passedAt(value) }) }),
  };
}
