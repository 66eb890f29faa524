import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { faultPlans, settings, trialProperty } from "kafka-trial/fast-check";
import { afterAll, expect, test } from "vitest";
import commitOnMajority from "./commit-on-majority.ts";
import electLongestInIsr from "./elect-longest-in-isr.ts";
import electLongestLog from "./elect-longest-log.ts";
import followFromHighWatermark from "./follow-from-high-watermark.ts";
import followersFlush from "./followers-flush.ts";
import rememberOneBatch from "./remember-one-batch.ts";
import voteForAnyLog from "./vote-for-any-log.ts";

const cwd = mkdtempSync(join(tmpdir(), "variants-"));
afterAll(() => rmSync(cwd, { recursive: true }));

const generators = {
  settings: settings({ acks: "all", "min.insync.replicas": 2 }),
  faults: faultPlans({ mixed: true }),
};

// These seeds find a counterexample early. Other seeds take more runs.
test.each([
  { variant: commitOnMajority, seed: 1, check: "NoAcknowledgedWriteLost" },
  { variant: followFromHighWatermark, seed: 2, check: "NoAcknowledgedWriteLost" },
  { variant: electLongestLog, seed: 4, check: "NoAcknowledgedWriteLost" },
  { variant: rememberOneBatch, seed: 2, check: "duplicate" },
  { variant: voteForAnyLog, seed: 2, check: "QuorumKeepsCommitted" },
])(
  "$variant.name violates $check",
  async ({ variant, seed, check }) => {
    const property = trialProperty(generators, () => true, { variant, cwd });
    const search = (async () => fc.assert(property, { seed, numRuns: 300, endOnFailure: true }))();
    await expect(search).rejects.toThrow(`VIOLATED  ${check}`);
    await expect(search).rejects.toThrow(`variants/${variant.name}.ts`);
  },
  300_000,
);

test.each([electLongestInIsr, followersFlush])(
  "$name holds",
  async (variant) => {
    const property = trialProperty(generators, ({ outcome }) => outcome.lost === 0, {
      variant,
      cwd,
    });
    await fc.assert(property, { seed: 1, numRuns: 3 });
  },
  300_000,
);
