/** Decides which moves are worth a run, from the last failure and from the attempts that passed. */

import { type Leads, MARGINS } from "../../analysis/shrink/leads.ts";
import { scaleOf } from "../../scenario/cluster/timeouts.ts";
import { MILLISECOND, type Micros, parseDuration, SECOND } from "../../sim/index.ts";
import { TIME_STEP } from "./fault-fields.ts";
import { type GeneratedTrial, loadOf, timeoutsOf } from "./generated-scenario.ts";
import { cutsOf, EARLY_START, type FaultRun, type Move, startOf } from "./shrink-moves.ts";
import { type Change, changeBetween, goesAsFar } from "./trial-changes.ts";

/** A cut that keeps more of the load than this is not worth a run. */
const MOST_KEPT = 0.85;
/** A time is worth shortening if that saves this long. A fault's time must also lose this share. */
const LEAST_GAIN = { share: 1 / 3, time: 300 * MILLISECOND };

export class MoveFilter {
  /** The changes that lost the failure. Once is enough, since the trial only gets smaller. */
  #rejected: Change[] = [];
  /** The longest time after the harm at which a cut lost the failure. */
  #shortMargin = Number.NEGATIVE_INFINITY;
  #trial: GeneratedTrial;
  #harmAt: Micros = 0;
  /** The positions of the faults with which the plan may start instead. */
  #starts: readonly number[] = [];
  #cuts: ReadonlySet<Micros | undefined> = new Set();
  /** For each fault in order of time: its start, and whether the story mentions it. */
  #faults: readonly { readonly at: Micros; readonly isMentioned: boolean }[] = [];

  constructor(trial: GeneratedTrial, leads: Leads | null) {
    this.#trial = trial;
    this.startFrom(trial, leads);
  }

  /** Call this for each smaller failure. `leads` is null if it is unknown what the predicate is about. */
  startFrom(trial: GeneratedTrial, leads: Leads | null): void {
    if (trial.faults.length < this.#trial.faults.length) this.#forgetPlan();
    this.#trial = trial;
    this.#faults = trial.faults
      .map((fault) => {
        const at = startOf(fault);
        return { at, isMentioned: fault.when !== undefined || (leads?.mentioned.has(at) ?? true) };
      })
      .sort((a, b) => a.at - b.at);
    const lastFault = this.#faults.at(-1)?.at ?? 0;
    this.#harmAt = leads?.harmAt ?? lastFault;
    const load = loadOf(trial) ?? 0;
    const scale = scaleOf(timeoutsOf(trial.cluster));
    const afterHarm = [this.#harmAt, lastFault].flatMap((time) =>
      MARGINS.map((margin) => time + margin * scale),
    );
    const others = leads === null ? [load / 4, load / 2] : [leads.until + SECOND * scale];
    const possible = cutsOf(load).filter((end) => end <= MOST_KEPT * load);
    this.#cuts = new Set([...afterHarm, ...others].map((end) => possible.find((at) => at >= end)));
    const firstMentioned = this.#faults.findIndex(({ isMentioned }) => isMentioned);
    const from = Math.min(this.#harmAt, this.#faults[firstMentioned]?.at ?? 0);
    this.#starts = [0, ...MARGINS]
      .map((margin) => this.#faults.findIndex(({ at }) => at >= from - margin * scale))
      .filter((position) => (this.#faults[position]?.at ?? 0) >= 2 * EARLY_START);
  }

  isWorthARun(move: Move, smaller: GeneratedTrial): boolean {
    if (move.kind === "cut")
      return this.#cuts.has(move.end) && move.end - this.#harmAt > this.#shortMargin;
    if (move.kind === "isolate" || move.kind === "retry" || smaller.seed !== this.#trial.seed)
      return true;
    if (move.kind === "advance" && !this.#starts.includes(move.count)) return false;
    if (move.kind === "remove" && !this.#isUnmentioned(move)) return false;
    if (move.kind === "simplify" && this.#isPointless(smaller)) return false;
    const change = this.#changeOf(move, smaller);
    return change.size > 0 && !this.#rejected.some((other) => goesAsFar(change, other));
  }

  /** Call this if the smaller trial did not have the failure. */
  reject(move: Move, smaller: GeneratedTrial): void {
    if (move.kind === "cut") this.#shortMargin = move.end - this.#harmAt;
    else if (move.kind !== "isolate") this.#rejected.push(this.#changeOf(move, smaller));
  }

  #changeOf(move: Move, smaller: GeneratedTrial): Change {
    const change = changeBetween(this.#trial, smaller);
    // The same faults may still be removable if the others stay in their place.
    return move.kind === "advance" ? new Map([...change, ["advance", true]]) : change;
  }

  /** With fewer faults, the others have new positions, and the actions may no longer matter. */
  #forgetPlan(): void {
    const isOfPlan = (path: string): boolean => /^\.(faults\.|actions)/.test(path);
    this.#rejected = this.#rejected.filter((change) => ![...change.keys()].some(isOfPlan));
  }

  /** True if the load ends before any fault starts, or if the move only shortens times by a little. */
  #isPointless(smaller: GeneratedTrial): boolean {
    const load = loadOf(smaller) ?? Infinity;
    const isShorter = load < (loadOf(this.#trial) ?? 0);
    const isEmptied =
      smaller.faults.length > 0 && smaller.faults.every((fault) => startOf(fault) >= load);
    if (isShorter && isEmptied) return true;
    const before = changeBetween(smaller, this.#trial);
    const change = changeBetween(this.#trial, smaller);
    const share = isShorter && change.size === 1 ? 0 : LEAST_GAIN.share;
    return [...change].every(([path, value]) => {
      const [from, to] = [before.get(path), value].map((time) => parseDuration(String(time)));
      if (from == null || to == null || to <= TIME_STEP) return false;
      return from - to < Math.max(LEAST_GAIN.time, share * from);
    });
  }

  /** True for all the faults between two that the story mentions, or before the first, or after the last. */
  #isUnmentioned({ from, to }: FaultRun): boolean {
    const isBoundary = (position: number): boolean => this.#faults[position]?.isMentioned ?? true;
    const run = this.#faults.slice(from, to);
    return isBoundary(from - 1) && isBoundary(to) && !run.some(({ isMentioned }) => isMentioned);
  }
}
