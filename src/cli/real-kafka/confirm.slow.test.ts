/**
 * Tests `campaign --confirm` without a JVM: which trials are rerun on real Kafka, and what is
 * printed.
 */
import { expect, test } from "vitest";
import type { BatchRunner, TrialSummary } from "../../campaign/workers/task.ts";
import { Confirmation } from "../campaign/confirm.ts";

const source = { file: "/a/mine.yaml", argument: "./mine.yaml", text: "" };
const overrides = [
  { key: "kafka", value: "4.0" },
  { key: "mode", value: "kraft" },
  { key: "fit", value: "real" },
];

function trial(seed: string, ...clauses: readonly string[]): TrialSummary {
  const finding = { check: "NoAcknowledgedWriteLost", at: 0, observed: "", description: "" };
  const outside = clauses.map((clause) => ({ ...finding, clause, because: "", waiver: "" }));
  return { scenario: "mine", seed, verdict: "held", violations: [], outside } as never;
}

test("each cause of loss is rerun once, with the first seed that had it", async () => {
  const confirmation = new Confirmation();
  for (const one of [trial("1"), trial("2", "C-8"), trial("3", "C-8", "K-31")]) {
    confirmation.add(one);
  }
  const tried: string[] = [];
  const runner: BatchRunner = {
    concurrency: 1,
    run: async ({ seeds: [task], real }) => {
      expect(real).toBe("4.0.0");
      tried.push(task?.seed ?? "");
      return [task?.seed === "2" ? trial("2", "C-8") : trial("3")];
    },
    close: async () => {},
  };
  const printed: string[] = [];
  const origin = {
    scenarios: [{ name: "mine", source }],
    overrides,
    kafka: { real: "4.0.0", jvmStart: "warm" },
  };
  await confirmation.run(runner, origin, (lines) => printed.push(...lines));
  expect(tried).toEqual(["2", "3"]);
  expect(printed).toEqual([
    "",
    "Rerunning 2 causes of loss on real Kafka:",
    "  C-8          confirmed: real Kafka lost records for the same reason",
    "  npx trial run ./mine.yaml --seed 2 --kafka 4.0 --real",
    "  K-31         not reproduced on real Kafka",
    "  npx trial run ./mine.yaml --seed 3 --kafka 4.0 --real",
  ]);
});
