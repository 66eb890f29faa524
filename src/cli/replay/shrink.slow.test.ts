/** Tests `trial shrink` on a real failure: its files, its JSON, and bad input. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { TestFolder } from "../testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

/** A leader is partitioned and then killed. The other five faults are irrelevant. */
const NOISY = `name: noisy
description: A leader alone acknowledges and dies.
timeouts: fast
duration: 20s
cluster:
  zookeeper: 3
  brokers: 4
  # A leader that is cut off from the controller shrinks the ISR only in this way.
  config: { log.segment.bytes: 4000, feature.alterPartition: false }
topics:
  - { name: orders, partitions: 2, replicationFactor: 3 }
  - { name: other, partitions: 1 }
producers: [{ count: 2, rate: 20 }]
consumers: [{ count: 1 }]
faults:
  - { pause: any(brokers), at: 1s, for: 200ms }
  - { latency: zookeeper, by: 2ms, at: 2s, for: 3s }
  - { clock-offset: any(brokers), by: +2s, at: 3s }
  - { partition: leader(orders-0), peers: brokers, at: 5s, for: 7s }
  - { loss: any(clients), rate: 5%, at: 6s, for: 2s }
  - { kill: leader(orders-0), at: 11s, for: 6s }
  - { pause: p1, at: 18s, for: 300ms }
`;
folder.write("noisy.yaml", NOISY);
/** A loss with acks=1 is waived. It has nothing to do with the producer that never sends. */
const LOSS_BESIDE_BLOCKED_PRODUCER = `name: unrelated
timeouts: fast
duration: 4s
converge: 5s
topics: [{ name: orders, replicas: [[1, 2, 3]] }]
producers:
  - { rate: 10, config: { acks: 1 } }
  - { rate: 1, config: { linger.ms: 60000, delivery.timeout.ms: 120000 } }
faults:
  - { partition: b1, peers: brokers, at: 1s, for: 1s }
  - { kill: b1, at: 1500ms, for: 2s }
`;
const VARIANT = ["--variant", "unclean-election-always"];

interface ShrinkObject {
  readonly check: string;
  readonly clause: string | null;
  readonly faultsBefore: number;
  readonly faultsAfter: number;
  readonly opsBefore: number;
  readonly opsAfter: number;
  readonly necessary: readonly string[];
  readonly irrelevant: readonly string[];
  readonly file: string;
  readonly scenarioFile: string;
  readonly seed: string;
  readonly complete: boolean;
  readonly story: readonly string[];
}

