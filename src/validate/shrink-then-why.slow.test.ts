/** Shrinks generated failures, and explains the files that shrinking wrote. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../cli/testing/captured.ts";
import { sized, subset } from "../util/testing/samples.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const KILL_LEADER = { kill: "leader(pay-0)" };
/** Only the last one needs a record. */
const BUGS = [
  ["fenced-broker-stays-in-isr", { controllers: 1 }, KILL_LEADER],
  ["zookeeper-epoch-not-raised", { zookeeper: 3 }, { kill: "zk-leader" }],
  ["acknowledge-before-commit", { zookeeper: 1 }, KILL_LEADER],
];
const choices = fc.record({
  seed: fc.nat(999),
  at: fc.integer({ min: 300, max: 900 }),
  rate: fc.integer({ min: 2, max: 5 }),
  consumers: fc.subarray([{}]),
  ofTopic: fc.boolean(),
  fromScenario: fc.boolean(),
});
const cases = fc
  .sample(fc.noBias(choices), sized(1, 10) * BUGS.length)
  .map((chosen, i) => [BUGS[i % BUGS.length], chosen]);

async function trial(...argv) {
  const { code, out, err } = await folder.trial(...argv, "--budget", "10m", "--json");
  expect(code, err).toBe(0);
  return { ...JSON.parse(out), screen: err.replace(/\s+/g, " ") };
}

test.each(subset(cases, (_, i) => i > 0))(
  "%j keeps its premises, and --why agrees with shrink: %j",
  async ([variant, quorum, fault], chosen) => {
    const { seed, at, rate, consumers, ofTopic, fromScenario } = chosen;
    const premise = { "min.insync.replicas": 2 };
    const topic = { name: "pay", replicationFactor: 2, config: ofTopic ? premise : {} };
    const original = {
      timeouts: "fast",
      duration: "4s",
      cluster: { brokers: 2, ...quorum, config: { "num.partitions": 7, ...(!ofTopic && premise) } },
      topics: [topic],
      producers: [{ rate }],
      consumers,
      faults: [{ ...fault, at: `${at}ms`, for: "3s" }],
    };
    folder.write("pay.yaml", JSON.stringify(original));
    const shrunk = await trial("shrink", "pay.yaml", "--seed", String(seed), "--variant", variant);
    const { scenario } = JSON.parse(readFileSync(join(folder.path, shrunk.file), "utf8"));
    expect(scenario).toMatchObject({
      topics: [topic],
      cluster: { config: ofTopic ? {} : premise },
    });
    if (shrunk.faultsAfter > 0) expect(scenario.cluster).toMatchObject(quorum);
    expect(shrunk.differences).toContainEqual({
      path: ["cluster", "config", "num.partitions"],
      before: 7,
    });
    expect(shrunk.screen).toContain("num.partitions 7 -> unset");

    const named = fromScenario ? shrunk.command.split(" ").slice(5) : [shrunk.file];
    const { why, screen } = await trial("explain", ...named, "--why", "--workers", "0");
    expect(screen).not.toContain("inconclusive");
    expect(why.leftOut, screen).toMatchObject(shrunk.necessary.map(() => ({ role: "needed" })));
    expect(screen).toMatch(new RegExp(`Needed [^:]*the variant ${variant}`));
  },
);
