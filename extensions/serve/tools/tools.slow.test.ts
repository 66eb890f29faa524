/** Tests the Kafka-compatible tools against a served cluster. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Kafka, logLevel } from "kafkajs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startCluster } from "../../../entries/testing.ts";
import { KafkaClient } from "../client/client.ts";
import type { TestCluster } from "../server/test-cluster.ts";
import { runTool, type ToolOutput } from "./testing/run-tool.ts";

let cluster: TestCluster;
const folder = mkdtempSync(join(tmpdir(), "tools-"));

beforeAll(async () => {
  cluster = await startCluster({ set: { "zookeeper.session.timeout.ms": "1500" } });
});

afterAll(async () => {
  await cluster.stop();
  rmSync(folder, { recursive: true });
});

/** Runs a command such as `topics --list`, with lines for its standard input. */
function kafka(command: string, input: readonly string[] = []): Promise<ToolOutput> {
  const [name = "", ...words] = command.split(" ");
  return runTool(name, ["--bootstrap-server", cluster.bootstrapServers, ...words], folder, input);
}

test("kafka-topics creates, describes, alters, lists and deletes topics", async () => {
  const create = "topics --create --topic orders --partitions 2 --replication-factor 3";
  expect(await kafka(`${create} --config retention.ms=1000000`)).toEqual({
    code: 0,
    out: "Created topic orders.\n",
    err: "",
  });
  const again = await kafka(create);
  expect([again.code, again.out]).toEqual([
    1,
    expect.stringMatching(/^Error while executing topic command : .*orders/),
  ]);
  expect((await kafka(`${create} --if-not-exists`)).code).toBe(0);
  const { out } = await kafka("topics --describe --topic orders");
  expect(out).toMatch(
    /^Topic: orders\tTopicId: \S{22}\tPartitionCount: 2\tReplicationFactor: 3\tConfigs: retention.ms=1000000\n/,
  );
  expect(out).toMatch(
    /\n\tTopic: orders\tPartition: 1\tLeader: \d\tReplicas: \d,\d,\d\tIsr: \d,\d,\d\tElr: N\/A\tLastKnownElr: N\/A\n$/,
  );
  expect((await kafka("topics --describe --under-replicated-partitions")).out).toBe("");
  expect((await kafka("topics --alter --topic orders --partitions 3")).code).toBe(0);
  expect((await kafka("topics --describe --topic orders")).out).toContain("PartitionCount: 3");
  await kafka("topics --create --topic gone --partitions 1");
  expect((await kafka("topics --list --exclude-internal")).out).toBe("gone\norders\n");
  expect((await kafka("topics --delete --topic gone")).code).toBe(0);
  const missing = await kafka("topics --describe --topic gone");
  expect([missing.code, missing.out]).toEqual([
    1,
    "Error while executing topic command : Topic 'Optional[gone]' does not exist as expected\n",
  ]);
});

test("the console producer and consumer pass keys, values, headers and nulls", async () => {
  await kafka("topics --create --topic lines --partitions 1");
  const keys = "--property parse.key=true --property key.separator=:";
  const lines = ["k:väl", "k:NULL"];
  const sent = await kafka(
    `console-producer --topic lines ${keys} --property null.marker=NULL`,
    lines,
  );
  expect(sent).toEqual({ code: 0, out: "", err: "" });
  const shown =
    "--property print.key=true --property print.offset=true --property print.headers=true";
  const read = await kafka(
    `console-consumer --topic lines --from-beginning --max-messages 2 ${shown}`,
  );
  expect(read).toEqual({
    code: 0,
    out: "Offset:0\tNO_HEADERS\tk\tväl\nOffset:1\tNO_HEADERS\tk\tnull\n",
    err: "Processed a total of 2 messages\n",
  });
  const wrong = await kafka(`console-producer --topic lines ${keys}`, ["no key"]);
  expect([wrong.code, wrong.err]).toEqual([1, expect.stringContaining("line number 1: 'no key'")]);
  const one = await kafka(
    "console-consumer --topic lines --partition 0 --offset 1 --max-messages 1",
  );
  expect(one.out).toBe("null\n");
});

