/** What the properties share: run settings, and the search for counterexamples and their replay. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import {
  clusters,
  faultPlans,
  type GeneratedTrial,
  settings,
  type TrialArbitraries,
  type TrialPredicate,
  trialProperty,
} from "kafka-trial/fast-check";
import { COUNTEREXAMPLES } from "./counterexamples.js";

const { PROPERTY_RUNS } = process.env;

/** A few runs with a fixed seed. `PROPERTY_RUNS=1000` makes that many runs with a fresh seed. */
export const RUNS: { readonly numRuns: number; readonly seed?: number } =
  PROPERTY_RUNS === undefined ? { numRuns: 4, seed: 1 } : { numRuns: Number(PROPERTY_RUNS) };

/** Each test passes its own seed, so that no two try the same plans. */
export function runs(numRuns: number, seed: number): typeof RUNS {
  return PROPERTY_RUNS === undefined ? { numRuns, seed } : RUNS;
}

/** Fresh seeds reach bugs that Kafka is known to have. A property names them, and goes on. */
export const PAST_KNOWN_BUGS = { allowKnownBugs: true };

/** The smallest clusters with a quorum, by the name of their control plane. */
export const CONTROL_PLANES = [
  ["ZooKeeper", clusters({ mode: "zookeeper", brokers: 3, partitions: 1, extras: true })],
  ["KRaft", clusters({ mode: "kraft", brokers: 3, partitions: 1, extras: true })],
] as const;

/** The broadest search. Its extras include fetching from followers and throttles. */
export const MIXED_SEARCH = {
  cluster: clusters({ brokers: 3, partitions: 1, extras: true }),
  settings: settings({ acks: "all", "min.insync.replicas": 2 }),
  faults: faultPlans({ mixed: true }),
} satisfies TrialArbitraries;

/** The same search on releases whose replication has older rules. */
export const OLDER_RELEASES = {
  ...MIXED_SEARCH,
  cluster: clusters({ kafka: ["3.6", "2.8"], mode: "zookeeper", partitions: 1, extras: true }),
  settings: settings({ acks: "all", "enable.idempotence": true, "min.insync.replicas": [2, 3] }),
} satisfies TrialArbitraries;

/** Fixes everything but the faults and settings. */
export const SMALL = {
  cluster: clusters({ kafka: "4.4", brokers: 3, quorum: 1, partitions: 1 }),
  workload: { duration: "8s", producers: [{ rate: 5 }], consumers: [{}] },
} satisfies TrialArbitraries;

interface Search {
  /** Plant this bug in the model. */
  readonly variant?: string;
  readonly numRuns?: number;
}

/**
 * Returns the first counterexample and its error, because shrinking finds no bugs. Throws if there is
 * none.
 */
export async function counterexample(
  arbitraries: TrialArbitraries,
  predicate: TrialPredicate,
  { numRuns = 100, ...search }: Search = {},
): Promise<GeneratedTrial & { readonly error: string }> {
  const { values, cause } = await failureOf(
    (cwd) => trialProperty(arbitraries, predicate, { ...search, cwd }),
    { seed: 1, numRuns, endOnFailure: true },
  );
  return { ...values[0], error: String(cause) };
}

/** Plants a bug, runs its stored counterexample, and returns the property's error. */
export async function replay(variant: string, predicate: TrialPredicate): Promise<string> {
  const stored = COUNTEREXAMPLES.find(({ variants }) => variants.includes(variant));
  if (stored === undefined) throw new Error(`no counterexample is stored for ${variant}`);
  return (await counterexample(stored.trial, predicate, { variant, numRuns: 1 })).error;
}

type Property<Values> = Parameters<typeof fc.assert<Values>>[0] & {
  generate(random: fc.Random): fc.Value<Values>;
};

/**
 * Runs a property that must fail, and returns its counterexample. An intended failure does not belong in the
 * project's store, so `create` gets a temporary folder. Plugins need fast-check 4.10 or newer.
 */
export async function failureOf<Values>(
  create: (cwd: string) => Property<Values>,
  parameters: Pick<fc.Parameters, "seed" | "path" | "numRuns" | "endOnFailure">,
): Promise<{ readonly values: Values; readonly report: string; readonly cause: unknown }> {
  const folder = mkdtempSync(join(tmpdir(), "counterexample-"));
  let details: fc.RunDetails<Values> | undefined;
  const keepDetails: fc.Plugin<Values> = () => ({
    onAllRunsComplete(completed) {
      details = completed;
    },
  });
  try {
    await fc.assert(create(folder), { ...parameters, plugins: [keepDetails] });
  } catch (error) {
    if (!details?.counterexample) throw error;
    return { values: details.counterexample, report: String(error), cause: details.errorInstance };
  } finally {
    rmSync(folder, { recursive: true });
  }
  throw new Error(`no counterexample in ${details?.numRuns} runs`);
}
