/**
 * Counts the seeds that keep their fingerprint under patches that run but change nothing.
 *
 *     npm run bench -- neutral-patches [--seeds 1..20] [--sizes 1,2,14] [--scenario NAME] [--cold]
 *
 * The patches add a call without an effect to 1, 2 and 14 classes of real Kafka. Each runs as a campaign of
 * the built command, whose journal is compared with that of an unpatched one.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { classPathOf, fetchKafka } from "../../../extensions/real-kafka/install/kafka-jars.ts";
import { temporaryFolder } from "../../../extensions/runtime/temporary-folder.ts";
import { readJournalTrials } from "../../../src/campaign/files/journal.ts";
import { parseSeedRange } from "../../../src/campaign/planning/seeds.ts";
import { javaTool } from "../mutations/java-tool.ts";
import { RELEASE } from "../mutations/mutations.ts";

const HERE = "lab/bench/neutral-patches";
const METHODS = [
  "kafka.cluster.Partition.makeLeader",
  "org.apache.kafka.raft.KafkaRaftClient.poll",
  "kafka.server.ReplicaManager.applyDelta",
  "kafka.server.KafkaApis.handleProduceRequest",
  "kafka.server.ReplicaFetcherThread.processPartitionData",
  "kafka.server.BrokerServer.startup",
  "org.apache.kafka.storage.internals.log.UnifiedLog.appendAsLeader",
  "org.apache.kafka.storage.internals.log.LogSegment.append",
  "org.apache.kafka.storage.internals.log.LogLoader.load",
  "org.apache.kafka.storage.internals.log.ProducerStateManager.update",
  "org.apache.kafka.controller.ReplicationControlManager.createTopics",
  "org.apache.kafka.controller.ClusterControlManager.registerBroker",
  "org.apache.kafka.coordinator.group.GroupCoordinatorService.commitOffsets",
  "org.apache.kafka.common.network.Selector.poll",
];

const { seeds, sizes, scenario, cold } = parseArgs({
  options: {
    seeds: { type: "string", default: "1..20" },
    sizes: { type: "string", default: "1,2,14" },
    scenario: { type: "string", default: `${HERE}/scenario.yaml` },
    cold: { type: "boolean" },
  },
}).values;
const range = parseSeedRange(seeds);
const total = range.to - range.from + 1;
const folder = temporaryFolder();

/** Returns each seed's fingerprint, and the command's output. */
function campaign(...flags: string[]): { fingerprints: Map<string, string>; output: string } {
  const cwd = mkdtempSync(join(folder.path, "campaign-"));
  const name = existsSync(scenario) ? resolve(scenario) : scenario;
  const options = ["--real", "--kafka", RELEASE, "--seeds", seeds, "--workers", "1"];
  const { stdout } = spawnSync(
    process.execPath,
    [resolve("bin/trial.js"), "campaign", name, ...options, ...(cold ? ["--cold"] : []), ...flags],
    { cwd, encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] },
  );
  const journals = join(cwd, "store/campaigns");
  const journal = readdirSync(journals).find((file) => file.endsWith(".ndjson")) as string;
  const fingerprints = new Map<string, string>();
  readJournalTrials(join(journals, journal), journal, ({ trial }) => {
    if (trial.verdict !== "unknown") fingerprints.set(trial.seed, trial.fingerprint);
  });
  return { fingerprints, output: stdout };
}

const classPath = classPathOf(await fetchKafka(RELEASE, console.error));
const tool = await javaTool(
  `${HERE}/Neutral.java`,
  "org.javassist:javassist:3.33.0-GA",
  folder.path,
);
const unpatched = campaign().fingerprints;
for (const size of sizes.split(",").map(Number)) {
  const patch = join(folder.path, `patch-${size}`);
  await tool([classPath, patch, ...METHODS.slice(0, size)]);
  const { fingerprints, output } = campaign("--patch", patch);
  const kept = [...fingerprints].filter(([seed, value]) => unpatched.get(seed) === value).length;
  const ran = /\d+ of \d+ class(es)?/.exec(output.replace(/\s+/g, " "))?.[0];
  console.log(`${kept} of ${total} seeds kept their events; the change ran in ${ran}`);
  if (kept < total) process.exitCode = 1;
}
folder.remove();
