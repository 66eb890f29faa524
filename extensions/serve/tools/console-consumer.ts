/** `kafka-console-consumer`: writes records to standard output. */
import type { Bytes } from "../../../src/protocol/records.ts";
import { GroupConsumer } from "../client/consumer.ts";
import { PartitionReader, type ReadRecord, type Reset } from "../client/reader.ts";
import { fromBytes } from "../client/text.ts";
import { describeTopics } from "../client/topics.ts";
import { deserializer } from "./deserializers.ts";
import {
  type Connecting,
  clientOf,
  connecting,
  integer,
  matching,
  pairs,
  propertiesOf,
  readProperties,
  several,
  type Terminal,
  ToolError,
  tool,
} from "./tool.ts";

interface Options extends Connecting {
  readonly topic?: string;
  readonly include?: string;
  readonly whitelist?: string;
  readonly partition?: number;
  readonly offset: string;
  readonly fromBeginning?: true;
  readonly maxMessages: number;
  readonly timeoutMs: number;
  readonly group?: string;
  readonly isolationLevel?: string;
  readonly property: readonly string[];
  readonly formatterProperty: readonly string[];
  readonly formatterConfig?: string;
  readonly keyDeserializer?: string;
  readonly valueDeserializer?: string;
  readonly consumerProperty: readonly string[];
  readonly "consumer.config"?: string;
  readonly formatter?: string;
}

const POLL_MS = 200;

export const consoleConsumer = tool<Options>(
  "console-consumer",
  "write records to standard output",
  (command) =>
    connecting(command)
      .option("--topic <name>", "the topic to consume")
      .option("--include <pattern>", "regular expression of topics to consume")
      .option("--whitelist <pattern>", "alias for --include")
      .option("--partition <number>", "consume one partition, without a group", integer)
      .option("--offset <offset>", "with --partition: earliest, latest or a number", "latest")
      .option(
        "--from-beginning",
        "start at the earliest offset if the group has no committed offset",
      )
      .option("--max-messages <number>", "exit after this many records", integer, -1)
      .option("--timeout-ms <number>", "exit if no record arrives for this long", integer, -1)
      .option("--group <id>", "consume in this group and commit offsets")
      .option("--isolation-level <level>", "read_committed or read_uncommitted")
      .option("--skip-message-on-error", "ignored")
      .option("--formatter <class>", "only the default formatter is supported")
      .addOption(
        several(
          "--property <key=value>",
          "print.key, print.offset, print.timestamp, key.separator, ...",
        ),
      )
      .addOption(several("--formatter-property <key=value>", "alias for --property"))
      .option("--formatter-config <file>", "a file of formatter properties")
      .option("--key-deserializer <class>", "a built-in deserializer: String, Integer, Long, ...")
      .option("--value-deserializer <class>", "see --key-deserializer")
      .addOption(several("--consumer-property <key=value>", "a client property; may be repeated"))
      .option("--consumer.config <file>", "a file of client properties"),
  async (options, terminal) => {
    const format = formatter(options, terminal);
    const { consumerProperty, "consumer.config": file } = options;
    const properties = propertiesOf(options, terminal, file, consumerProperty);
    const pattern = options.include ?? options.whitelist;
    if ((options.topic === undefined) === (pattern === undefined)) {
      throw new ToolError("Exactly one of --include/--topic is required.");
    }
    const client = clientOf(options, terminal, properties);
    let stopped = false;
    const release = terminal.onInterrupt(() => {
      stopped = true;
    });
    let count = 0;
    let consumer: GroupConsumer | null = null;
    try {
      const isolation = isolationOf(options.isolationLevel ?? properties.get("isolation.level"));
      const reset = resetOf(options, properties);
      const topics =
        pattern === undefined
          ? [options.topic as string]
          : (await describeTopics(client, null)).map(({ name }) => name).filter(matching(pattern));
      const group = options.group ?? properties.get("group.id");
      let source: { poll(waitMs: number): Promise<ReadRecord[]> };
      if (group !== undefined && options.partition === undefined) {
        consumer = new GroupConsumer(client, { groupId: group, topics, reset, isolation });
        source = consumer;
      } else {
        const reader = new PartitionReader(client, { reset, isolation });
        const offset = /^\d+$/.test(options.offset) ? Number(options.offset) : null;
        const all = await client.retrying(async () => {
          await client.metadata(topics, true);
          return describeTopics(client, topics);
        });
        reader.assign(
          all.flatMap(({ name, partitions }) =>
            partitions
              .filter(({ partition }) => partition === (options.partition ?? partition))
              .map(({ partition }) => ({ topic: name, partition, offset })),
          ),
        );
        source = reader;
      }
      let last = Date.now();
      const isDone = () => options.maxMessages >= 0 && count >= options.maxMessages;
      while (!stopped && !isDone()) {
        const records = await source.poll(POLL_MS);
        if (records.length > 0) last = Date.now();
        for (const [i, record] of records.entries()) {
          if (isDone()) {
            // Seek back so that unprinted records are not committed, in any partition.
            for (const left of records.slice(i).reverse()) consumer?.seek(left, left.offset);
            break;
          }
          terminal.out(format(record));
          count++;
        }
        if (options.timeoutMs >= 0 && Date.now() - last >= options.timeoutMs) break;
      }
    } finally {
      release();
      await consumer?.close();
      await client.close();
      terminal.err(`Processed a total of ${count} messages\n`);
    }
    return 0;
  },
);

