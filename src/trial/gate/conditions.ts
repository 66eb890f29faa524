/** Decides whether a trial had anything to measure for each condition of `--fail-on`. */
import { hasDiskLimit } from "../../scenario/cluster/disks.ts";
import {
  type Aspect,
  GUARANTEED,
  type UntestedRequirement,
  untested,
} from "../../scenario/requirement.ts";
import { plural } from "../../util/numbers.ts";
import { type FailOn, isOfReaders, PATIENCE, parseFailOn } from "../failure/conditions.ts";
import { hasUnfinishedCopy } from "../failure/disks.ts";
import { failedSends } from "../failure/harms.ts";
import { conditionsIn } from "../failure/requirements.ts";
import { outcomesIn } from "../failure/scope.ts";
import { endedBeforeReadBack } from "../judge/status-rules.ts";
import { unsentByUser } from "../outcome/health/load.ts";
import type { Outcome, ScopeOutcome } from "../outcome/outcome.ts";
import type { TrialResult } from "../result.ts";
import { blindSpot, healedWhileUnhealthy, overfullSocket } from "./blind-spots.ts";
import { type Lack, missingClients } from "./missing-clients.ts";

type Trial = Omit<TrialResult, "history">;

/** Returns what the conditions are about. */
export function aspectsOf(failOn: readonly string[]): Aspect[] {
  const aspects = conditionsIn(failOn).flatMap((text): readonly Aspect[] => {
    const of = parseFailOn(text)?.of;
    if (of === "known-bug") return [...GUARANTEED, "skip", "outage"];
    if (of === PATIENCE || of === "resync" || of === "disk") return ["health"];
    return of === undefined ? [] : [of === "unavailable" ? "outage" : of];
  });
  return [...new Set(aspects)];
}

/** Returns the conditions that would hold only because this trial did not measure them. */
export function untestedConditions(
  failOn: readonly string[],
  result: Trial,
): UntestedRequirement[] {
  return untestedAmong(failOn, (condition) => {
    if (condition.of === "known-bug" || condition.of === PATIENCE) return null;
    if (condition.of === "resync") return unmeasuredResync(result);
    if (condition.of === "disk") return unmeasuredDisks(result);
    const empty = nothingMeasured(condition, result);
    if (empty !== null)
      return { ...(missingClients(condition, result.scenario) ?? empty), isOnceEnough: true };
    if (condition.of === "health") return healedWhileUnhealthy(condition, result);
    if (condition.of === "loss") return unreadRecords(result);
    if (condition.of === "lag" || condition.of === "reprocessed")
      return largeRecords(condition, result);
    if (condition.of === "duplicate") return equalRecords(result);
    if (condition.of === "failed-send") return overfullSocket(condition, result);
    if (condition.of === "unavailable")
      return blindSpot(condition, result) ?? overfullSocket(condition, result);
    if (condition.of === "latency")
      return (
        blindSpot(condition, result) ??
        overfullSocket(condition, result) ??
        skippedRecords(condition, result) ??
        unmeasuredTopic(condition, result)
      );
    return null;
  });
}

export function untestedAmong(
  failOn: readonly string[],
  lackOf: (condition: FailOn) => Lack | null,
): UntestedRequirement[] {
  return conditionsIn(failOn).flatMap((text) => {
    const condition = parseFailOn(text);
    const lack = condition && lackOf(condition);
    if (lack === null) return [];
    const name = `--fail-on ${text}`;
    return untested(
      { kind: "condition", name },
      { ...lack, reason: `${name} cannot be tested, because ${lack.reason}` },
    );
  });
}

function nothingMeasured(condition: FailOn, { outcome, znodes }: Trial): Lack | null {
  const { of, scope } = condition;
  const outcomes = outcomesIn(scope, outcome);
  const some = (test: (own: Outcome) => unknown): boolean => outcomes.some(test);
  const where = scope === undefined ? "" : ` in ${scope}`;
  if (outcomes.length === 0)
    return {
      reason: `the trial had no topic or group ${scope}`,
      remedy: `Correct or remove "${scope}:"`,
    };
  if (of === "health")
    return some(({ health }) => health)
      ? null
      : { reason: `health was not measured${where}`, remedy: "Remove the condition" };
  const hasZnodes = scope === undefined && (znodes?.acknowledged ?? 0) > 0;
  if (hasZnodes && (of === "loss" || of === "unavailable")) return null;
  if (of === "loss" && scope === undefined && outcome.existing !== undefined) return null;
  const hasSent = some((own) =>
    of === "latency" ? own.load : own.acknowledged + failedSends(own) + own.longestOutage,
  );
  if (!hasSent)
    return {
      reason: `no record was sent${where}`,
      remedy: "Add a producer that starts before the load ends",
    };
  if (of === "latency" || of === "unavailable" || of === "failed-send") return null;
  if (!some(({ acknowledged }) => acknowledged > 0))
    return {
      reason: `no record was acknowledged${where}`,
      remedy: "Let some sends succeed, for example before the first fault",
    };
  const isRead = some(({ scopes }) =>
    scopes?.some(({ related, figures }) => related.length > 0 && figures.acknowledged > 0),
  );
  return isRead || !isOfReaders(condition)
    ? null
    : {
        reason: `no consumer read a topic with records${where}`,
        remedy: "Add a consumer for a topic that a producer writes to",
      };
}

