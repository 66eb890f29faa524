/** Notices which parts of a result a predicate reads. */
import type { GroupAccount } from "../../checks/group-accounts.ts";
import { HARMS } from "../../trial/failure/harms.ts";
import { predicateFailure } from "../../trial/failure/property-code.ts";
import { HARM_NAMES, type HarmName } from "../../trial/outcome/harm-names.ts";
import type { Outcome } from "../../trial/outcome/outcome.ts";
import type { TrialResult } from "../../trial/result.ts";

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
  "failover",
  "latency",
  "lag",
  "backlogs",
];

type OnRead = (name: string) => void;

/** Returns an equal result that calls `onRead` for each figure that depends on the length of the timeouts. */
export function watchDurations(result: TrialResult, onRead: OnRead): TrialResult {
  const outcome = watch(result.outcome, OF_OUTCOME, onRead);
  const groups = result.groups?.map((group) => watch(group, OF_GROUP, onRead));
  return watch(lazyCopy(result, { outcome, ...(groups && { groups }) }), OF_RESULT, onRead);
}

/** Returns an equal result that calls `onRead` for each part that describes only Kafka's clients. */
export function watchKafkaParts(result: TrialResult, onRead: OnRead): TrialResult {
  return watch(result, ["history", "outcome", "counts"], onRead);
}

/** Calls a failed predicate again. Returns the harm that it reads and the trial has, if there is only one. */
export function harmReadBy(
  predicate: (result: TrialResult) => unknown,
  result: TrialResult,
): HarmName | undefined {
  const read = new Set<string>();
  const fields = HARM_NAMES.flatMap((harm) => HARMS[harm].fields);
  const outcome = watch(result.outcome, fields, (name) => read.add(name));
  if (predicateFailure(predicate, lazyCopy(result, { outcome })) === undefined) return undefined;
  const harms = HARM_NAMES.filter(
    (harm) =>
      HARMS[harm].fields.some((name) => read.has(name)) && HARMS[harm].observe(result, 0) !== null,
  );
  return harms.length === 1 ? harms[0] : undefined;
}

/** A spread would compute every field, including a story that the predicate never reads. */
function lazyCopy<Part extends object>(part: Part, changes: Partial<Part> = {}): Part {
  const fields = Object.getOwnPropertyDescriptors(part);
  return Object.defineProperties({} as Part, {
    ...fields,
    ...Object.getOwnPropertyDescriptors(changes),
  });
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
