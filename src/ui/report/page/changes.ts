/**
 * The changes for rerunning a trial, and their encoding in the URL, so that a link is a
 * reproduction.
 *
 * For example: `#trial=jepsen-2013&seed=1&faults=written&off=0,2&move=1@5s&set=min.insync.replicas=2`.
 */
import { formatDuration, parseDuration } from "../../../sim/time.ts";
import type { Recording } from "../recording/format.ts";

export interface Changes {
  readonly seed: string;
  /** Whether `off` and `moved` have indexes into the scenario's faults or into the recorded plan. */
  readonly faults: "written" | "recorded";
  readonly off: readonly number[];
  /** New start times. */
  readonly moved: readonly (readonly [fault: number, at: number])[];
  readonly set: readonly { readonly key: string; readonly value: string }[];
}

export function noChanges({ trial }: Recording): Changes {
  return { seed: trial.seed, faults: "recorded", off: [], moved: [], set: [] };
}

export function editsFaults({ off, moved }: Changes): boolean {
  return off.length + moved.length > 0;
}

export function isChanged(changes: Changes, { trial }: Pick<Recording, "trial">): boolean {
  return changes.seed !== trial.seed || editsFaults(changes) || changes.set.length > 0;
}

/** True if the rerun takes the recorded plan, and not the scenario as it is written. */
export function replaysPlan(changes: Changes, { source }: Pick<Recording, "source">): boolean {
  return source === null || (changes.faults === "recorded" && editsFaults(changes));
}

export function writeChanges(changes: Changes, { trial }: Recording): URLSearchParams {
  const parts = new URLSearchParams({ trial: trial.scenario.name, seed: changes.seed });
  if (trial.variant !== null) parts.set("variant", trial.variant);
  if (changes.faults === "written" && editsFaults(changes)) parts.set("faults", "written");
  if (changes.off.length > 0) parts.set("off", changes.off.join(","));
  for (const [fault, at] of changes.moved) parts.append("move", `${fault}@${formatDuration(at)}`);
  for (const { key, value } of changes.set) parts.append("set", `${key}=${value}`);
  return parts;
}

/** Returns null if the URL has no changes or refers to another trial. */
export function readChanges(parts: URLSearchParams, recording: Recording): Changes | null {
  if (parts.get("trial") !== recording.trial.scenario.name) return null;
  const isWritten = parts.get("faults") === "written";
  // In a link of 1.3.0, `anew` sets the edits of the plan aside.
  const isVoid = parts.get("faults") === "anew" || (isWritten && recording.source === null);
  const edits = isVoid ? new URLSearchParams() : parts;
  const moved: [number, number][] = [];
  for (const text of edits.getAll("move")) {
    const [fault, at] = text.split("@");
    const time = parseDuration(at ?? "");
    if (time !== null) moved.push([Number(fault), time]);
  }
  const off = (edits.get("off") ?? "").split(",").filter((text) => /^\d+$/.test(text));
  return {
    seed: parts.get("seed") ?? recording.trial.seed,
    faults: isWritten ? "written" : "recorded",
    off: off.map(Number),
    moved,
    set: parts.getAll("set").map((text) => {
      const equals = text.indexOf("=");
      return { key: text.slice(0, equals), value: text.slice(equals + 1) };
    }),
  };
}
