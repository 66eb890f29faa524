/** Presents each harm of a trial as a finding, with its time, its subject and the check that reports it. */
import type { PublicFinding } from "../../checks/finding.ts";
import { ENSEMBLE, GONE, ORDER, SKIPS } from "../../checks/waivers/groups-of-checks.ts";
import { causeOf, isLoss, lostRecordsOf } from "../judge/losses.ts";
import type { Outage, StuckClient } from "../outcome/outcome.ts";
import { partitionOfKey, topicOfKey } from "../outcome/topic-incarnations.ts";
import { formatStuckState } from "../phrases.ts";
import type { HarmName } from "./harm-names.ts";
import { HARMS, longestOutageOf } from "./harms.ts";
import { mainWaivedFinding } from "./main-waived.ts";
import type { FindingsInput, TrialFinding } from "./trial-finding.ts";

type Subject = Partial<TrialFinding>;

/** The checks that report a harm to the records of a partition. */
const REPORTERS: { readonly [Name in HarmName]?: readonly string[] } = {
  loss: GONE,
  duplicate: ["duplicate"],
  reorder: ORDER,
  skip: SKIPS,
};

/** Returns null if the trial has no more of the harm than `limit`. */
export function harmFinding(
  harm: HarmName,
  result: FindingsInput,
  limit?: number,
): TrialFinding | null {
  // Consumers always have some lag.
  if (harm === "lag" && limit === undefined && !hasFallenBehind(result)) return null;
  const observed = HARMS[harm].observe(result, limit ?? 0);
  if (observed === null) return null;
  return { ...withoutSubject(harm, observed, result), ...subjectOf(harm, result, limit ?? 0) };
}

/** Returns an outage for each client that never recovered. */
export function stuckFindings(result: FindingsInput): TrialFinding[] {
  return (result.outcome.stuck ?? []).map((stuck) => ({
    ...withoutSubject("outage", formatStuckState(stuck), result),
    ...stuckSubject(stuck, result),
  }));
}

/**
 * Another trial has the same outage or lag only if it has half as much of it. A stuck client's outage has no
 * end. For the other harms, one record is enough.
 */
export function halfOf({ harm, outage, stuck }: TrialFinding, { outcome }: FindingsInput): number {
  if (stuck !== undefined) return Infinity;
  if (outage !== undefined) return Math.ceil((outage.to - outage.from) / 2);
  return harm === "lag" ? Math.floor((outcome.lag?.records ?? 0) / 2) : 0;
}

function withoutSubject(harm: HarmName, observed: string, result: FindingsInput): TrialFinding {
  const { description } = HARMS[harm];
  const end = result.virtualMicros;
  return { kind: "harm", check: harm, harm, description, observed, at: end, until: end };
}

/** True if a reader did not catch up while the load ran. */
function hasFallenBehind({ outcome: { backlogs = [] }, phases }: FindingsInput): boolean {
  const loadEndedAt = phases.find(({ name }) => name === "heal")?.to ?? Infinity;
  return backlogs.some(({ caughtUpAt }) => caughtUpAt === null || caughtUpAt > loadEndedAt);
}

function subjectOf(harm: HarmName, result: FindingsInput, limit: number): Subject {
  const { outcome, znodes } = result;
  if (harm === "outage") {
    const outage = outcome.longestOutage > limit ? longestOutageOf(outcome) : undefined;
    if (outage !== undefined) return outageSubject(outage);
    const stuck = outcome.stuck?.find(({ of }) => of !== "commits");
    return stuck === undefined ? {} : stuckSubject(stuck, result);
  }
  if (harm === "lag" && outcome.lag) {
    const { at, client, partition } = outcome.lag;
    return { at, until: at, client, ...partitionOf(partition) };
  }
  const first = result.firstHarmed?.find((record) => record.harm === harm);
  if (harm === "loss" && outcome.lost > 0) return lossSubject(result, first);
  if (harm === "loss" && znodes?.lost) {
    const report = reportOf(result, ({ check }) => ENSEMBLE.some((name) => name === check));
    return { ...report, ...(report.reported && { at: report.reported.at }) };
  }
  if (first === undefined) return {};
  if (harm === "failed-send" || harm === "reprocessed") return { ...first, until: first.at };
  const reports = (finding: PublicFinding): boolean =>
    isSamePartition(finding, first) && REPORTERS[harm]?.includes(finding.check) === true;
  return { ...first, ...reportOf(result, reports) };
}

/** Of several losses, this is the largest one with the cause that decides the status. */
function lossSubject(result: FindingsInput, first: Subject = {}): Subject {
  const main = causeOf(result.violations.find(isLoss) ?? mainWaivedFinding(result));
  const losses = lostRecordsOf(result).toSorted((a, b) => b.records - a.records);
  const loss = losses.find(({ cause }) => cause === main.cause) ?? losses[0];
  if (loss === undefined) return first;
  const place = {
    ...partitionOf(loss.partition),
    ...(loss.offsets && { offset: loss.offsets[0] }),
    ...(loss.acknowledged && { at: loss.acknowledged[0] }),
  };
  const hasCause = (finding: PublicFinding): boolean =>
    isLoss(finding) && causeOf(finding).cause === loss.cause;
  return {
    ...(isSamePartition(first, place) && first.offset === place.offset && first),
    ...place,
    ...reportOf(result, hasCause),
    ...reportOf(result, (finding) => hasCause(finding) && isSamePartition(finding, place)),
  };
}

function reportOf(
  { violations, outside }: FindingsInput,
  reports: (finding: PublicFinding) => boolean,
): Subject {
  const violation = violations.find(reports);
  if (violation !== undefined) return { reported: violation };
  const waived = outside.find(reports);
  return waived === undefined ? {} : { reported: waived, waived };
}

function outageSubject(outage: Outage): Subject {
  const { from, to, client, partition } = outage;
  return { at: from, until: to, client, ...partitionOf(partition), outage };
}

function stuckSubject(stuck: StuckClient, { outcome }: FindingsInput): Subject {
  const { client, partition, of } = stuck;
  const last = outcome.outages.findLast(
    (outage) => outage.client === client && outage.partition === partition && outage.of === of,
  );
  return { ...(last && { at: last.from, outage: last }), client, ...partitionOf(partition), stuck };
}

function partitionOf(key: string): Pick<Subject, "topic" | "partition"> {
  return key === "" ? {} : { topic: topicOfKey(key), partition: partitionOfKey(key) };
}

function isSamePartition(a: Partial<PublicFinding>, b: Partial<PublicFinding>): boolean {
  return a.topic === b.topic && a.partition === b.partition;
}
