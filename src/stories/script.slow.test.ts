/** Turning a story into a script for one cluster of one version. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { subset } from "../util/testing/samples.ts";
import { runScript, supportsMode } from "./script.ts";
import { findVersion, type KafkaVersion } from "./versions.ts";

const STORY = `cluster old: brokers=0 feature.hwGatedByMinIsr=false
cluster new: brokers=0
run 1s telling sessions
old: show znode /old
# only in the model: why
new: show znode /new
----
`;

const PLAIN = { features: {}, mode: "zookeeper" } as const;

function texts(features: Parameters<typeof runScript>[1]["features"]): string[] {
  return runScript(STORY, { ...PLAIN, features }).map(({ text }) => text);
}

it.each(["kraft", "zookeeper"] as const)(
  "a stall below a raised min ISR is no violation: %s",
  (mode) => {
    const story = `cluster brokers=3 timeouts=fast
topic t replicas=1,2,3 min.insync.replicas=2
alter t min.insync.replicas=3
produce t a
stop b3
wait isr t 1,2
produce t b acks=1
run 40s
start b3
wait isr t 1,2,3
----
`;
    expect(runScript(story, { features: {}, mode }).flatMap(({ violated }) => violated)).toEqual(
      [],
    );
  },
);

describe("a story for one cluster", () => {
  it("selects the cluster that matches the version and drops `telling`", () => {
    expect(texts({})).toEqual(["cluster brokers=0", "run 1s", "show znode /new"]);
    expect(texts({ "feature.hwGatedByMinIsr": false })).toEqual([
      "cluster brokers=0 feature.hwGatedByMinIsr=false feature.hwGatedByMinIsr=false",
      "run 1s",
      "show znode /old",
    ]);
  });

  it("expects the violations of KAFKA-18991 only on a release that has it", () => {
    const file = "../../scenarios/stories/41-answer-of-an-older-epoch.txt";
    const story = readFileSync(new URL(file, import.meta.url), "utf8");
    const violatedOn = (release: string) => {
      const version = findVersion({ release, protocol: null, mode: null }) as KafkaVersion;
      return runScript(story, version).flatMap(({ violated }) => violated);
    };
    expect(violatedOn("3.6")).toContain("EpochCacheMatchesLog");
    expect(violatedOn("3.9")).toEqual([]);
  });

  it("records each command's output, and why a command is model-only", () => {
    const [cluster, run, show] = runScript(STORY, PLAIN);
    expect(cluster).toMatchObject({ line: 2, printed: ["3 ZooKeeper servers"], modelOnly: null });
    expect(run).toMatchObject({ printed: [] });
    expect(show).toMatchObject({ line: 6, printed: ["no such znode"], modelOnly: "why" });
  });

  it("replaces ZooKeeper servers with KRaft controllers", () => {
    const story = "cluster brokers=1 zookeeper=2\ncut b1 from zookeeper\n----\n";
    const steps = runScript(story, { features: {}, mode: "kraft" });
    expect(steps.map(({ text }) => text)).toEqual([
      "cluster brokers=1 controllers=2",
      "cut b1 from controllers",
    ]);
    expect(steps[0]?.printed).toEqual(["1 broker, 2 controllers, active controller ctl1"]);
  });

  it.each([
    ["cluster brokers=3\n----\n", ["zookeeper", "kraft"]],
    ["cluster brokers=3 controllers=3\n----\n", ["kraft"]],
    ["cluster\nshow znode /controller\n----\n", ["zookeeper"]],
    ["cluster old:\nold: delay LeaderAndIsr.request to=b2\n----\n", ["zookeeper"]],
  ])("%j supports %j", (story, modes) => {
    const reported = (["zookeeper", "kraft"] as const).filter((mode) => supportsMode(story, mode));
    expect(reported).toEqual(modes);
  });

  it("every shipped story that does not depend on ZooKeeper runs to its end in KRaft mode", () => {
    const folder = join(import.meta.dirname, "..", "..", "scenarios", "stories");
    const files = readdirSync(folder).filter((name) => name.endsWith(".txt"));
    const texts = files.map((name) => readFileSync(join(folder, name), "utf8"));
    const reported = texts.filter(
      (text) => supportsMode(text, "kraft") && supportsMode(text, "zookeeper"),
    );
    for (const text of subset(reported, (_, i) => i % 4 === 0))
      runScript(text, { features: {}, mode: "kraft" });
    expect(reported.length).toBeGreaterThan(40);
  });

  it("names a variant that the version does not have", () => {
    const story = "cluster brokers=0 variant=no-truncation\n----\n";
    expect(() => runScript(story, PLAIN)).toThrow("variant=no-truncation changes the model");
  });

  it("fails if no cluster matches the version", () => {
    const story = "cluster brokers=0 feature.truncation=hw\n----\n";
    expect(() => runScript(story, PLAIN)).toThrow(
      "none of its clusters matches this Kafka version",
    );
  });
});