test("consumes in a group, then describes, resets and deletes it", async () => {
  await kafka("topics --create --topic queue --partitions 1");
  await kafka("console-producer --topic queue", ["a", "b", "c"]);
  const read = "console-consumer --topic queue --group billing --from-beginning";
  expect((await kafka(`${read} --max-messages 2`)).out).toBe("a\nb\n");
  expect((await kafka("consumer-groups --list")).out).toBe("billing\n");
  const described = await kafka("consumer-groups --describe --group billing");
  expect(described.err).toBe("\nConsumer group 'billing' has no active members.\n");
  const rows = described.out.split("\n").map((line) => line.trim().split(/\s+/));
  expect(rows).toEqual([
    [""],
    "GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST CLIENT-ID".split(" "),
    "billing queue 0 2 3 1 - - -".split(" "),
    [""],
  ]);
  const reset = "consumer-groups --reset-offsets --group billing --topic queue --to-earliest";
  expect((await kafka(`${reset} --dry-run`)).out).toMatch(/billing +queue +0 +0 +\n$/);
  expect((await kafka(`${reset} --execute`)).code).toBe(0);
  expect((await kafka(`${read} --max-messages 1`)).out).toBe("a\n");
  expect((await kafka("consumer-groups --delete --group billing")).out).toBe(
    "Deletion of requested consumer groups ('billing') was successful.\n",
  );
  expect((await kafka("consumer-groups --describe --group billing")).out).toBe(
    "\nError: Consumer group 'billing' does not exist.\n",
  );
});

test("configs, offsets, elections and reassignments", async () => {
  await kafka("topics --create --topic moves --replica-assignment 1:2");
  expect(
    (await kafka("configs --alter --topic moves --add-config cleanup.policy=compact")).out,
  ).toBe("Completed updating config for topic moves.\n");
  expect((await kafka("configs --describe --topic moves")).out).toMatch(
    /^Dynamic configs for topic moves are:\n {2}cleanup.policy=compact sensitive=false synonyms=\{DYNAMIC_TOPIC_CONFIG:cleanup.policy=compact, DEFAULT_CONFIG:log.cleanup.policy=delete\}\n$/,
  );
  // A compacted topic rejects records without a key.
  expect((await kafka("console-producer --topic moves", ["a"])).err).toContain("moves");
  await kafka(
    "console-producer --topic moves --property parse.key=true --property key.separator=:",
    ["k:a"],
  );
  expect((await kafka("get-offsets --topic moves")).out).toBe("moves:0:1\n");
  expect((await kafka("get-offsets --topic-partitions moves:0 --time earliest")).out).toBe(
    "moves:0:0\n",
  );
  const target = { topic: "moves", partition: 0, replicas: [3, 2] };
  writeFileSync(join(folder, "move.json"), JSON.stringify({ version: 1, partitions: [target] }));
  const file = "--reassignment-json-file move.json";
  expect((await kafka(`reassign-partitions --execute ${file}`)).out).toMatch(
    /"replicas":\[1,2\].*\n\n.*rollback\nSuccessfully started partition reassignment for moves-0\n$/,
  );
  await expect
    .poll(async () => (await kafka(`reassign-partitions --verify ${file}`)).out, {
      timeout: 60_000,
    })
    .toBe(
      "Status of partition reassignment:\nReassignment of partition moves-0 is completed.\n\n" +
        "Clearing broker-level throttles on brokers 1,2,3\n" +
        "Clearing topic-level throttles on topic moves\n",
    );
  expect((await kafka("reassign-partitions --list")).out).toBe(
    "No partition reassignments found.\n",
  );
  const election = "leader-election --election-type preferred --topic moves --partition 0";
  expect((await kafka(election)).out).toMatch(/partitions moves-0\n$/);
});

