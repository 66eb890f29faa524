/** Runs the cases of the benchmark that take seconds. `npm run bench -- explore` runs all of them. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { explore } from "../../../entries/testing.ts";
import { mainCounterexample } from "../../../src/explore/partition/partition-text.ts";
import { sized, soakOnly, subset } from "../../../src/util/testing/samples.ts";
import { SAFE, UNSAFE } from "./cases.ts";

const cwd = mkdtempSync(join(tmpdir(), "explore-"));
afterAll(() => rmSync(cwd, { recursive: true }));

it.each([
  ...soakOnly(["before-kip-101", "loss", 2]),
  ["majority", "loss", 1],
  ...soakOnly(
    ["early-shrink", "loss", 2],
    ["pending-expansion", "loss", 1],
    ["join-at-once", "loss", 1],
  ),
  ["remember-one-batch", "duplicate", 1],
  ...soakOnly(["last-replica", "loss", 2], ["min-isr-1", "loss", 2], ["acks-1", "loss", 1]),
  ["retries-without-idempotence", "reorder", 1],
])(
  "refutes %s with a %s after %i faults",
  (name, harm, faults) => {
    const { verdict, answers } = explore({ ...UNSAFE[name], faults, cwd });
    expect(verdict).toBe("violated");
    expect(mainCounterexample(answers[0])).toMatchObject({ harm, faults });
  },
  600_000,
);

// Other tests of the gate search both releases of Kafka.
it.each(subset(Object.keys(SAFE), (name) => name === "followers-flush"))(
  "%s holds",
  (name) => {
    const { verdict, answers } = explore({ ...SAFE[name], faults: sized(1, 2), cwd });
    expect([verdict, ...answers[0].doubts]).toEqual(["held"]);
  },
  600_000,
);
