import { describe, expect, test } from "vitest";
import { changeLines } from "../../analysis/summary/format-real.ts";
import type { ChangedCode } from "../../cluster/real-evidence.ts";
import { changeCoverage } from "./change-coverage.ts";

const method = {
  class: "kafka.Log",
  descriptor: "()V",
  isInInitializer: false,
  file: "kafka/Log.java",
  branches: [],
};
const CODE: ChangedCode = {
  digest: "1",
  classes: ["kafka.Log"],
  methods: [
    { ...method, name: "append", probe: 0, lines: [10, 11, 12, 20] },
    { ...method, name: "size", probe: 5, lines: [30], isInInitializer: true },
  ],
};

describe("the coverage of a change", () => {
  test.each([
    [[], "none"],
    [[0], "none"],
    [[0, 1], "some"],
    [[0, 1, 2, 3, 4], "some"],
    [[0, 1, 2, 3, 4, 5, 6], "all"],
  ])("with the probes %j is %s", (probes, executed) => {
    expect(changeCoverage(CODE, new Set(probes), "cold").executed).toBe(executed);
  });

  test("names what did not run", () => {
    expect(changeLines(changeCoverage(CODE, new Set([0, 1]), "cold"), 5)).toEqual([
      "only part of it ran: 1 of 5 changed lines, 1 of 2 methods, 1 of 1 class",
      "Log.java: lines 11-12, 20, 30 never ran",
    ]);
  });

  test("is incomplete while a changed condition has gone only one way", () => {
    const methods = [{ ...method, name: "append", probe: 0, lines: [10], branches: [10, 10] }];
    const linesOf = (probes) =>
      changeLines(changeCoverage({ ...CODE, methods }, new Set(probes), "cold"), 5);
    expect(linesOf([0, 1, 3])).toEqual([
      "only part of it ran: 1 of 1 changed line, 1 of 2 branches, 1 of 1 method, 1 of 1 class",
      "Log.java: line 10 took 1 of 2 branches",
    ]);
    expect(linesOf([0, 3])[1]).toBe("Log.java: line 10 ran, but not all of its changed code");
    expect(linesOf([0, 1, 2, 3])).toEqual([expect.stringMatching(/^all of it ran/)]);
  });

  test("does not claim that a static initializer never ran on a warm JVM", () => {
    const code = { ...CODE, methods: CODE.methods.slice(1) };
    expect(changeCoverage(code, new Set(), "warm").executed).toBe("unknown");
    expect(changeCoverage(code, new Set(), "cold").executed).toBe("none");
  });
});
