import { describe, expect, it } from "vitest";
import { RandomStreams, SECOND } from "../sim/index.ts";
import { samplePriorities } from "./priorities.ts";

describe("priorities of links (PCT)", () => {
  it("are latencies that last from one change point to the next", () => {
    const faults = samplePriorities({
      random: new RandomStreams("1").stream("priorities"),
      start: 0,
      end: 30 * SECOND,
      servers: ["b1", "b2", "b3", "zk1", "zk2", "zk3"],
      sessionTimeout: 1_500_000,
    });
    expect(faults.length).toBeGreaterThan(3);
    for (const fault of faults) {
      expect(fault.kind).toBe("latency");
      expect(fault.at + (fault.duration ?? 0)).toBeLessThanOrEqual(30 * SECOND);
      if (fault.kind === "latency") expect(fault.by * 6).toBeLessThan(1_500_000);
    }
  });
});
