import { expect, test } from "vitest";
import { INVARIANTS } from "../../../src/checks/catalogue.ts";
import { CoverageRecorder, NO_EXPOSURE } from "../../../src/trial/judge/coverage.ts";
import { MODEL_ONLY, UNOBSERVABLE } from "./unobservable.ts";

test("every invariant that real Kafka skips exists and has one reason", () => {
  const names = [...UNOBSERVABLE, ...MODEL_ONLY].map(([name]) => name);
  expect(names.filter((name) => !(name in INVARIANTS))).toEqual([]);
  expect(new Set(names).size).toBe(names.length);
});

test("the reason is reported unless the invariant was evaluated after all", () => {
  const recorder = new CoverageRecorder();
  recorder.evaluated("CoordinatorLoadsWholeLog");
  for (const [check, reason] of MODEL_ONLY) recorder.add(check, reason);
  const { evaluated, skipped } = recorder.coverage(NO_EXPOSURE);
  expect(evaluated).toEqual(["CoordinatorLoadsWholeLog"]);
  const reason = "only the model reports each protocol step";
  expect(skipped).toContainEqual({ check: "IsrProposalsJustified", reason });
});

test("an evaluated check is partial on real Kafka if a part of it needs the model", () => {
  const partial = (isRealKafka) => {
    const recorder = new CoverageRecorder();
    const stats = ["WritesNeedLeaderAndIsr", "LogMatching"].map((name) => ({
      name,
      evaluated: 1,
      suspended: [],
    }));
    recorder.recordInvariants({ stats }, isRealKafka);
    return recorder.coverage(NO_EXPOSURE).partial;
  };
  const except = expect.stringContaining("that only a leader appends");
  expect(partial(true)).toEqual([{ check: "WritesNeedLeaderAndIsr", except }]);
  expect(partial(false)).toEqual([]);
});
