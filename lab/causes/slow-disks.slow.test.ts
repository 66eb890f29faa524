import { expect, test } from "vitest";
import { withFresh } from "../../src/util/testing/samples.ts";
import { runCase, screenOf } from "./screen-oracle.ts";
import { gradeSlowDisk, sampleSlowDisks } from "./slow-disks.ts";

const HEAD = "name: case\ndescription: A case.\ntimeouts: fast\nduration: 14s\n";

test("an outage names a disk for about as long as a twin with a healthy disk saves", () => {
  const grades = withFresh(sampleSlowDisks(14, 1), (seed) => sampleSlowDisks(42, seed)).map(
    gradeSlowDisk,
  );
  expect(grades.flatMap(({ problems }) => problems)).toEqual([]);
  expect(grades.filter(({ isHarmful }) => isHarmful).length).toBeGreaterThan(6);
  expect(grades.filter(({ isHarmful }) => !isHarmful).length).toBeGreaterThan(2);
});

test("a slightly slow disk is named if the syncs for many partitions add up", () => {
  const base = `${HEAD}kafka: 4.4
topics: [{ name: orders, replicas: [${Array(20).fill("[1, 2]")}] }]
producers: [{ rate: 40, config: { acks: 1, enable.idempotence: false } }]\n`;
  const faults = [
    { kind: "slow-disk", rest: "b2, by: 150ms", at: 1000, lasts: 12_000 },
    { kind: "stop", rest: "b1", at: 3000, lasts: 10_000 },
  ];
  expect(screenOf(runCase({ seed: "1", base, faults })).rows.get("Outage")).toContain(
    "the leader b2 is syncing its leader epochs to a slow disk",
  );
});

test("after a preferred election, the disk of the returning leader is named, and no other", () => {
  const base = `${HEAD}kafka: 3.9
cluster: { config: { auto.leader.rebalance.enable: false } }
topics: [{ name: orders, replicas: [[1, 2, 3]] }]
producers: [{ rate: 5 }]
admin: [{ at: 7s, elect: preferred }]\n`;
  const faults = [
    { kind: "stop", rest: "b1", at: 1000, lasts: 1500 },
    { kind: "slow-disk", rest: "b3, by: 20ms", at: 6000, lasts: 7000 },
    { kind: "disk-stall", rest: "b1", at: 6500, lasts: 5000 },
  ];
  const row = screenOf(runCase({ seed: "1", base, faults })).rows.get("Outage");
  expect(row).toContain("the leader b1 is syncing its leader epochs to a stalled disk");
  expect(row).not.toContain("slow disk");
});