/** Throws ToolError. */
function isolationOf(word = "read_uncommitted"): "read_committed" | "read_uncommitted" {
  if (word === "read_committed" || word === "read_uncommitted") return word;
  throw new ToolError(
    `isolation.level: expected read_committed or read_uncommitted, found "${word}"`,
  );
}

function resetOf(options: Options, properties: ReadonlyMap<string, string>): Reset {
  if (options.fromBeginning) return "earliest";
  if (options.partition !== undefined) {
    const { offset } = options;
    if (offset === "earliest" || offset === "latest") return offset;
    if (/^\d+$/.test(offset)) return "earliest";
    throw new ToolError(`--offset: expected earliest, latest or a number, found "${offset}"`);
  }
  return properties.get("auto.offset.reset") === "earliest" ? "earliest" : "latest";
}

/** Formats a record according to the properties of Kafka's default formatter. */
function formatter(options: Options, terminal: Terminal): (record: ReadRecord) => string {
  if (options.formatter !== undefined && !options.formatter.endsWith("DefaultMessageFormatter")) {
    throw new ToolError(
      `--formatter: only the default formatter is supported, not ${options.formatter}`,
    );
  }
  const properties = new Map([
    ...readProperties(options.formatterConfig, terminal),
    ...pairs([...options.property, ...options.formatterProperty]),
  ]);
  const has = (name: string, without = false) =>
    (properties.get(name) ?? `${without}`).trim().toLowerCase() === "true";
  const text = (name: string, without: string) => properties.get(name) ?? without;
  const separator = text("key.separator", "\t");
  const end = text("line.separator", "\n");
  const nothing = text("null.literal", "null");
  const reading = (read: (value: Bytes) => string) => (value: Bytes | null) =>
    value === null ? nothing : read(value);
  const bytes = reading(fromBytes);
  const { keyDeserializer, valueDeserializer } = options;
  const readKey = reading(deserializer(keyDeserializer ?? properties.get("key.deserializer")));
  const readValue = reading(
    deserializer(valueDeserializer ?? properties.get("value.deserializer")),
  );
  return ({ timestamp, timestampType, partition, offset, headers, key, value }) => {
    const fields: string[] = [];
    if (has("print.timestamp")) fields.push(`${timestampType}:${timestamp}`);
    if (has("print.partition")) fields.push(`Partition:${partition}`);
    if (has("print.offset")) fields.push(`Offset:${offset}`);
    if (has("print.headers")) {
      const written = headers.map(([name, one]) => `${name}:${bytes(one)}`);
      fields.push(written.join(text("headers.separator", ",")) || "NO_HEADERS");
    }
    if (has("print.key")) fields.push(readKey(key));
    if (has("print.value", true)) fields.push(readValue(value));
    return fields.join(separator) + end;
  };
}
