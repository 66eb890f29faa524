/** The conditions of `--fail-on`: their syntax, and whether a trial meets one. */

import { isCheck } from "../../checks/catalogue.ts";
import { type Micros, parseDuration } from "../../sim/index.ts";
import { areSuspected, endedBeforeReadBack, knownBugsOf } from "../judge/status-rules.ts";
import { HARM_NAMES, type HarmName } from "../outcome/harm-names.ts";
import type { Outcome } from "../outcome/outcome.ts";
import { formatMemberOutage } from "../phrases.ts";
import type { TrialResult } from "../result.ts";
import { exceededDisk, parsePercent } from "./disks.ts";
import { HARMS } from "./harms.ts";
import {
  formatTotal,
  HEALTH,
  type HealthName,
  healthOf,
  isHealthName,
  isOfPartitions,
} from "./health.ts";
import { exceededLatency, isPercentile, type Percentile, slowestLoad } from "./latency.ts";
import { exceededResync } from "./resync.ts";
import { outcomesIn } from "./scope.ts";

/** The condition that a procedure gives up. Every trial has it, and failure files record it as usual. */
export const PATIENCE = "patience";

/** A condition that fails the run. `unavailable` is the released name of the harm `outage`. */
export type FailOn = Measure & {
  /** The topic or the group that it is limited to. */
  readonly scope?: string;
};

type Measure =
  | { readonly of: "known-bug" }
  | { readonly of: typeof PATIENCE }
  | { readonly of: "resync"; readonly limit: Micros }
  | { readonly of: Exclude<HarmName, "outage">; readonly moreThan?: number }
  | { readonly of: "unavailable"; readonly longerThan: Micros }
  | { readonly of: "health"; readonly measure: HealthName; readonly limit: number }
  | { readonly of: "disk"; readonly percent: number }
  | { readonly of: "latency"; readonly percentile: Percentile; readonly limit: Micros };

export const FAIL_ON_FORMS =
  "known-bug, loss, duplicate, reorder, skip, reprocessed, reprocessed>100, lag>1000, unavailable, unavailable>30s, failed-send, " +
  "p50>50ms, p99>500ms, under-replicated>30s, under-min-isr, offline, isr-shrinks>5, no-quorum, no-controller>10s, resync>30s, disk>85%, payments:p99>500ms";

/** Returns null if `text` is not a valid condition. */
export function parseFailOn(text: string): FailOn | null {
  const [scope, measure] = splitScope(text);
  if (measure === null || scope === undefined) return measure;
  return scope !== "" && scopesOf(measure).length > 0 ? { ...measure, scope } : null;
}

/** Says why a condition that is valid by itself cannot be limited, or returns null. */
export function whyUnscoped(text: string): string | null {
  const [scope, measure] = splitScope(text);
  return scope !== undefined && measure !== null && scopesOf(measure).length === 0
    ? `this condition is about the whole cluster, so remove "${scope}:"`
    : null;
}

/** Returns what a condition can be limited to. */
export function scopesOf(failOn: FailOn): readonly ("topic" | "group")[] {
  if (failOn.of === "known-bug" || isOfOperations(failOn)) return [];
  if (failOn.of === "health") return isOfPartitions(HEALTH[failOn.measure].field) ? ["topic"] : [];
  return failOn.of === "unavailable" || isOfReaders(failOn) ? ["topic", "group"] : ["topic"];
}

type OfOperations = Extract<FailOn, { of: typeof PATIENCE | "resync" | "disk" }>;

/** True if a condition is about a procedure or a broker's machine, and so needs no client. */
export function isOfOperations(failOn: FailOn): failOn is OfOperations {
  return failOn.of === PATIENCE || failOn.of === "resync" || failOn.of === "disk";
}

export function isOfReaders({ of }: FailOn): boolean {
  return of === "skip" || of === "reprocessed" || of === "lag";
}

/** A group's name may contain a colon. */
function splitScope(text: string): [scope: string | undefined, measure: Measure | null] {
  const colon = text.lastIndexOf(":");
  return [colon < 0 ? undefined : text.slice(0, colon).trim(), parseMeasure(text.slice(colon + 1))];
}

