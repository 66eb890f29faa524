/** Decides what became of one mutant. */
import { isUnreached, type TrialSummary } from "../../../src/campaign/workers/task.ts";

export const OUTCOMES = [
  "caught",
  "no boot",
  "inconclusive",
  "survived",
  "unfinished",
  "unreached",
] as const;
export type Outcome = readonly [name: (typeof OUTCOMES)[number], detail: string];

/** An inconclusive trial may have run into a limit, which is expensive. */
const MAX_INCONCLUSIVE = 3;
const NO_BOOT = /exited during startup|did not boot/;

export interface Experiment {
  /** See `SwitchedClass.add`. */
  readonly probe: number;
  /** The trials that held without a mutant. */
  readonly controls: readonly TrialSummary[];
  readonly maxTrials: number;
  run(seed: string): TrialSummary;
}

export function outcomeOf({ probe, controls, maxTrials, run }: Experiment): Outcome {
  const hitting = (one: number): TrialSummary[] =>
    controls.filter(({ executed }) => executed?.probes.includes(one));
  const reaching = hitting(probe);
  if (reaching.length === 0) {
    const runs = hitting(probe + 1).length;
    return ["unreached", runs === 0 ? "never runs" : `runs in ${runs} seeds, with Kafka's result`];
  }
  const inconclusive: string[] = [];
  const news = new Set<string>();
  const tried = reaching.slice(0, maxTrials);
  let differing = 0;
  for (const control of tried) {
    const trial = run(control.seed);
    const {
      seed,
      verdict,
      why,
      violations: [violation],
    } = trial;
    if (violation !== undefined)
      return ["caught", `seed ${seed}, ${violation.check}: ${violation.observed}`];
    if (NO_BOOT.test(why ?? "")) return ["no boot", `seed ${seed}: ${why}`];
    if (
      verdict !== "held" &&
      !isUnreached(trial) &&
      inconclusive.push(`seed ${seed}: ${why}`) === MAX_INCONCLUSIVE
    )
      break;
    if (trial.fingerprint !== control.fingerprint) differing++;
    for (const remark of remarksOf(trial)) news.add(remark);
  }
  if (inconclusive.length > 0) return ["inconclusive", inconclusive.join("; ")];
  for (const remark of controls.flatMap(remarksOf)) news.delete(remark);
  const counts = `${reaching.length} seeds reach it, ${differing} of ${tried.length} trials differ`;
  return [tried.length < reaching.length ? "unfinished" : "survived", [counts, ...news].join("; ")];
}

function remarksOf({ warnings, outside }: TrialSummary): string[] {
  return [...warnings, ...outside.map(({ check, clause }) => `${check} waived by ${clause}`)];
}