test("the verifiable producer and consumer report the same count", async () => {
  const events = (text: string): Record<string, unknown>[] =>
    text
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
  const sent = events((await kafka("verifiable-producer --topic counted --max-messages 20")).out);
  expect(sent.at(-1)).toMatchObject({ name: "tool_data", sent: 20, acked: 20 });
  expect(sent.filter(({ name }) => name === "producer_send_success")).toHaveLength(20);
  const read = events(
    (await kafka("verifiable-consumer --topic counted --group-id c --max-messages 20")).out,
  );
  const consumed = read.filter(({ name }) => name === "records_consumed");
  expect(consumed.reduce((sum, { count }) => sum + (count as number), 0)).toBe(20);
  expect(read.map(({ name }) => name)).toContain("offsets_committed");
  expect(read.at(-1)).toMatchObject({ name: "shutdown_complete" });
});

test("describes the controller quorum only in KRaft mode", async () => {
  expect((await kafka("metadata-quorum describe --status")).err).toMatch(/does not support/);
  const other = await startCluster({ mode: "kraft", set: { controllers: "3" } });
  const ask = (words: string) => {
    const server = ["--bootstrap-server", other.bootstrapServers];
    return runTool("metadata-quorum", [...server, "describe", words], folder);
  };
  const leader = Number(other.controller?.slice(3)) + 3000;
  const status = await ask("--status");
  expect([status.code, status.err]).toEqual([0, ""]);
  expect(status.out).toMatch(
    new RegExp(`^ClusterId: {14}kafka-trial-1\nLeaderId: {15}${leader}\n`),
  );
  expect(status.out).toContain('{"id": 3001, "directoryId": null, "endpoints": ["CONTROLLER://');
  const { out } = await ask("--replication");
  const rows = out.split("\n").map((line) => line.split("\t").map((cell) => cell.trim()));
  expect(rows[1]).toEqual(expect.arrayContaining([`${leader}`, "Leader"]));
  expect(rows.filter((cells) => cells.includes("Follower"))).toHaveLength(2);
  expect(rows.filter((cells) => cells.includes("Observer"))).toHaveLength(3);

  const topics = (words: string) =>
    runTool("topics", ["--bootstrap-server", other.bootstrapServers, ...words.split(" ")], folder);
  expect((await topics("--create --topic t --partitions 3")).code).toBe(0);
  // Brokers learn of the topic half a second later.
  const described = async () => (await topics("--describe --topic t")).out;
  await expect.poll(described, { timeout: 10_000 }).toMatch(/\tElr: \tLastKnownElr: \n$/);
  const client = new KafkaClient({ bootstrapServers: other.bootstrapServers });
  const page = (cursor: { topicName: string; partitionIndex: number } | null) =>
    client.any("DescribeTopicPartitions", { responsePartitionLimit: 2, cursor });
  const first = await page(null);
  expect(first.topics[0]?.partitions).toHaveLength(2);
  expect(first.nextCursor).toEqual({ topicName: "t", partitionIndex: 2 });
  const last = await page(first.nextCursor);
  expect([last.topics[0]?.partitions.length, last.nextCursor]).toEqual([1, null]);
  await client.close();
  await other.stop();
});

test("invalid arguments give a short error and exit code 1", async () => {
  const answers = await Promise.all([
    kafka("topics --list --describe"),
    kafka("topics --lst"),
    kafka("topics --create"),
    kafka("get-offsets --time soon"),
    kafka("reassign-partitions --execute --reassignment-json-file none.json"),
  ]);
  expect(answers.map(({ code }) => code)).toEqual([1, 1, 1, 1, 1]);
  expect(answers.map(({ err }) => err.split("\n")[0])).toEqual([
    expect.stringContaining("exactly one action"),
    expect.stringContaining("--lst"),
    'Missing required argument "[topic]"',
    expect.stringContaining('"soon"'),
    "cannot read none.json: ENOENT",
  ]);
});

