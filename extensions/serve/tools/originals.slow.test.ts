/**
 * Compares each tool with Kafka's own: the same commands, run against two identical served
 * clusters, must give the same output and exit code.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startCluster } from "../../../entries/testing.ts";
import type { TestCluster } from "../server/test-cluster.ts";
import { findOriginals, Originals } from "./testing/originals.ts";
import { runTool, type ToolOutput } from "./testing/run-tool.ts";

const found = await findOriginals();
const missing = "missing" in found ? found.missing : null;
const folder = mkdtempSync(join(tmpdir(), "originals-"));
const members = new AbortController();
let clusters: readonly TestCluster[] = [];
let originals: Originals;

beforeAll(async () => {
  if ("missing" in found) return;
  originals = new Originals(found.classPath, folder);
  clusters = await Promise.all([startCluster({ seed: "1" }), startCluster({ seed: "1" })]);
});

afterAll(async () => {
  members.abort();
  originals?.close();
  await Promise.all(clusters.map((cluster) => cluster.stop()));
  rmSync(folder, { recursive: true });
});

const serverOf = (cluster: TestCluster) => ["--bootstrap-server", cluster.bootstrapServers];

/** Normalizes output by removing trailing whitespace and whatever varies between clusters and runs. */
function lasting({ code, out, err }: ToolOutput, cluster: TestCluster) {
  const ports = cluster.bootstrapServers.split(",").join("|");
  const clean = (text: string) =>
    text
      .replaceAll(/due to: .*errors\.(\w+)Exception.*/g, "due to: $1")
      .replaceAll(new RegExp(`(${ports})  \\(\\d\\)`, "g"), "COORDINATOR")
      .replaceAll(new RegExp(ports, "g"), "BROKER")
      .replaceAll(/^log4j:.*\n/gm, "")
      .replaceAll(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, "UUID")
      .trimEnd();
  return { code, out: clean(out), err: clean(err) };
}

/**
 * Normalizes intentional differences. Ours include the topic in members' partitions and print one
 * line per reset offset, as before 3.9, and report group errors by Kafka's error name rather than
 * the Java exception.
 */
function asIn39(command: string, said: ReturnType<typeof lasting>) {
  if (command.includes("--delete --group")) {
    const java = { NON_EMPTY_GROUP: "GroupNotEmpty", GROUP_ID_NOT_FOUND: "GroupIdNotFound" };
    const names = Object.entries(java);
    return { ...said, out: names.reduce((out, [name, own]) => out.replace(name, own), said.out) };
  }
  if (command.endsWith("--verbose")) return { ...said, out: said.out.replaceAll("orders(", "(") };
  if (!command.includes("--reset-offsets")) return said;
  const [empty, header, ...rows] = said.out.split("\n");
  return { ...said, out: `${empty}\n${header}${rows.join("")}` };
}

async function both(command: string, input: readonly string[] = []) {
  const [name = "", ...words] = command.split(" ");
  const [theirs, own] = clusters as [TestCluster, TestCluster];
  const original = await originals.run(name, [...serverOf(theirs), ...words], input);
  const ours = await runTool(name, [...serverOf(own), ...words], folder, input);
  return { original: lasting(original, theirs), ours: lasting(ours, own) };
}

const GROUP = "consumer-groups --describe --group";
const CONFIGS = "configs --entity-type topics --entity-name orders";
/**
 * A consumer that stops early may not have reached every partition, so reset the group to the end
 * offsets.
 */
