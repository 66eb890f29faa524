/**
 * Tests `campaign --with`, which runs the same seeds with several settings: the table, JSON and
 * page.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { TestFolder } from "../testing/captured.ts";

let folder = new TestFolder();
afterEach(() => {
  folder.remove();
  folder = new TestFolder();
});

const CRASH = `name: crash
description: The leader is cut off from its followers, goes on acknowledging, and dies.
timeouts: fast
duration: 5s
cluster: { zookeeper: 1 }
topics: [{ name: orders, replicationFactor: 3, config: { min.insync.replicas: 2 } }]
producers: [{ rate: 50, config: { acks: all } }]
faults:
  - { partition: leader(orders-0), peers: brokers, at: 1s, for: 1s }
  - { kill: leader(orders-0), at: 1900ms, for: 2s }
`;

test.each([
  "./crash.yaml --with acks=0,1 --fail-on loss",
  "./crash.yaml acks-1-loss --with linger.ms=0,5 --fail-on loss",
  "./crash.yaml --with acks=1,all --fail-on outage>1ms",
])("a failed comparison has no other headline word: %s", async (line) => {
  folder.write("crash.yaml", CRASH);
  const { code, out } = await folder.trial(
    ...`campaign ${line} --seeds 1..2 --workers 0`.split(" "),
  );
  expect(code).toBe(1);
  expect(out.match(/^[A-Z]{5,}/gm)).toEqual(["FAILED"]);
});

test("shows which setting loses records, and how to reproduce that", async () => {
  folder.write("crash.yaml", CRASH);
  const line = "campaign ./crash.yaml --seeds 1..2 --workers 0 --with acks=1,all";
  const { code, out } = await folder.trial(...line.split(" "), "--fail-on", "loss");
  expect(code).toBe(1);
  expect(out).toMatch(/^FAILED {2}2 of 4 trials .* --fail-on loss, such as crash acks=1\s+seed \d/);
  expect(out).toMatch(/Result +\d+ acknowledged records? lost with acks=1, in \d of 2 trials/);
  expect(out).toMatch(/Effect +acks mattered: acknowledged records lost \d+ with 1, 0 with all/);
  expect(out.replace(/\s+/g, " ")).toMatch(
    /Result .* no writes for [\d.]+ % of the time with acks=all.* Effect/,
  );
  expect(out).toMatch(/^ {2}longest outage of writes /m);
  expect(out).toMatch(/^ {2}acks +1 +all$/m);
  expect(out).toMatch(/^ {2}acknowledged records lost +\d+ +0$/m);
  expect(out).toMatch(
    / {2}A loss +npx --no -- trial run \.\/crash\.yaml --seed \d --set acks=1 --fail-on loss --fingerprint \w+$/m,
  );
  expect(
    Math.max(
      ...out
        .replace(/npx --no -- trial.*/g, "")
        .split("\n")
        .map(({ length }) => length),
    ),
  ).toBeLessThanOrEqual(80);
});

test("runs every combination, including scenario fields, and writes a page", async () => {
  folder.write("crash.yaml", CRASH);
  const line =
    "campaign ./crash.yaml --seeds 1 --workers 0 --json --report page.html " +
    "--with replicationFactor=2,3 --with min.insync.replicas=1,2";
  const { out } = await folder.trial(...line.split(" "));
  const json = JSON.parse(out) as {
    trials: number;
    with: { settings: object; outcome: { trials: number; latency: { p50: number } } }[];
  };
  expect(json.trials).toBe(4);
  expect(json.with.map(({ settings }) => settings)).toEqual([
    { replicationFactor: "2", "min.insync.replicas": "1" },
    { replicationFactor: "2", "min.insync.replicas": "2" },
    { replicationFactor: "3", "min.insync.replicas": "1" },
    { replicationFactor: "3", "min.insync.replicas": "2" },
  ]);
  expect(json.with.map(({ outcome }) => outcome.trials)).toEqual([1, 1, 1, 1]);
  expect(readFileSync(join(folder.path, "page.html"), "utf8")).toContain('id="sweep">');
});

test.each([
  ["acks", "--with acks: expected key=value,value, as in replica.lag.time.max.ms=10000,30000"],
  ["acks=1,,all", "--with acks=1,,all: expected key=value,value"],
  ["acks=1,all,1", "--with acks=1,all,1: 1 is listed twice"],
  [`brokers=${[...Array(25).keys()].join()}`, "--with: 25 combinations: expected at most 24"],
  [
    "replicationFacto=3",
    '--with: replicationFacto: unknown key. Did you mean "replicationFactor"?',
  ],
  [
    "replicationFactor=3,5",
    "--with: replicationFactor: replication factor 5 exceeds the number of brokers (3)",
  ],
  ["count=3", 'Did you mean "producers[*].count" or "consumers[*].count"?'],
])("%s is rejected before anything runs", async (value, message) => {
  folder.write("crash.yaml", CRASH);
  const { code, err, out } = await folder.trial(
    ..."campaign ./crash.yaml --workers 0 --with".split(" "),
    value,
  );
  expect(err).toContain(message);
  expect([code, out]).toEqual([64, ""]);
});

test("rejects --verdict-only, because it compares the outcomes of complete trials", async () => {
  const line = "campaign leader-crash --with acks=1,all --verdict-only";
  const { code, err } = await folder.trial(...line.split(" "));
  expect(err).toContain("--verdict-only: a comparison of settings (--with) needs complete trials");
  expect(code).toBe(64);
});

test("leads with the status, and does not claim that nothing was lost if a check failed", async () => {
  const line = "campaign jepsen-2013 --seeds 7 --workers 0 --variant acknowledge-before-commit";
  const { code, out } = await folder.trial(
    ...line.split(" "),
    "--with",
    "max.block.ms=59000,60000",
  );
  expect(code).toBe(1);
  expect(out).toMatch(/^VIOLATED {2}2 trials violated a guarantee with every setting/);
  expect(out).not.toMatch(/no records were lost/);
  expect(out).toContain("max.block.ms made no significant difference");
});

test("ISR shrinks are those of the user's topics, and the JSON keeps the total", async () => {
  const scenario = {
    name: "grouped",
    description: "A broker with internal partitions restarts.",
    timeouts: "fast",
    duration: "5s",
    topics: [{ name: "orders", partitions: 1 }],
    producers: [{ rate: 4 }],
    consumers: [{ group: "app" }],
    faults: [{ kill: "b1", at: "1s", for: "3s" }],
  };
  folder.write("grouped.yaml", JSON.stringify(scenario));
  const line =
    "campaign grouped.yaml --seeds 1..1 --with linger.ms=0,1 --workers 0 --json --verbose";
  const { out, err } = await folder.trial(...line.split(" "));
  const { health, topicHealth } = JSON.parse(out).with[0].outcome;
  const shown = (name: string): number =>
    Number(new RegExp(`ISR shrinks${name} +(\\d+)`).exec(err)?.[1]);
  expect([shown(", worst trial"), shown(" in internal topics")]).toEqual([
    topicHealth.user.isrShrinks,
    topicHealth.internal.isrShrinks,
  ]);
  expect(health.isrShrinks).toBeGreaterThan(topicHealth.user.isrShrinks);
});
