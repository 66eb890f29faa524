/** The health of replication and the outages of ZooKeeper's clients, on screens, in conditions and in campaigns. */
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const ORDERS = `timeouts: fast
duration: 10s
topics: [{ name: orders, replicas: [[1, 2]], config: { min.insync.replicas: 2 } }]
producers: [{ rate: 2 }]`;
const ENSEMBLE = `duration: 14s
cluster: { brokers: 0, zookeeper: 3 }
zookeeperClients: { count: 2, rate: 2 }`;

async function trial(scenario, command, ...flags) {
  folder.write("s.yaml", scenario);
  const seeds = command === "run" ? ["--seed", "1"] : ["--seeds", "1..2", "--workers", "0"];
  const { code, out, err } = await folder.trial(command, "s.yaml", ...seeds, ...flags);
  return { code, out, screen: (out + err).replace(/\s+/g, " ") };
}

test.each([
  ["under-replicated", "3.9", "kill: b2", "1 partition under-replicated for"],
  ["under-min-isr", "4.4", "pause: b2", "1 partition under min ISR for"],
  ["offline", "3.9", 'kill: "b1, b2"', "1 partition offline for"],
  ["isr-shrinks", "4.4", "partition: b2", "1 ISR shrink and 1 expansion"],
  ["no-quorum", "3.9", 'kill: "zk1, zk2"', "no quorum for"],
  ["no-controller", "3.9", "partition: brokers, peers: zookeeper", "no active controller for"],
  ["no-controller", "4.4", "kill: controllers", "no active controller for"],
])("--fail-on %s on Kafka %s fails under %s", async (condition, kafka, fault, words) => {
  const healthy = `kafka: ${kafka}\n${ORDERS}`;
  const faulty = `${healthy}\nfaults: [{ ${fault}, at: 1s, for: 6s }]`;
  const failed = await trial(faulty, "run", "--fail-on", condition);
  expect([failed.code, failed.screen]).toEqual([1, expect.stringMatching(`^FAILED ${words}`)]);
  const lenient = `${condition}>${condition === "isr-shrinks" ? 1 : "20s"}`;
  expect((await trial(faulty, "run", "--fail-on", lenient)).code).toBe(0);
  expect((await trial(healthy, "run", "--fail-on", condition)).code).toBe(0);
  const campaign = await trial(faulty, "campaign", "--fail-on", condition);
  const inRow = words.replace(/^1 partition |active | and 1 expansion/, "");
  expect([campaign.code, campaign.screen]).toEqual([1, expect.stringMatching(`Health .*${inRow}`)]);
});

test("a comparison of variants has the measures of health", async () => {
  folder.write(
    "patient.ts",
    `import { defineVariant } from "kafka-trial";
export default defineVariant({ name: "patient", leaveIsr: () => false });`,
  );
  const scenario = `${ORDERS}\nfaults: [{ partition: b2, peers: b1, at: 1s, for: 6s }]`;
  const { screen } = await trial(scenario, "campaign", "--variant", "patient.ts");
  expect(screen).toMatch(/Kafka Yours .* under-replicated \d.* ISR shrinks 1 0 /);
});

test.each([
  ['kill: "zk1, zk2"', "ZooKeeper has no quorum"],
  ["pause: zookeeper", "ZooKeeper has no quorum"],
  ["partition: zkc1", "zkc1 is cut off from ZooKeeper"],
])("ZooKeeper's clients have an outage under %s", async (fault, cause) => {
  const scenario = `${ENSEMBLE}\nfaults: [{ ${fault}, at: 2s, for: 8s }]`;
  const { code, screen } = await trial(scenario, "run", "--fail-on", "unavailable>5s");
  expect(code).toBe(1);
  expect(screen).toMatch(new RegExp(`Outage zkc\\d.* could not write to ZooKeeper .*${cause}`));
  expect((await trial(ENSEMBLE, "run", "--fail-on", "unavailable")).code).toBe(0);
});

test("the outage of ZooKeeper clients that never recover lasts until the trial ends", async () => {
  const scenario = `${ENSEMBLE}\nfaults: [{ wipe-disk: zookeeper, at: 4s, for: 2s }]`;
  expect((await trial(scenario, "run", "--fail-on", "unavailable>60s")).code).toBe(1);
});

test.each(["failed-send", "offline", "duplicate", "lag>1"])(
  "--fail-on %s is rejected without brokers",
  async (condition) => {
    for (const command of ["run", "campaign"]) {
      const { code, screen } = await trial(ENSEMBLE, command, "--fail-on", condition);
      expect([code, screen]).toEqual([64, expect.stringContaining("cannot be tested")]);
    }
  },
);

test.each([
  ["", 0],
  [", { kill: b1, at: 6s, for: 1s }", 1],
])("a partition that ZooKeeper has lost is still read back%s", async (fault, exitCode) => {
  const scenario = `${ORDERS.replace(/^duration: .*$/m, "")}\nconverge: 10s\nfaults: [{ wipe-disk: zookeeper, at: 2s, for: 2s }${fault}]`;
  const { code, out } = await trial(scenario, "run", "--json", "--fail-on", "unavailable>60s");
  const { outcome } = JSON.parse(out);
  expect(code).toBe(exitCode);
  expect(outcome.isReadBackSkipped).toBeUndefined();
  expect(outcome.unreadable).toBe(exitCode === 0 ? 0 : outcome.acknowledged);
});
