/** Runs seeds of the scenario `swarm`, and repeats each with the planted bugs that would have changed it. */
import { runSeed } from "../coverage/swarm.ts";
import { switches } from "./switches.ts";
import { timed } from "./timed.ts";

export interface SwarmOptions {
  readonly names: readonly string[];
  readonly seconds: number;
  readonly firstSeed: number;
}

export interface SwarmResult {
  readonly name: string;
  /** The CPU time of the search, had this been the only bug. */
  seconds: number;
  trials: number;
  /** The trials that ran again with the bug. */
  changedTrials: number;
  /** The changed trials that threw or had no verdict. */
  inconclusiveTrials: number;
  caught: { readonly seed: number; readonly check: string } | null;
}

interface Outcome {
  /** The first check that failed, or null. */
  readonly check: string | null;
  readonly isInconclusive: boolean;
}

function outcomeOf(seed: number, bug: string | null): Outcome {
  switches.active = bug;
  try {
    const { verdict, violations } = runSeed("scenarios/swarm.yaml", String(seed));
    const check = verdict === "violated" ? (violations[0]?.check ?? verdict) : null;
    return { check, isInconclusive: verdict === "unknown" };
  } catch (error) {
    if (bug === null) throw error;
    console.error(`seed ${seed} throws with ${bug}: ${error}`);
    return { check: null, isInconclusive: true };
  }
}

function runWith(bug: SwarmResult, seed: number): void {
  const { result, seconds } = timed(() => outcomeOf(seed, bug.name));
  bug.seconds += seconds;
  bug.changedTrials++;
  if (result.isInconclusive) bug.inconclusiveTrials++;
  if (result.check !== null) bug.caught = { seed, check: result.check };
}

/** Yields each bug as soon as it is caught or out of time. */
export function* searchSwarm(options: SwarmOptions): Generator<SwarmResult> {
  const zero = { seconds: 0, trials: 0, changedTrials: 0, inconclusiveTrials: 0 };
  const alive = new Set<SwarmResult>(
    options.names.map((name) => ({ name, ...zero, caught: null })),
  );
  for (let seed = options.firstSeed; alive.size > 0; seed++) {
    switches.changing.clear();
    const usual = timed(() => outcomeOf(seed, null));
    const changing = new Set(switches.changing);
    const { check } = usual.result;
    if (check !== null) console.error(`seed ${seed} fails without a bug: ${check}`);
    for (const bug of alive) {
      bug.trials++;
      if (check === null && changing.has(bug.name)) runWith(bug, seed);
      else bug.seconds += usual.seconds;
      if (bug.caught === null && bug.seconds < options.seconds) continue;
      alive.delete(bug);
      yield bug;
    }
  }
}
