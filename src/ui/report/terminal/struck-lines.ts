/** After the trial: the faults that struck, and those of the scenario that never did. */
import { type Fault, type FaultKind, KINDS } from "../../../faults/plan.ts";
import { formatFault } from "../../../faults/written.ts";
import { formatTime, type Micros, parseDuration } from "../../../sim/index.ts";
import type { TrialResult } from "../../../trial/result.ts";
import { faultWords } from "../log/fault-words.ts";
import { field, INDENT } from "./fields.ts";
import { plural, screenWidth, wrap } from "./text.ts";

/** So many faults are told one by one when nothing failed. */
const FEW = 5;
/** Before a violation, so many: what enabled it is seldom further back. */
const LAST = 8;

/** `verbose`: each of them. Otherwise how many of each kind, and with a violation the last before it. */
export function strikeLines(result: TrialResult, verbose: boolean): string[] {
  const healed = healedAt(result);
  const struck = result.plan.faults.filter(({ at }) => at < healed);
  return [
    ...(verbose ? listed("struck", struck.map(strikeWords)) : struckInShort(struck, result)),
    ...neverStruck(result, struck).map((words, i) => field(i === 0 ? "not struck" : "", words)),
  ];
}

function listed(label: string, words: readonly string[]): string[] {
  // Further lines of a fault stand below its words, not below its time.
  return words.map((text, i) => {
    const [time = ""] = /^\s*\S+\s+/.exec(text) ?? [];
    const rest = wrap(text.slice(time.length), screenWidth(), INDENT + time.length);
    return `  ${(i === 0 ? label : "").padEnd(INDENT - 2)}${time}${rest}`;
  });
}

function strikeWords(fault: Fault): string {
  return `${formatTime(fault.at).padStart(9)}  ${faultWords(fault)}`;
}

function struckInShort(struck: readonly Fault[], { violations }: TrialResult): string[] {
  const failed = violations.length > 0;
  const first = Math.min(...violations.map(({ at }) => at));
  const strikes = atOnce(struck.filter(({ at }) => at <= first));
  if (strikes.length <= (failed ? LAST : FEW)) return listed("struck", strikes.map(strikeWords));
  if (!failed) return [field("struck", countWords(struck))];
  const last = strikes.slice(-LAST);
  const from = (last[0] as Fault).at;
  return [
    field("struck", `${countWords(struck.filter(({ at }) => at < from))}; then, until it failed:`),
    ...listed("", last.map(strikeWords)),
  ];
}

/** `30 faults: 12 kill, 10 pause, 8 clog`, the commonest first. */
function countWords(faults: readonly Fault[]): string {
  const counts = new Map<FaultKind, number>();
  for (const { kind } of faults) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  const words = [...counts].sort(([, a], [, b]) => b - a).map(([kind, n]) => `${n}\u00a0${kind}`);
  return `${plural(faults.length, "fault")}: ${words.join(", ")}`;
}

/** The same fault of several nodes at one time as one: `kill zk1, zk2 for 300ms`. */
function atOnce(faults: readonly Fault[]): Fault[] {
  const merged: Fault[] = [];
  for (const fault of faults) {
    const before = merged.at(-1);
    const alike =
      before?.at === fault.at &&
      faultWords({ ...before, target: "" }) === faultWords({ ...fault, target: "" });
    if (alike)
      merged[merged.length - 1] = { ...fault, target: `${before.target}, ${fault.target}` };
    else merged.push(fault);
  }
  return merged;
}

/** From when on no fault strikes any more: when everything is healed, or the trial is over. */
function healedAt({ phases, virtualMicros }: TrialResult): Micros {
  return phases.find(({ name }) => name === "heal")?.from ?? virtualMicros + 1;
}

/** A fault that was meant to strike and did not: who reads "held" must know. */
function neverStruck({ scenario, phases }: TrialResult, struck: readonly Fault[]): string[] {
  if (!phases.some(({ name }) => name === "heal")) return [];
  const load = parseDuration(scenario.duration) ?? 0;
  const timed = scenario.faults.filter(({ at, when }) => when === undefined && at < load);
  return scenario.faults.flatMap((fault) => {
    if (fault.at >= load) return [`${formatFault(fault)}: the load lasts ${scenario.duration}`];
    if (fault.when === undefined || KINDS[fault.kind].expand !== undefined) return [];
    // Each with a time has struck, once at least. If those are all, no moment came.
    const alike = ({ kind }: Fault) => kind === fault.kind;
    const came = struck.filter(alike).length > timed.filter(alike).length;
    return came ? [] : [`${formatFault(fault)}: its moment never came`];
  });
}
