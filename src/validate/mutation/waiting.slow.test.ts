/** Variants that make a client or broker wait forever, each with a swarm seed that exposes it. */
import { expect, it } from "vitest";
import { findScenario, parseSource } from "../../campaign/library.ts";
import { VARIANTS, type VariantId } from "../../model/variants/registry.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../../trial/trial.ts";
import { subset } from "../../util/testing/samples.ts";

const SHOWN = {
  "member-gives-up-joining": 1_000_008,
  "expelled-member-does-not-return": 1_000_088,
  "coordinator-looked-for-once": 1_000_003,
  "static-member-not-stored": 36,
  "failed-transition-stays-pending": 1_000_003,
  "transactions-loaded-once": 18,
  "refused-marker-forgotten": 1_000_002,
  "lost-fetch-awaited": 1_000_023,
  "dead-broker-unnoticed-at-failover": 1_000_092,
  "failed-partition-ends-fetcher": 1_000_009,
  "metadata-asked-for-once": 1_000_052,
  "producer-id-asked-for-once": 1_000_000,
  "idle-partition-keeps-sequence": 1_000_001,
  "own-election-unnoticed": 1_000_023,
  "former-transaction-coordinator-asked": 1_000_041,
  "generation-not-loaded": 1_000_012,
  "reset-skips-a-record": 1_000_002,
  "end-of-epoch-taken-for-truncation": 1_000_002,
} as const satisfies { readonly [id in VariantId]?: number };

/** Unrelated model changes can shift the seed, so try a range. */
const SEEDS = 60;
const OVERRIDES = [{ key: "focus", value: "none" }];

/** The gate has a variant for each list of checks that catch one. */
const checksOf = (variant: string) => VARIANTS[variant as keyof typeof SHOWN].caughtBy.join();
const ROWS = subset(
  Object.entries(SHOWN),
  ([variant]) =>
    variant === Object.keys(SHOWN).findLast((other) => checksOf(other) === checksOf(variant)),
);

it.each(ROWS)("%s is caught, from seed %i on", (variant, first) => {
  const file = parseSource(findScenario("swarm", process.cwd()));
  const { caughtBy } = VARIANTS[variant as keyof typeof SHOWN];
  const isCaught = (number: number) => {
    const seed = String(number);
    const scenario = resolveScenario(file, seed, OVERRIDES, [], variant);
    const { violations } = runTrial({ scenario, seed, variant });
    if (!caughtBy.some((by) => violations.some(({ check }) => check === by))) return false;
    expect(runTrial({ scenario, seed }).violations).toEqual([]);
    return true;
  };
  const seeds = Array.from({ length: SEEDS }, (_, i) => first + i);
  expect(seeds.some(isCaught)).toBe(true);
});

it("catches overdue-transactions-stay-open, which the swarm rarely does", () => {
  const text = `name: overdue
description: A producer dies in a transaction, and stays away for longer than its timeout.
timeouts: fast
duration: 20s
cluster: { zookeeper: 1, config: { transaction.abort.timed.out.transaction.cleanup.interval.ms: 500 } }
topics: [{ name: orders, partitions: 2 }]
transfers: { count: 1, rate: 10, config: { transaction.timeout.ms: 1000 } }
faults:
  - { drop-messages: brokers, type: EndTxn.request, at: 1500ms, for: 1s }
  - { kill: t1, at: 2s }`;
  const scenario = resolveScenario(parseScenarioFile(text, "overdue.yaml"), "1");
  const variant = "overdue-transactions-stay-open";
  const { violations } = runTrial({ scenario, seed: "1", variant });
  expect(VARIANTS[variant].caughtBy).toContain(violations[0]?.check);
  expect(runTrial({ scenario, seed: "1" }).violations).toEqual([]);
});

it("reports a streams application that waits for the offsets of an aborted transaction", () => {
  const text = `name: a
description: A.
timeouts: fast
duration: 10s
topics: [{ name: in, partitions: 2 }, { name: out }]
producers: [{ rate: 20, topics: [in] }]
streams: { count: 2, from: in, to: out }
faults:
  - { delay-messages: brokers, type: EndTxn.request, by: 2s, at: 4s, for: 500ms }
  - { kill: s1, at: 4500ms, for: 200ms }
nemesis: { kinds: [latency], intensity: low }
`;
  const trial = { scenario: resolveScenario(parseScenarioFile(text, "a.yaml"), "1"), seed: "1" };
  const { violations } = runTrial({ ...trial, variant: "aborted-offsets-stay-pending" });
  expect(violations[0]?.observed).toMatch(
    /^s\d still cannot read in-\d after \S+: UNSTABLE_OFFSET_COMMIT/,
  );
  expect(runTrial(trial).violations).toEqual([]);
});