describe("shrink", () => {
  test("writes a small failure file and a scenario file, and both still fail", async () => {
    const began = performance.now();
    const { code, out, err } = await folder.trial(
      "shrink",
      "noisy.yaml",
      "--seed",
      "1",
      "--check",
      "LeaderFromIsr",
      ...VARIANT,
      "--json",
    );
    expect(code).toBe(0);
    const object = JSON.parse(out) as ShrinkObject;
    expect(object).toMatchObject({ check: "LeaderFromIsr", clause: null, complete: true });
    expect(object.faultsAfter).toBeLessThanOrEqual(4);
    expect(object.opsAfter).toBeLessThanOrEqual(10);
    expect(object.necessary).toHaveLength(object.faultsAfter);
    expect(object.irrelevant).toHaveLength(object.faultsBefore - object.faultsAfter);
    expect(object.story.join("\n")).toMatch(/becomes the controller/);
    const lines = err.match(/^\d+ -> \d+ faults?, \d+ attempts$/gm) ?? [];
    expect(lines.length).toBeLessThanOrEqual((performance.now() - began) / 10_000);

    const replay = await folder.trial("replay", object.file);
    expect(replay.code).toBe(1);
    expect(replay.out).toContain("Replayed     identical to the recording");

    const run = ["run", object.scenarioFile, "--seed", object.seed];
    expect((await folder.trial(...run, ...VARIANT)).code).toBe(1);
    // It works as a regression test: without the variant, it passes or is inconclusive.
    expect((await folder.trial(...run)).code).not.toBe(1);
    const text = readFileSync(join(folder.path, object.scenarioFile), "utf8");
    expect(text).toMatch(/^ {2}- \{ [a-z-]+: [a-z0-9, ]+, at: /m);

    const again = await folder.trial("shrink", object.file, "--json");
    const smaller = JSON.parse(again.out) as ShrinkObject;
    expect(smaller.faultsAfter).toBeLessThanOrEqual(object.faultsAfter);
  });

  test("shrinks a waived finding by its clause, and prints a narrative [C-8]", async () => {
    const command = "shrink jepsen-2013 --seed 1 --clause C-8 --set load=0.1".split(" ");
    const { code, out: short } = await folder.trial(...command);
    expect(code).toBe(0);
    expect(short).toMatch(
      /^SHRUNK {2}1 of 1 acknowledged record was lost.*faults:\n +- \{ partition: b\d.*- \{ kill: b\d.*unclean.*Story .*partition b\d.*kill b\d.*is elected/s,
    );
    expect(short.trimEnd().split("\n").length).toBeLessThanOrEqual(30);
    const { out } = await folder.trial(...command, "--verbose");
    expect(out).toMatch(/^ {2}Kept .*\(waived, C-8\)/m);
    expect(out).toMatch(/FAULT: kill b\d/);
    expect(out).toMatch(/waived {2}C-8: broker \d was not in the ISR/);
  });

  test("says what to do with an inconclusive trial, whose screen does not offer it", async () => {
    const linger = ["linger.ms=60000", "delivery.timeout.ms=120000", "duration=2s", "converge=5s"];
    const settings = linger.flatMap((setting) => ["--set", setting]);
    const { out } = await folder.trial("run", "healthy", "--seed", "1", ...settings);
    expect(out).toMatch(/^INCONCLUSIVE/);
    expect(out).not.toContain("trial shrink");
    const { code, err } = await folder.trial("shrink", "store/latest/failure.json");
    expect(code).toBe(2);
    expect(err).toMatch(/is inconclusive.*nothing to shrink: linger.ms=60000.*"trial replay"/);
  });

  test("warns that a waived finding is not what made a trial inconclusive", async () => {
    folder.write("unrelated.yaml", LOSS_BESIDE_BLOCKED_PRODUCER);
    const named = ["unrelated.yaml", "--seed", "1"];
    const { out } = await folder.trial("run", ...named);
    expect(out).toMatch(/^INCONCLUSIVE/);
    expect(out).not.toContain("trial shrink");
    const shrunk = await folder.trial("shrink", ...named, "--budget", "1s");
    expect(shrunk.code).toBe(0);
    expect(shrunk.out.replace(/\s+/g, " ")).toMatch(
      /Limits this shrinks a waived finding.*inconclusive: linger.ms=60000/,
    );
  });

  test("exits with 2 if there is nothing to shrink", async () => {
    const { code, err } = await folder.trial(
      "shrink",
      "healthy",
      "--seed",
      "1",
      "--set",
      "duration=5s",
    );
    expect(code).toBe(2);
    expect(err).toBe("healthy: the verdict is held, with no findings: nothing to shrink\n");
  });

  test.each([
    [
      ["shrink", "swarm"],
      "error: --seed: a scenario needs the seed that failed, as in --seed 42\n",
    ],
    [
      ["shrink", "swarm", "--seed", "2", "--check", "LeaderFromIrs"],
      'error: --check LeaderFromIrs: no such check. Did you mean "LeaderFromIsr"?\n',
    ],
    [
      ["shrink", "swarm", "--seed", "2", "--clause", "8"],
      "error: --clause 8: expected a clause such as unclean-election or C-8. See: trial list clauses\n",
    ],
    [["shrink", "none.json"], "error: none.json: no such failure file\n"],
    [
      ["shrink", "some.json", "--seed", "2"],
      "error: --seed: only applies to a scenario; a failure file already specifies it\n",
    ],
  ])("exits with 64 for %j", async (argv, message) => {
    const { code, err } = await folder.trial(...argv);
    expect({ code, err }).toEqual({ code: 64, err: message });
  });
});

test("a large trial runs with its whole load only once", async () => {
  const scenario = `timeouts: fast
duration: 6s
topics: [{ name: orders, partitions: 40 }]
producers: [{ rate: 2000, keys: 0, config: { acks: 1, linger.ms: 20 } }]
faults:
  - { partition: leader(orders-0), peers: brokers, at: 4s, for: 1s }
  - { kill: leader(orders-0), at: 4500ms, for: 5s }
`;
  folder.write("large.yaml", scenario);
  const reruns = [];
  const planTrial = ({ scenario: resolved }) => {
    reruns.push(resolved.scenario.topics);
    return { join: () => ({ participants: () => [] }) };
  };
  folder.extensions = [{ planTrial }];
  const { code } = await folder.trial("shrink", "large.yaml", "--seed", "1");
  folder.extensions = [];
  expect(code).toBe(0);
  expect(reruns.filter(([{ partitions }]) => partitions === 40)).toHaveLength(1);
}, 120_000);