function parseMeasure(text: string): Measure | null {
  const [, name = "", bound] = /^([a-z\d-]+)(?:\s*>\s*(\S+))?$/.exec(text.trim()) ?? [];
  const count = /^\d+$/.test(bound ?? "0") ? Number(bound ?? 0) : null;
  if (isHealthName(name)) {
    const limit = HEALTH[name].isTime ? parseDuration(bound ?? "0s") : count;
    return limit === null ? null : { of: "health", measure: name, limit };
  }
  if (name === PATIENCE) return bound === undefined ? { of: name } : null;
  if (name === "resync") {
    const limit = parseDuration(bound ?? "");
    return limit === null ? null : { of: name, limit };
  }
  if (name === "disk") {
    const percent = parsePercent(bound ?? "");
    return percent === null ? null : { of: name, percent };
  }
  if (isPercentile(name)) {
    const limit = parseDuration(bound ?? "");
    return limit === null ? null : { of: "latency", percentile: name, limit };
  }
  const of = name === "known-bug" ? name : HARM_NAMES.find((harm) => harm === name);
  if (name === "unavailable" || of === "outage") {
    const longerThan = parseDuration(bound ?? "0s");
    return longerThan === null ? null : { of: "unavailable", longerThan };
  }
  // Consumers always have some lag, so that needs a bound.
  if (bound === undefined) return of === undefined || of === "lag" ? null : { of };
  const takesBound = of === "reprocessed" || of === "lag";
  return takesBound && count !== null ? { of, moreThan: count } : null;
}

/** Returns the percentile that a condition limits, or null if it is about something else. */
export function percentileIn(condition: string | undefined): Percentile | null {
  const failOn = parseFailOn(condition ?? "");
  return failOn?.of === "latency" ? failOn.percentile : null;
}

/** The harm that a condition forbids, and how much of it the condition tolerates. */
export function harmOf(failOn: FailOn): { harm: HarmName; limit: number } | null {
  if (failOn.of === "known-bug" || failOn.of === "health" || failOn.of === "latency") return null;
  if (isOfOperations(failOn)) return null;
  return failOn.of === "unavailable"
    ? { harm: "outage", limit: failOn.longerThan }
    : { harm: failOn.of, limit: failOn.moreThan ?? 0 };
}

export interface FailOnInput
  extends Pick<TrialResult, "verdict" | "outside" | "followed" | "znodes"> {
  readonly outcome: Outcome | null;
}

/** Describes how a trial meets a `--fail-on` condition, or returns null if it does not. */
export function brokenBy(failOn: FailOn, trial: FailOnInput): string | null {
  if (failOn.of === "known-bug") {
    const bugs = knownBugsOf(trial);
    const names = bugs.map(({ name }) => name).join(", ");
    return names === ""
      ? null
      : `${areSuspected(bugs) ? "suspected" : "known"} Kafka bug: ${names}`;
  }
  const { outcome, outside } = trial;
  if (failOn.of === PATIENCE)
    return outcome?.stuckProcedures?.map(({ description }) => description).join("; ") ?? null;
  if (outcome === null) return null;
  const { scope } = failOn;
  const isUnchecked = failOn.of === "loss" && endedBeforeReadBack(trial);
  const shown = (own: Outcome): Outcome => (isUnchecked ? { ...own, unreadable: 0 } : own);
  if (scope === undefined) return brokenIn(failOn, trial, shown(outcome));
  const [observed] = outcomesIn(scope, outcome).flatMap(
    (own) => brokenIn(failOn, { outside }, shown(own)) ?? [],
  );
  return observed === undefined ? null : `in ${scope}, ${observed}`;
}

function brokenIn(
  failOn: FailOn,
  trial: Omit<FailOnInput, "verdict" | "outcome">,
  outcome: Outcome,
): string | null {
  if (failOn.of === "resync") return exceededResync(outcome.resync, failOn.limit);
  if (failOn.of === "health") {
    const measure = HEALTH[failOn.measure];
    const health = healthOf(outcome);
    return health && health[measure.field] > failOn.limit ? formatTotal(measure, outcome) : null;
  }
  if (failOn.of === "disk") return exceededDisk(failOn.percent, outcome.disks);
  if (failOn.of === "latency") {
    const slowest = slowestLoad(outcome, failOn.percentile);
    const exceeded = slowest && exceededLatency(slowest.load, failOn.percentile, failOn.limit);
    return exceeded && slowest.topic ? `in ${slowest.topic}, ${exceeded}` : exceeded;
  }
  const isDown =
    outcome.unreadable > 0 && trial.outside.some(({ check }) => isCheck(check, "Convergence"));
  // No client is tried again in such a cluster, so its outage seems to end with the load.
  if (failOn.of === "unavailable" && isDown && outcome.stuck === undefined)
    return "the cluster did not recover, so its outage never ended";
  const { followed, znodes } = trial;
  const measured = { outcome, ...(followed && { followed }), ...(znodes && { znodes }) };
  const forbidden = harmOf(failOn);
  const observed = forbidden && HARMS[forbidden.harm].observe(measured, forbidden.limit);
  if (observed !== null || failOn.of !== "unavailable") return observed;
  const [longest] = outcome.memberOutages ?? [];
  return longest && longest.to - longest.from > failOn.longerThan
    ? formatMemberOutage(longest)
    : null;
}
