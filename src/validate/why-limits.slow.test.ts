/** `explain --why` on procedures that do not wait, fetches that time out, and disks at their limits. */
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../cli/testing/captured.ts";
import { soakOnly } from "../util/testing/samples.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const BASE = {
  name: "limits",
  timeouts: "fast",
  duration: "6s",
  cluster: { zookeeper: 1, brokers: 1 },
  topics: [{ name: "orders", replicationFactor: 1 }],
  consumers: [],
};

/** Also runs the command that the screen ends with, if that tries a change. */
async function why(scenario, ...flags) {
  folder.write("limits.yaml", JSON.stringify({ ...BASE, ...scenario }));
  const line = "explain limits.yaml --seed 1 --json --workers 0 --why";
  const { out, err } = await folder.trial(...line.split(" "), ...flags);
  const screen = err.replace(/\s+/g, " ");
  const [, command = ""] = /Try A +npx --no -- trial (.*)/.exec(err) ?? [];
  const words = command.match(/(?:[^\s"']|"[^"]*"|'[^']*')+/g)?.map((w) => w.replace(/["']/g, ""));
  const tried = words && (await folder.trial(...words, "--json"));
  const { remedies } = JSON.parse(out).why;
  const recommended = remedies
    .filter(({ effect }) => effect === "prevents" || effect === "reduces")
    .map(({ settings }) => settings.map(({ setting }) => setting).join());
  return {
    screen,
    recommended,
    code: tried?.code,
    outcome: tried && JSON.parse(tried.out).outcome,
  };
}

const ROLLED = {
  cluster: { zookeeper: 1, brokers: 3, config: { "offsets.topic.num.partitions": 1 } },
  topics: [{ name: "orders", replicas: [[1, 2, 3]], config: { "min.insync.replicas": 2 } }],
  producers: [{ rate: 4 }],
};
const stop = (broker: string, at: string) => ({ stop: broker, at, for: "3s" });

test.each([
  [
    'when="previous ends and in sync" (faults[1], faults[2])',
    { faults: [stop("b1", "1s"), stop("b2", "1500ms"), stop("b3", "2s")] },
  ],
  ...soakOnly(
    [
      'when="in sync" (faults[2], faults[0])',
      {
        faults: [
          stop("b3", "2s"),
          { pause: "b1", at: "100ms", for: "10ms" },
          stop("b2", "1500ms"),
          stop("b1", "1s"),
        ],
      },
    ],
    [
      'when="in sync" (faults[0]), duration',
      {
        cluster: { zookeeper: 1, brokers: 3, config: { "replica.fetch.max.bytes": 50_000 } },
        capacity: { b3: { in: "200KB/s" } },
        topics: [
          { name: "orders", replicas: [[1, 2]], size: "1MB", config: { "min.insync.replicas": 2 } },
        ],
        admin: [{ at: "1s", reassign: "orders-0", to: [2, 3] }],
        faults: [stop("b1", "2s")],
      },
    ],
    [
      'when="in sync" (faults[0])',
      {
        duration: "15s",
        capacity: { brokers: { in: "60KB/s" } },
        producers: [{ rate: 4, padding: "8KB" }],
        faults: [{ "rolling-restart": "brokers", at: "1s", for: "4s", by: "100ms" }],
      },
    ],
    [
      'when="previous ends and in sync" (faults[1])',
      {
        duration: "12s",
        capacity: { brokers: { in: "80KB/s" } },
        producers: [{ rate: 4, padding: "8KB" }],
        faults: [
          { kill: "b2", at: "1s", for: "5s" },
          { kill: "b3", at: "6100ms", for: "5s" },
        ],
      },
    ],
  ),
])("a hasty restart is answered with %s, which works as printed", async (change, fields) => {
  const { screen, code, outcome } = await why({ ...ROLLED, ...fields }, "outage");
  expect(screen).toContain(change);
  expect(screen).toMatch(/Recommended A: when=/);
  expect([code, outcome.stuckProcedures]).toEqual([0, undefined]);
  expect(outcome.health.underMinIsr).toBe(0);
});

test.each([
  [
    ["size"],
    { capacity: { b1: { disk: { size: "100KB" } } }, producers: [{ rate: 4, padding: "10KB" }] },
    [],
  ],
  ...soakOnly(
    [
      ["rate"],
      {
        capacity: { brokers: { disk: { rate: "10KB/s", cache: "100KB" } } },
        producers: [{ rate: 4, padding: "10KB" }],
      },
      ["p99>1s"],
    ],
    [
      ["max.partition.fetch.bytes,fetch.max.bytes", "request.timeout.ms"],
      {
        duration: "3s",
        capacity: { c1: { in: "40KB/s" } },
        producers: [{ rate: 20, padding: "10KB" }],
        consumers: [{}],
      },
      ["outage"],
    ],
    [
      ["replica.fetch.max.bytes,replica.fetch.response.max.bytes"],
      {
        duration: "20s",
        converge: "30s",
        cluster: { zookeeper: 1, brokers: 2 },
        topics: [{ name: "orders", replicas: [[1, 2]], config: { "min.insync.replicas": 2 } }],
        capacity: { b2: { in: "100KB/s" } },
        producers: [
          { rate: 5, padding: "10KB", config: { acks: 1 } },
          { rate: 2, config: { acks: "all" } },
        ],
        faults: [{ kill: "b2", at: "1s", for: "7s" }],
      },
      ["outage"],
    ],
  ),
])("%j is recommended against its limit, and works as printed", async (changes, fields, flags) => {
  const { recommended, code } = await why(fields, ...flags);
  expect(recommended).toEqual(expect.arrayContaining(changes));
  expect(code).toBe(0);
});

test.each([["b2", [[1]]], ...soakOnly(["brokers", [[1], [2], [3]]])])(
  "more replicas are not tried if they do not fit on the disks of %s",
  async (key, replicas) => {
    const { screen } = await why(
      {
        duration: "3s",
        cluster: { zookeeper: 1, brokers: 3 },
        capacity: { [key]: { disk: { size: "600KB" } } },
        topics: [{ name: "orders", replicas, size: "900KB" }],
        producers: [{ rate: 20 }],
        faults: [{ kill: "b1", at: "500ms", for: "2s" }],
      },
      "outage",
    );
    expect(screen).toMatch(/Not tried replicationFactor=3.* disk is too small for it/);
    expect(screen).not.toContain("keeps the clients from working");
  },
);