const STEPS = `
topics --create --topic orders --partitions 2 --replication-factor 3 --config retention.ms=1000000
topics --create --topic orders --partitions 2
topics --create --topic orders --partitions 2 --if-not-exists
topics --create --topic under_score --partitions 1
topics --create --topic assigned --replica-assignment 1:2,2:3
topics --list
topics --describe --topic orders
topics --describe
topics --describe --under-replicated-partitions
topics --describe --topic none
topics --alter --topic orders --partitions 3
topics --alter --topic orders --partitions 3
topics --alter --topic orders --partitions 1
topics --delete --topic under_score
topics --delete --topic none
console-producer --topic orders --property parse.key=true --property key.separator=:
console-consumer --topic orders --from-beginning --max-messages 3 --group billing --property print.key=true --property print.offset=true
console-consumer --topic orders --partition 2 --offset 1 --max-messages 1 --property print.partition=true
consumer-groups --list
consumer-groups --list --state
consumer-groups --reset-offsets --group billing --topic orders --to-latest --execute
${GROUP} billing
${GROUP} billing --state
${GROUP} billing --members
${GROUP} nobody
${GROUP} live
${GROUP} live --state
${GROUP} live --members
${GROUP} live --members --verbose
consumer-groups --reset-offsets --group billing --topic orders --to-earliest --dry-run
consumer-groups --reset-offsets --group billing --topic orders --shift-by -1 --execute
consumer-groups --delete --group live
consumer-groups --delete --group billing
consumer-groups --delete --group billing
${CONFIGS} --alter --add-config max.message.bytes=2000
${CONFIGS} --describe
${CONFIGS} --alter --delete-config max.message.bytes
configs --describe --topic orders
get-offsets --topic orders
get-offsets --topic-partitions orders:0-2 --time earliest
get-offsets --exclude-internal-topics
reassign-partitions --execute --reassignment-json-file move.json
reassign-partitions --list
leader-election --election-type preferred --topic orders --partition 0
leader-election --election-type preferred --all-topic-partitions
`
  .trim()
  .split("\n");

test.skipIf(missing !== null)(
  `matches the output of Kafka's tools (${missing ?? "Java is available"})`,
  async () => {
    const partitions = [{ topic: "orders", partition: 0, replicas: [3, 2] }];
    writeFileSync(join(folder, "move.json"), JSON.stringify({ version: 1, partitions }));
    for (const command of STEPS) {
      const input = command.startsWith("console-producer") ? ["k:a", "k:b", "k:c"] : [];
      if (command === `${GROUP} live`) await readInGroup("live");
      const { original, ours } = await both(command, input);
      expect.soft(asIn39(command, ours), command).toEqual(original);
    }
  },
);

test.skipIf(missing !== null)(
  "the verifiable producer and consumer match line by line",
  async () => {
    const [theirs, own] = clusters as [TestCluster, TestCluster];
    for (const words of [
      ["verifiable-producer", "--topic", "counted", "--max-messages", "5", "--repeating-keys", "2"],
      ["verifiable-consumer", "--topic", "counted", "--max-messages", "5", "--group-id", "counts"],
    ]) {
      const [name = "", ...more] = words;
      const original = await originals.runAlone(name, [...serverOf(theirs), ...more]);
      const ours = await runTool(name, [...serverOf(own), ...more], folder);
      expect(events(ours.out), name).toEqual(events(original));
    }
  },
);

test.skipIf(missing !== null)("the Java consumer reads what our producer compressed", async () => {
  const [, own] = clusters as [TestCluster, TestCluster];
  const lines = Array.from({ length: 50 }, (_, i) => `the same words, ${i}`);
  const to = [...serverOf(own), "--topic", "packed"];
  for (const codec of ["gzip", "snappy", "lz4"]) {
    const words = [...to, "--compression-codec", codec];
    expect(await runTool("console-producer", words, folder, lines)).toMatchObject({ code: 0 });
  }
  const from = [...to, "--from-beginning", "--max-messages", "150"];
  const read = await originals.run("console-consumer", from);
  expect(read.out.trimEnd().split("\n")).toEqual([...lines, ...lines, ...lines]);
});

/** Ignores timestamps and the order in which partitions respond. */
function events(text: string): string[] {
  const lines = text.trim().split("\n");
  const objects = lines.map((line) => JSON.parse(line) as { readonly [key: string]: unknown });
  return objects
    .map((event) => {
      const { timestamp, avg_throughput, ...rest } = event;
      return JSON.stringify(Object.entries({ ...rest, timed: timestamp !== undefined }).sort());
    })
    .sort();
}

/** Keeps a group member running in each cluster until the tests end. */
async function readInGroup(group: string): Promise<void> {
  for (const cluster of clusters) {
    const words = [...serverOf(cluster), "--topic", "orders", "--group", group, "--from-beginning"];
    await new Promise<void>((reads) => {
      void runTool("console-consumer", words, folder, [], {
        out: () => reads(),
        signal: members.signal,
      });
    });
  }
}
