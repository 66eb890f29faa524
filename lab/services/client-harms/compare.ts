/** Compares the harm that one fault does to Java's clients with what it does to the model's. */
import { parseSource } from "../../../entries/testing/scenarios.ts";
import { runTrial } from "../../../entries/trials.ts";
import type { Override } from "../../../src/scenario/overrides.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { SECOND } from "../../../src/sim/index.ts";
import { failedSends } from "../../../src/trial/failure/harms.ts";
import type { TrialResult } from "../../../src/trial/result.ts";
import type { Generated } from "../../recount/scenarios.ts";

interface Harm {
  readonly measure: (result: TrialResult) => number;
  /** How far the model may be from Java's value. */
  readonly tolerance: (java: number) => number;
}

/** One record is never taken for none. */
const records = (measure: Harm["measure"]): Harm => ({ measure, tolerance: (java) => java / 4 });

/**
 * In seconds. A listed read outage would jump from nothing to the whole failover once the consumer lags the
 * producer by a second, whereas the downtime is continuous. The tolerance is a backoff and a poll.
 */
function downtime(of: "writes" | "reads"): Harm {
  return {
    measure: ({ outcome }) => Math.round((10 * (outcome.downtime?.[of] ?? 0)) / SECOND) / 10,
    tolerance: () => 1.5,
  };
}

const HARMS = {
  lost: records(({ outcome }) => outcome.lost),
  duplicated: records(({ outcome }) => outcome.duplicated),
  reordered: records(({ outcome }) => outcome.outOfOrder),
  skipped: records(({ outcome }) => outcome.skipped),
  "failed sends": records(({ outcome }) => failedSends(outcome)),
  "write outage": downtime("writes"),
  "read outage": downtime("reads"),
  "violated or inconclusive": records(({ verdict }) => (verdict === "held" ? 0 : 1)),
};

export type HarmName = keyof typeof HARMS;
export type Harms = { readonly [Name in HarmName]: number };
export const HARM_NAMES = Object.keys(HARMS) as HarmName[];

export interface Difference {
  readonly harm: HarmName;
  readonly java: number;
  /** The value in each of the model's trials. */
  readonly model: readonly number[];
}

export const JAVA: readonly Override[] = [{ key: "clients", value: "java" }];
const MODEL_TRIALS = 6;

/** Throws if the clients cannot run. */
export function harmsOf({ text, seed }: Generated, overrides: readonly Override[]): Harms {
  const file = parseSource({ argument: "cell.yaml", file: "cell.yaml", text });
  const result = runTrial({ scenario: resolveScenario(file, seed, overrides), seed });
  if (result.phases.length === 0) throw new Error(`${result.why}`);
  return Object.fromEntries(HARM_NAMES.map((name) => [name, HARMS[name].measure(result)])) as Harms;
}

/**
 * Returns the harms in which Java is outside the model's range. The same seed gives the two clients
 * different timings, so the model gets further seeds while a difference remains.
 */
export function differencesFrom(java: Harms, { text, seed }: Generated): Difference[] {
  const trials: Harms[] = [];
  for (;;) {
    trials.push(harmsOf({ text, seed: String(Number(seed) + trials.length) }, []));
    const differences = HARM_NAMES.map((harm) => ({
      harm,
      java: java[harm],
      model: trials.map((trial) => trial[harm]),
    })).filter(isOutsideRange);
    if (differences.length === 0 || trials.length === MODEL_TRIALS) return differences;
  }
}

function isOutsideRange({ harm, java, model }: Difference): boolean {
  const tolerance = HARMS[harm].tolerance(java);
  return java < Math.min(...model) - tolerance || java > Math.max(...model) + tolerance;
}