/** Without the load, a broker has less to copy, and one that could not keep up catches up. */
function unmeasuredResync(trial: Trial): Lack | null {
  const { resync } = trial.outcome;
  if (resync === undefined)
    return {
      reason: "no broker restarted",
      remedy: "Add a fault that restarts a broker, such as rolling-restart",
      isOnceEnough: true,
    };
  if (resync.afterLoad === undefined) return null;
  return {
    reason: `the load ended before ${resync.afterLoad} was back in sync`,
    remedy:
      endOfLastingFault(trial) ?? `Let ${resync.afterLoad} restart earlier, or raise duration`,
    ...(trial.scenario.nemesis && { isOnceEnough: true }),
  };
}

/** A longer load is no remedy for a broker whose fault lasts as long as the load. */
function endOfLastingFault({ outcome: { resync }, clientWork }: Trial): string | null {
  const lasting = clientWork.faults.find(
    ({ length, to, targets }) =>
      length === null && to >= clientWork.loadEnd && targets.includes(resync?.afterLoad ?? ""),
  );
  return lasting ? `End ${lasting.fault} during the load, by giving it a "for"` : null;
}

/** A limit holds for each topic, but only the scenario's `producers` measure latency. */
function unmeasuredTopic({ scope }: FailOn, { outcome, scenario }: Trial): Lack | null {
  if (scope !== undefined) return null;
  const topics = (outcome.scopes ?? []).filter(
    ({ kind, name }) => kind === "topic" && scenario.topics.some((topic) => topic.name === name),
  );
  const unmeasured = topics.find(({ figures }) => figures.acknowledged > 0 && !figures.load);
  const measured = topics.find(({ figures }) => figures.load);
  if (unmeasured === undefined || measured === undefined) return null;
  return {
    reason: `only producers measure latency, and none of them writes to ${unmeasured.name}`,
    remedy: `Limit the condition to a topic by putting its name first, as in "${measured.name}:"`,
  };
}

/** The records that `maxOpen` skips are those that would have waited longest. */
function skippedRecords({ scope }: FailOn, { outcome }: Trial): Lack | null {
  if (unsentByUser(outcome) === 0) return null;
  const [load] = outcomesIn(scope, outcome).flatMap((own) => own.load ?? []);
  const skipped = load ? load.due - load.acknowledged - load.failed - load.open : 0;
  if (skipped === 0) return null;
  return {
    reason: `maxOpen skipped ${plural(skipped, "record")}, whose latency is unknown`,
    remedy: "Remove maxOpen",
  };
}

/** One record of a `throughput` stands for an unknown number of the user's. */
function largeRecords(
  { of, scope, moreThan = 0 }: FailOn & { readonly moreThan?: number },
  { outcome }: Trial,
): Lack | null {
  const isCounted = outcomesIn(scope, outcome).some(({ volumes, scopes = [] }) =>
    of === "reprocessed" ? volumes?.reprocessed : scopes.some((own) => readsVolume(own, outcome)),
  );
  if (moreThan === 0 || !isCounted) return null;
  return {
    reason: "it counts records, and a producer with a throughput sends few, large ones",
    remedy: "Limit the condition to a topic whose producers have a rate",
  };
}

function readsVolume({ kind, related, figures }: ScopeOutcome, { scopes = [] }: Outcome): boolean {
  if (kind === "topic") return related.length > 0 && figures.volumes?.acknowledged !== undefined;
  return scopes.some(
    (own) =>
      own.kind === "topic" && related.includes(own.name) && own.figures.volumes?.acknowledged,
  );
}

function unmeasuredDisks(trial: Trial): Lack | null {
  const { scenario, outcome } = trial;
  if (outcome.disks !== undefined) {
    if (!hasUnfinishedCopy(trial)) return null;
    return {
      reason: "the load ended while a broker had replicas left to copy",
      remedy: endOfLastingFault(trial) ?? "Raise duration, so that the copy ends during the load",
      ...(scenario.nemesis && { isOnceEnough: true }),
    };
  }
  const early = { reason: "the trial ended before its load began", remedy: "Run another seed" };
  const remedy = "Add capacity: { brokers: { disk: { size: 500GB } } }";
  const lack = hasDiskLimit(scenario, "size") ? early : { reason: "no disk has a size", remedy };
  return { ...lack, isOnceEnough: true };
}

function unreadRecords(trial: Trial): Lack | null {
  if (!endedBeforeReadBack(trial)) return null;
  return {
    reason: "the trial ended before its records were read back",
    remedy: "Run another seed",
  };
}

/** Only the requests of an application are visible, and an equal record may be a retry or deliberate. */
function equalRecords({ outcome, followed }: Trial): Lack | null {
  const count = outcome.wireOnly?.equalRecords ?? 0;
  if (count === 0 || followed !== undefined) return null;
  return {
    reason: `${plural(count, "record")} had the topic, key and value of another, which may be deliberate`,
    remedy: "Give each record a unique key or value",
  };
}
