/** The names that users choose change no result. */
import { expect, test } from "vitest";
import { prepareText } from "../../src/campaign/trial-request.ts";
import { signatureOf } from "../../src/trial/failure/signature.ts";
import { CHECK_NAMES } from "../../src/trial/judge/coverage.ts";
import { runTrial } from "../../src/trial/trial.ts";

/** Loses three records with their only disk. */
function run(topic, own = {}) {
  const text = `name: a
description: a
timeouts: fast
duration: 6s
topics: [{ name: ${topic}, replicationFactor: 1 }]
producers: [{ sends: [${["1s", "1.5s", "2s", "5s"].map((at) => `{ at: ${at}, to: ${topic}-0 }`)}] }]
faults: [{ wipe-disk: brokers, at: 3s, for: 1s }]`;
  return runTrial({ ...prepareText(text, "a").trialFor("1"), own });
}

test.each(["orders", "trial-probe.x", "trial-probe.1", "a-0"])("losses in %s count", (topic) => {
  expect(run(topic).outcome).toMatchObject({ lost: 3, unreadable: 0 });
});

test("a user's check with a built-in name is not waived, and keeps its ways to fail apart", () => {
  const attach = (observers, fail) =>
    observers.on("RecordAcknowledged", (_, __, at) => {
      if (at < 5e6) return;
      for (const text of ["too many", "too few"]) fail(text, { topic: "orders", partition: 0 });
    });
  const { violations } = run("orders", { checks: CHECK_NAMES.map((name) => ({ name, attach })) });
  const signatures = new Set(violations.map((one) => signatureOf(one, null)));
  expect(signatures.size).toBe(2 * new Set(CHECK_NAMES).size);
});
