/** Notices which parts of a result a predicate reads. */

import type { GroupAccount } from "../../checks/group-accounts.ts";
import { ASPECTS, type Aspect } from "../../scenario/requirement.ts";
import { HARMS } from "../../trial/failure/harms.ts";
import type { PropertyFailure } from "../../trial/failure/property.ts";
import { predicateFailure } from "../../trial/failure/property-code.ts";
import { HARM_NAMES } from "../../trial/outcome/harm-names.ts";
import type { Outcome } from "../../trial/outcome/outcome.ts";
import type { TrialResult } from "../../trial/result.ts";
import { lazyCopy } from "../../util/lazy-copy.ts";

const OF_RESULT: readonly (keyof TrialResult)[] = [
  "virtualMicros",
  "phases",
  "timeline",
  "narrative",
];
const OF_GROUP: readonly (keyof GroupAccount)[] = ["unread", "idle", "late"];
const OF_OUTCOME: readonly (keyof Outcome)[] = [
  "outages",
  "longestOutage",
  "downtime",
  "longestLeaderless",
  "available",
  "actuallyAvailable",
  "failover",
  "latency",
  "lag",
  "backlogs",
];

export type ReadHarm = Pick<PropertyFailure, "harm" | "mustBeZero">;

type Predicate = (result: TrialResult) => unknown;
type OnRead = (name: string) => void;

/** Returns an equal result that calls `onRead` for each figure that depends on the length of the timeouts. */
export function watchDurations(result: TrialResult, onRead: OnRead): TrialResult {
  const outcome = watch(result.outcome, OF_OUTCOME, onRead);
  const groups = result.groups?.map((group) => watch(group, OF_GROUP, onRead));
  return watch(lazyCopy(result, { outcome, ...(groups && { groups }) }), OF_RESULT, onRead);
}

/** Returns an equal result that calls `onRead` with what each figure of the outcome is about. */
export function watchAspects(result: TrialResult, onRead: (aspect: Aspect) => void): TrialResult {
  const figures = ASPECTS.flatMap((aspect) => {
    const harm = HARM_NAMES.find((name) => name === aspect);
    const names = harm === undefined ? [aspect as keyof Outcome] : HARMS[harm].fields;
    return names.map((name) => ({ name, aspect }));
  });
  const names = new Set(figures.map(({ name }) => name));
  const outcome = watch(result.outcome, [...names], (read) => {
    for (const { name, aspect } of figures) if (name === read) onRead(aspect);
  });
  return lazyCopy(result, { outcome });
}

/** Returns an equal result that calls `onRead` for each part that describes only Kafka's clients. */
export function watchKafkaParts(result: TrialResult, onRead: OnRead): TrialResult {
  return watch(result, ["history", "outcome", "counts"], onRead);
}

/** Calls a failed predicate again. Returns the harm that it reads and the trial has, if there is only one. */
export function harmReadBy(predicate: Predicate, result: TrialResult): ReadHarm {
  const { hasFailed, read } = callWith(predicate, result, {});
  const harms = HARM_NAMES.filter(
    (harm) =>
      HARMS[harm].fields.some((name) => read.has(name)) && HARMS[harm].observe(result, 0) !== null,
  );
  const [harm] = harms;
  if (!hasFailed || harm === undefined || harms.length > 1) return {};
  const figure = HARMS[harm].fields.find((name) => read.has(name)) as keyof Outcome;
  const isOnlyClaim = read.size === 1 && requiresZero(predicate, result, figure);
  return isOnlyClaim ? { harm, mustBeZero: figure } : { harm };
}

/** A predicate stops at its first failed assertion, so only a call that passes shows all that it reads. */
function requiresZero(predicate: Predicate, result: TrialResult, figure: keyof Outcome): boolean {
  const actual = result.outcome[figure];
  if (typeof actual !== "number") return false;
  // The actual count comes last, because a predicate may keep what it saw.
  const agreements = [0, 1, actual].map((count) => {
    const { hasFailed, read } = callWith(predicate, result, { [figure]: count });
    return read.size === 1 && (count === 0 ? !hasFailed : hasFailed);
  });
  return agreements.every(Boolean);
}

/** Calls a predicate with some figures of the outcome replaced. `read` names all parts that it has read. */
function callWith(
  predicate: Predicate,
  result: TrialResult,
  figures: Partial<Outcome>,
): { readonly hasFailed: boolean; readonly read: ReadonlySet<string> } {
  const read = new Set<string>();
  const ofHarms = HARM_NAMES.flatMap((harm) => HARMS[harm].fields);
  const names = new Set([...ofHarms, ...(Object.keys(result.outcome) as (keyof Outcome)[])]);
  const outcome = watch(lazyCopy(result.outcome, figures), [...names], (name) => read.add(name));
  const others = (Object.keys(result) as (keyof TrialResult)[]).filter(
    (name) => name !== "outcome",
  );
  const watched = watch(lazyCopy(result, { outcome }), others, (name) =>
    read.add(`result.${name}`),
  );
  return { hasFailed: predicateFailure(predicate, watched) !== undefined, read };
}

/** Unlike a proxy, an object with getters can be passed to `structuredClone`. */
function watch<Part extends object>(
  part: Part,
  names: readonly (keyof Part)[],
  onRead: OnRead,
): Part {
  const copy = lazyCopy(part);
  for (const name of names) {
    const get = (): unknown => {
      onRead(String(name));
      return part[name];
    };
    Object.defineProperty(copy, name, { get, enumerable: name in part });
  }
  return copy;
}
