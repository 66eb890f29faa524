/**
 * Runs each transaction variant with a scenario and seed that expose it. One of its `caughtBy`
 * checks must fail, and the unmodified model must pass.
 */
import { expect, it } from "vitest";
import { parseSource } from "../../campaign/library.ts";
import { TRANSACTIONS_VARIANTS } from "../../model/variants/transactions.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { runTrial } from "../../trial/trial.ts";
import { subset } from "../../util/testing/samples.ts";
import { claimSource } from "../claims/exhibit.ts";

type OfTransactions = keyof typeof TRANSACTIONS_VARIANTS;

/** The claim scenario and seed for each variant. */
const SHOWN: { readonly [id in OfTransactions]: readonly [scenario: string, seed: number] } = {
  "last-stable-offset-ignored": ["transfers", 1],
  "aborted-transactions-not-listed": ["transfers", 1],
  "aborted-transactions-not-rebuilt": ["transfers", 1],
  "complete-without-markers": ["transfers", 4],
  "decisions-not-resumed": ["transfers", 1],
  "transactional-offsets-forgotten": ["stream-application", 3],
  "commit-despite-failed-batch": ["transfers", 6],
  "markers-count-before-replication": ["transfers", 1],
  "open-transactions-not-rebuilt": ["transfers", 1],
  "aborted-transactions-listed-by-begin": ["read-in-parts", 1],
  "aborted-producer-stays-skipped": ["transfers", 1],
  "markers-cleaned-before-their-records": ["compacted-transactions", 2],
  "partitions-not-verified": ["late-records", 1],
  "markers-acknowledged-before-replication": ["transfers", 21],
  "decisions-answered-before-replication": ["transfers", 21],
  "decided-commit-aborted-at-failover": ["transfers", 36],
  "open-transaction-inherited": ["stream-application", 6],
  "fenced-end-answered-as-success": ["transfers", 7],
  "transactional-offsets-count-at-once": ["stream-application", 77],
  "offsets-of-aborted-transactions-count": ["stream-application", 64],
  "transactional-commits-unfenced": ["stream-application", 166],
};

const UNMODIFIED = new Map<string, string>();

/** The gate has the last variant that each check catches. */
const checksOf = (variant: string): readonly string[] =>
  TRANSACTIONS_VARIANTS[variant as OfTransactions].caughtBy;
const ROWS = subset(Object.entries(SHOWN), ([variant], i) => {
  const ofLater = Object.keys(SHOWN)
    .slice(i + 1)
    .flatMap(checksOf);
  return checksOf(variant).some((check) => !ofLater.includes(check));
});

it.each(ROWS)("%s is caught in %s", (variant, [name, number]) => {
  const seed = String(number);
  const scenario = resolveScenario(parseSource(claimSource(name)), seed);
  const { violations } = runTrial({ scenario, seed, variant });
  const caught = new Set(violations.map(({ check }) => check));
  const { caughtBy } = TRANSACTIONS_VARIANTS[variant as OfTransactions];
  for (const check of caughtBy) expect([...caught]).toContain(check);
  const key = `${name} ${seed}`;
  if (!UNMODIFIED.has(key)) UNMODIFIED.set(key, runTrial({ scenario, seed }).verdict);
  expect(UNMODIFIED.get(key)).toBe("held");
});
