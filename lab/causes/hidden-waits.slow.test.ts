/** Outages whose obstacle is not a request for the partition: lost metadata, a restore or `initTransactions`. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { SECOND } from "../../src/sim/index.ts";
import { unmetDemands } from "../../src/trial/failure/requirements.ts";
import { causesOf } from "../../src/trial/outcome/outages/outages.ts";
import { compareWithRecount } from "../recount/compare.ts";
import { resolved } from "../recount/scenarios.ts";
import { runCase, screenOf, screenProblems } from "./screen-oracle.ts";
import { textOf } from "./several-faults.ts";

const HEAD = "name: case\ndescription: A case.\ntimeouts: fast\nduration: 12s\nconverge: 20s\n";
const ORDERS = `${HEAD}topics: [{ name: orders, replicas: [[1, 2, 3]] }]\n`;

function faultsAmong(forms, numRuns, times = { min: 2000, max: 4000 }) {
  const drawn = fc.sample(fc.noBias(fc.integer(times)), { numRuns, seed: 1 });
  return drawn.map((at, i) => {
    const [kind, rest] = forms[i % forms.length].split(": ");
    return { kind, rest, at, lasts: 6000 };
  });
}

function recounted(base, fault) {
  const text = textOf({ base, faults: [fault] });
  const { result, differences } = compareWithRecount(resolved({ text, seed: "1" }), "1");
  expect(differences, text).toEqual([]);
  return result;
}

const wipe = { kind: "wipe-disk", rest: "zookeeper", at: 500, lasts: 1000 };

test.each(faultsAmong(["kill: b1", "power-off: b1", "kill: brokers"], 3))(
  "after ZooKeeper was wiped, $kind $rest leaves a partition offline, and the outage says why",
  (fault) => {
    const base = `${ORDERS}producers: [{ rate: 5 }]\n`;
    const result = runCase({ seed: "1", base, faults: [wipe, fault] });
    const failOn = ["offline>10s", "no-controller>10s", "unavailable>15s"];
    expect(unmetDemands({ failOn }, result).map(({ condition }) => condition)).toEqual(failOn);
    expect(screenProblems(result)).toEqual([]);
    const outage = screenOf(result).rows.get("Outage");
    expect(outage).toMatch(/the cluster has lost the metadata of orders-0/);
    expect(outage).not.toContain("no quorum");
  },
);

test("the clients of a wiped ensemble wait for its lost data once it has a quorum again", () => {
  const base = `${HEAD}cluster: { brokers: 0, zookeeper: 3 }\nzookeeperClients: { count: 2, rate: 10 }\n`;
  const { outages } = runCase({ seed: "1", base, faults: [{ ...wipe, at: 4000 }] }).outcome;
  expect(causesOf(outages[0]).at(-1).reason).toMatch(/^ZooKeeper had lost committed metadata/);
});

test.each(
  faultsAmong(["kill: s1", "pause: s2", "pause: s1", "power-off: s2"], 6, { min: 4000, max: 6000 }),
)(
  "after $kind $rest at $at ms, the outage of a stream application has no unknown cause",
  (fault) => {
    const base = `${HEAD.replace("12s", "16s")}topics: [{ name: clicks, partitions: 2 }, { name: counts }]
producers: [{ rate: 20, keys: 8, topics: [clicks] }]
streams: { count: 2, from: clicks, to: counts, window: 10s, config: { commit.interval.ms: 1000 } }
`;
    const outage = screenOf(recounted(base, fault)).rows.get("Outage");
    expect(outage).toContain(`the session of ${fault.rest} to expire`);
    expect(outage).not.toContain("cause unknown");
  },
);

test.each(faultsAmong(["kill: brokers", "partition: t1", "pause: brokers"], 3, { min: 0, max: 1 }))(
  "under $kind $rest from the start, a wait in initTransactions is an outage",
  (fault) => {
    const { outcome } = recounted(`${ORDERS}producers: []\ntransfers: { count: 1 }\n`, fault);
    expect(outcome.longestOutage).toBeGreaterThan(5 * SECOND);
    expect(causesOf(outcome.outages[0])[0].root.faults[0].kind).toBe(fault.kind);
  },
);
