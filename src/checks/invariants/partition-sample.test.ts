import { expect, test } from "vitest";
import { Observers } from "../../sim/index.ts";
import { CAUSES } from "../causes/index.ts";
import { ClusterStream } from "../testing/cluster-stream.ts";
import { INVARIANTS } from "./index.ts";
import type { CheckContext } from "./invariant.ts";
import { sampledContext, UNSAMPLED } from "./partition-sample.ts";

const sampledChecks = (samplesPartitions: boolean): string[] =>
  new ClusterStream({ samplesPartitions }).invariants.stats
    .filter(({ suspended }) => suspended.has(UNSAMPLED))
    .map(({ name }) => name);

test("no check that watches a sample can show harm, a cause or a known bug of the model", () => {
  const waived = CAUSES.filter(({ bug }) => bug?.isOnlyReal !== true).flatMap(
    ({ waives }) => waives,
  );
  const sampled = sampledChecks(true);
  expect(sampled).toContain("FollowerObeysCurrentLeader");
  expect(sampled.filter((name) => waived.some((one) => one.split(":")[0] === name))).toEqual([]);
  expect(sampled.filter((name) => INVARIANTS[name]?.harms !== undefined)).toEqual([]);
  expect(sampledChecks(false)).toEqual([]);
});

test("a sample has all events of its partitions and those of no partition, in order", () => {
  const all = new Observers();
  const { observers } = sampledContext({ observers: all } as CheckContext);
  const seen: string[] = [];
  observers.on("LogAppended", (o) => void seen.push(`first ${o.partition}`));
  observers.on("LogAppended", (o) => void seen.push(`second ${o.partition}`));
  observers.onStep("FetchRead", (o) => void seen.push(`step ${o.partition}`));
  observers.on("NodeKilled", () => void seen.push("killed"));
  for (const partition of [0, 1, 30, 31, 32]) {
    all.emit({ kind: "LogAppended", partition }, 1, 0);
    all.emitStep({ kind: "FetchRead", partition }, 1, 0);
  }
  all.emit({ kind: "NodeKilled" }, 1, 0);
  expect(seen.join()).toBe("first 0,second 0,step 0,first 31,second 31,step 31,killed");
});
