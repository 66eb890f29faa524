/** Tests how `expect:` and `--fail-on` decide the exit code. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { soakOnly } from "../../util/testing/samples.ts";
import { TestFolder } from "../testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const SMALL = `
timeouts: fast
topics: [{ name: orders, replicationFactor: 3 }]
`;

test("a loss with acks=1 fails a campaign only if expect: or --fail-on forbids it", async () => {
  const file = `name: settings-under-test
description: acks=1 and an orderly stop of the leader
duration: 5s
cluster: { zookeeper: 1, brokers: 2 }
timeouts: fast
topics: [{ name: alerts, replicationFactor: 2 }]
producers: [{ count: 3, rate: 200, config: { acks: 1 } }]
faults: [{ stop: leader(alerts-0), at: 2s, for: 2s }]
expect: { verdict: held, outside: [] }
`;
  folder.write("acks.yaml", file);
  const campaign = ["campaign", "acks.yaml", "--seeds", "1..4", "--workers", "0"];
  const demanded = await folder.trial(...campaign);
  expect(demanded.code).toBe(1);
  expect(demanded.out).toMatch(/^FAILED .*Lost +\d+ in \d trials?: acks=1/s);
  folder.write("acks.yaml", file.replace(/expect: .*\n/, ""));
  expect((await folder.trial(...campaign)).code).toBe(0);
  expect((await folder.trial(...campaign, "--fail-on", "loss")).code).toBe(1);
});

test.each([...soakOnly("loss"), "duplicate", "skip,unavailable>100ms"])(
  "the command that reproduces a run with --fail-on %s has its exit code",
  async (condition) => {
    const first = await folder.trial(
      "run",
      "acks-1-loss",
      "--seed",
      "1",
      "--set",
      "producers.rate=3",
      "--fail-on",
      condition,
    );
    const [, command] = /Reproduce +npx --no -- trial (.*)/.exec(first.out);
    expect(first.code).toBe(condition === "duplicate" ? 0 : 1);
    expect((await folder.trial(...command.replaceAll('"', "").split(" "))).code).toBe(first.code);
  },
);

test.each(["loss", ...soakOnly("skip,unavailable>100ms")])(
  "the command that reproduces a campaign's failure with --fail-on %s fails too",
  async (condition) => {
    const flags = ["--seeds", "1..1", "--workers", "0", "--set", "producers.rate=3"];
    const { out } = await folder.trial("campaign", "acks-1-loss", ...flags, "--fail-on", condition);
    const [, command] = /Reproduce +npx --no -- trial (.*)/.exec(out);
    expect((await folder.trial(...command.replaceAll('"', "").split(" "))).code).toBe(1);
  },
);

test("a passing trial fails if a violation and a clause were expected, and reports both", async () => {
  folder.write(
    "held.yaml",
    `name: held
description: A paused follower leaves the ISR in Zürich, and joins it again.
duration: 4s
cluster: { zookeeper: 1, brokers: 3, config: { replica.lag.time.max.ms: 1500 } }
producers: [{ rate: 20 }]
faults: [{ pause: any(followers(orders-0)), at: 1s, for: 2.5s }]
expect: { verdict: violated, outside: [C-8] }
${SMALL}`,
  );
  const { code, out } = await folder.trial("run", "held.yaml", "--seed", "1");
  expect(code).toBe(1);
  expect(out.split("\n").slice(0, 4)).toEqual([
    "FAILED  expected verdict violated, got held; expected a finding waived under",
    "        C-8, got none",
    "",
    expect.stringMatching(/^ {2}Result +\d+ acknowledged records, none lost/),
  ]);
});

test("a loss after an unclean election is the headline, and fails if no waiver is allowed", async () => {
  folder.write(
    "lossy.yaml",
    `name: lossy
description: My production settings.
duration: 40s
cluster: { config: { feature.alterPartition: false } }
producers: [{ rate: 50, config: { acks: all } }]
faults:
  - { partition: leader(orders-0), at: 5s, for: 12s, peers: brokers }
  - { kill: leader(orders-0), at: 16s, for: 18s }
expect: { verdict: held, outside: [] }
${SMALL.replace("3 }", "3, config: { min.insync.replicas: 1, unclean.leader.election.enable: true } }")}`,
  );
  const { code, out } = await folder.trial("run", "lossy.yaml", "--seed", "1");
  expect(code).toBe(1);
  expect(out).toMatch(/^ {2}Result +\d{3} of [\d,]+ acknowledged records were lost/m);
  expect(out).toMatch(/^ {2}Lost +\d{3} in .*: unclean leader election/m);
  expect(out).toMatch(/^FAILED {2}expected no waived findings, got C-8/);
});

test.each([
  ["run", "--seed", "1"],
  ["campaign", "--seeds", "1", "--workers", "0"],
])("%s: a known bug exits with 0, or with 1 under --fail-on known-bug", async (name, ...rest) => {
  const scenario = join(import.meta.dirname, "../../../scenarios/claims/K-31-rebuilt.yaml");
  const argv = [name, scenario, ...rest, "--junit", "junit.xml"];
  const junit = () => readFileSync(join(folder.path, "junit.xml"), "utf8");
  expect(await folder.trial(...argv)).toMatchObject({
    code: 0,
    out: expect.stringMatching(/^KNOWN KAFKA BUG /),
  });
  expect(junit()).toMatch(/failures="0".*\nstatus: known-bug\n/s);
  expect(await folder.trial(...argv, "--fail-on", "known-bug")).toMatchObject({
    code: 1,
    out: expect.stringMatching(/^FAILED .*known Kafka bug: former-replica-eligible/),
  });
  expect(junit()).toContain('type="failed"');
});

test.each([
  ["unclean-election", 0],
  ["acks-0", 1],
])("expect.outside takes a waiver's name: %s exits with %i", async (waiver, code) => {
  const shipped = new URL("../../../scenarios/jepsen-2013.yaml", import.meta.url);
  folder.write("named.yaml", readFileSync(shipped, "utf8").replace("[C-8]", `[${waiver}]`));
  const run = await folder.trial("run", "named.yaml", "--seed", "1");
  const campaign = await folder.trial("campaign", "named.yaml", "--seeds", "1", "--workers", "0");
  expect([run.code, campaign.code]).toEqual([code, code]);
});

describe("expect.outside with a release or a mode", () => {
  const LOSSY = `name: lossy
duration: 4s
producers: [{ rate: 20, config: { acks: 1, enable.idempotence: false } }]
faults: [{ partition: leader(orders-0), at: 1s, for: 2s, peers: brokers }, { kill: leader(orders-0), at: 2s, for: 10s }]
${SMALL}`;

  test.each([
    ["kafka: 4.4", "", "[]", "fails"],
    ["kafka: { version: 4.4, from: 3.9 }", "", "[]", "fails"],
    ["mode: { pick: [kraft, zookeeper] }", "", "[]", "fails"],
    ["kafka: 4.4", "--kafka 4.4", "[]", "fails"],
    ["", "--kafka 3.9", "[]", "fails"],
    ["mode: kraft", "", "[acks-0]", "fails"],
    ["mode: kraft", "--mode kraft", "[acks-1]", "passes"],
    ["kafka: 4.4", "", "[acks-1]", "passes"],
    ["kafka: 4.4", "", "[acks-0]", "fails"],
    ["", "--kafka 3.9", "[acks-0]", "fails"],
    ["kafka: 4.4", "--kafka 4.1", "[]", "fails"],
    ["mode: kraft", "--mode zookeeper", "[]", "fails"],
    ["", "--mode kraft", "[]", "fails"],
  ])("'%s' with '%s' and the list %s %s", async (field, flags, list, result) => {
    folder.write("released.yaml", `${LOSSY}${field}\nexpect: { outside: ${list} }\n`);
    for (const command of ["run --seed 1", "campaign --seeds 1..1 --workers 0"]) {
      const words = `${command} released.yaml ${flags}`.trim().split(" ");
      expect((await folder.trial(...words)).code).toBe(result === "fails" ? 1 : 0);
    }
  });
});