test("validates subscription patterns without a cluster", async () => {
  const said = async (regex: string) =>
    (await words("consumer-groups", "--validate-regex", regex)).out;
  expect(await said("^orders-.*")).toBe("The regular expression `^orders-.*` is valid.\n");
  expect(await said("orders-(")).toContain("is invalid: ");
  expect(await said("(?=orders)")).toContain("is invalid: ");
});

/** Runs a command whose arguments may contain spaces. */
function words(...all: readonly string[]): Promise<ToolOutput> {
  const [name = "", ...rest] = all;
  return runTool(name, ["--bootstrap-server", cluster.bootstrapServers, ...rest], folder, []);
}

test("separators and other values keep their whitespace", async () => {
  await kafka("topics --create --topic blanks --partitions 1");
  const properties = ["--property", "parse.key=true", "--property", "key.separator= "];
  const servers = ["--bootstrap-server", cluster.bootstrapServers];
  const sent = await runTool(
    "console-producer",
    [...servers, "--topic", "blanks", ...properties],
    folder,
    ["k1 hello world"],
  );
  expect(sent.code).toBe(0);
  const consume = ["console-consumer", "--topic", "blanks", "--from-beginning"];
  const shown = ["--formatter-property", "print.key=true", "--property", "key.separator= | "];
  const read = await words(...consume, "--max-messages", "1", ...shown);
  expect(read.out).toBe("k1 | hello world\n");
  const key = ["--key-deserializer", "org.apache.kafka.common.serialization.ShortDeserializer"];
  const number = await words(...consume, "--max-messages", "1", ...shown, ...key);
  expect(number.out).toBe(`${"k".charCodeAt(0) * 256 + "1".charCodeAt(0)} | hello world\n`);
  const wrong = await words(...consume, "--value-deserializer", "com.shop.OrderDeserializer");
  expect([wrong.code, wrong.err]).toEqual([
    1,
    "com.shop.OrderDeserializer: only Kafka's built-in deserializers are supported\n",
  ]);
});

function kafkajs(): Kafka {
  return new Kafka({ brokers: cluster.bootstrapServers.split(","), logLevel: logLevel.NOTHING });
}

test("applies client properties from every source", async () => {
  await kafka("topics --create --topic ledger --partitions 1");
  const producer = kafkajs().producer({ transactionalId: "ledger" });
  await producer.connect();
  const transaction = await producer.transaction();
  await transaction.send({ topic: "ledger", messages: [{ value: "aborted" }] });
  await transaction.abort();
  await producer.disconnect();
  await kafka("console-producer --topic ledger", ["kept"]);
  writeFileSync(join(folder, "client.properties"), "isolation.level=read_committed\n");
  const first = (flags: string) =>
    kafka(`console-consumer --topic ledger --from-beginning --max-messages 1 ${flags}`);
  for (const place of [
    "--consumer-property isolation.level=read_committed",
    "--command-property isolation.level=read_committed",
    "--consumer.config client.properties",
    "--command-config client.properties",
  ]) {
    expect((await first(place)).out).toBe("kept\n");
    expect((await first(`${place} --isolation-level read_uncommitted`)).out).toBe("aborted\n");
  }
  expect((await first("--consumer-property isolation.level=read_comitted")).err).toContain(
    'isolation.level: expected read_committed or read_uncommitted, found "read_comitted"',
  );
});

test("--max-messages commits only what was printed, in every partition", async () => {
  await kafka("topics --create --topic parts --replica-assignment 1,1,1");
  const producer = kafkajs().producer();
  await producer.connect();
  const messages = [0, 1, 2].map((partition) => ({ partition, value: `${partition}` }));
  await producer.send({ topic: "parts", messages });
  await producer.disconnect();
  const consume =
    "console-consumer --topic parts --group parts --from-beginning --timeout-ms 20000";
  const first = await kafka(`${consume} --max-messages 1`);
  const rest = await kafka(`${consume} --max-messages 2`);
  expect((first.out + rest.out).trim().split("\n").sort()).toEqual(["0", "1", "2"]);
});

test("reads property files with Java escapes and accepts tuning flags", async () => {
  const files = {
    reader: "key.separator=\\ ",
    formatter: "print.key=true\nkey.separator=\\t\\u003e",
    topic: "retention.ms=7000000",
    admin: "client.id=script",
    plan: JSON.stringify({
      version: 1,
      partitions: [{ topic: "filed", partition: 0, replicas: [1] }],
    }),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  await kafka("topics --create --topic filed --replica-assignment 1:2");
  await kafka("configs --alter --topic filed --add-config-file topic");
  const reader =
    "--line-reader kafka.tools.LineMessageReader --reader-config reader --reader-property parse.key=true";
  const tuning =
    "--max-memory-bytes 9999 --max-partition-memory-bytes 999 --metadata-expiry-ms 999 --socket-buffer-size 999";
  expect((await kafka(`console-producer --topic filed ${reader} ${tuning}`, ["k a b"])).code).toBe(
    0,
  );
  for (const [command, said] of [
    [
      "console-consumer --topic filed --from-beginning --max-messages 1 --formatter-config formatter",
      /^k\t>a b\n/,
    ],
    [
      "topics --describe --topics-with-overrides --partition-size-limit-per-response 9",
      /filed.*retention.ms=7000000/,
    ],
    [
      "leader-election --admin.config admin --election-type preferred --topic filed --partition 0",
      /^Valid replica/,
    ],
    [
      "reassign-partitions --execute --reassignment-json-file plan --timeout 9999 --disallow-replication-factor-change",
      /replication factor/,
    ],
    ["topics --version", /^3\.9\.2 /],
  ] as const) {
    const { out, err } = await kafka(command);
    expect(out + err).toMatch(said);
  }
});

test("shows broker-level configs when describing topics", async () => {
  const own = await startCluster({ set: { "log.retention.ms": "86400000" } });
  try {
    const topics = (...rest: readonly string[]) =>
      runTool("topics", ["--bootstrap-server", own.bootstrapServers, ...rest], folder, []);
    await topics("--create", "--topic", "plain", "--partitions", "1");
    const { out } = await topics("--describe", "--topic", "plain");
    expect(out.split("\n")[0]).toMatch(/Configs: retention\.ms=86400000$/);
  } finally {
    await own.stop();
  }
});

test("fails a request on an undecodable response, and retries with an old broker", async () => {
  const answers: Buffer[] = [];
  const server = createServer((socket) => {
    socket.on("data", (bytes) => {
      const request = Buffer.from(bytes as Uint8Array);
      const id = request.subarray(8, 12);
      // Both responses use version 0: first "unsupported", then a list with one API.
      const isOld = request.readInt16BE(6) > 0;
      const body = isOld
        ? Buffer.from([0, 35, 0, 0, 0, 0])
        : Buffer.from([0, 0, 0, 0, 0, 1, 0, 18, 0, 0, 0, 0]);
      const frame = Buffer.concat([id, body]);
      const length = Buffer.alloc(4);
      length.writeInt32BE(frame.length);
      answers.push(frame);
      socket.write(Buffer.concat([length, frame]));
    });
  });
  await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
  const { port } = server.address() as AddressInfo;
  try {
    const said = await runTool(
      "topics",
      ["--bootstrap-server", `127.0.0.1:${port}`, "--list"],
      folder,
      [],
    );
    expect([said.code, said.out + said.err]).toEqual([
      1,
      expect.stringContaining("does not support"),
    ]);
    expect(answers.length).toBe(2);
  } finally {
    server.close();
  }
});
