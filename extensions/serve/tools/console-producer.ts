/** `kafka-console-producer`: sends each line of standard input as a record. */

import { COMPRESSIONS, type Compression } from "../../../src/protocol/record-batch.ts";
import type { Bytes } from "../../../src/protocol/records.ts";
import { Producer } from "../client/producer.ts";
import { toBytes } from "../client/text.ts";
import {
  type Connecting,
  clientOf,
  connecting,
  integer,
  pairs,
  propertiesOf,
  readProperties,
  several,
  ToolError,
  tool,
} from "./tool.ts";

interface Options extends Connecting {
  readonly topic?: string;
  readonly sync?: true;
  readonly compressionCodec?: string | true;
  readonly requestRequiredAcks: string;
  readonly requestTimeoutMs?: number;
  readonly timeout?: number;
  readonly property: readonly string[];
  readonly readerProperty: readonly string[];
  readonly readerConfig?: string;
  readonly lineReader?: string;
  readonly producerProperty: readonly string[];
  readonly "producer.config"?: string;
}

const ACKS: { readonly [text: string]: -1 | 0 | 1 } = { all: -1, "-1": -1, "0": 0, "1": 1 };
/** Maximum number of records in flight. */
const MOST_UNSENT = 10_000;

export const consoleProducer = tool<Options>(
  "console-producer",
  "send each line of standard input as a record",
  (command) =>
    connecting(command)
      .option("--topic <name>", "the topic to produce to")
      .option("--sync", "wait for each record's acknowledgment before sending the next")
      .option("--request-required-acks <acks>", "all, 1 or 0", "all")
      .option("--request-timeout-ms <number>", "how long to wait for an acknowledgment", integer)
      .option(
        "--compression-codec [codec]",
        "gzip (if no codec is given), snappy, lz4, zstd or none",
      )
      .option("--batch-size <number>", "ignored; pending lines are batched automatically", integer)
      .option("--timeout <number>", "ignored, like --batch-size", integer)
      .option("--max-block-ms <number>", "ignored", integer)
      .option(
        "--message-send-max-retries <number>",
        "ignored; retries are limited by time",
        integer,
      )
      .option("--retry-backoff-ms <number>", "ignored", integer)
      .addOption(
        several(
          "--property <key=value>",
          "parse.key, key.separator, parse.headers, null.marker, ...",
        ),
      )
      .addOption(several("--reader-property <key=value>", "alias for --property"))
      .option("--reader-config <file>", "a file of reader properties")
      .option("--line-reader <class>", "only the default reader is supported")
      .option("--max-memory-bytes <number>", "ignored", integer)
      .option("--max-partition-memory-bytes <number>", "ignored", integer)
      .option("--metadata-expiry-ms <number>", "ignored", integer)
      .option("--socket-buffer-size <number>", "ignored", integer)
      .addOption(several("--producer-property <key=value>", "a client property; may be repeated"))
      .option("--producer.config <file>", "a file of client properties"),
  async (options, terminal) => {
    if (options.topic === undefined) throw new ToolError('Missing required argument "[topic]"');
    const { topic } = options;
    const { lineReader: className, producerProperty, "producer.config": file } = options;
    if (className !== undefined && !className.endsWith("LineMessageReader")) {
      throw new ToolError(`--line-reader: only the default reader is supported, not ${className}`);
    }
    const ofReader = pairs([...options.property, ...options.readerProperty]);
    const read = lineReader(
      new Map([...readProperties(options.readerConfig, terminal), ...ofReader]),
    );
    const properties = propertiesOf(options, terminal, file, producerProperty);
    const acks = ACKS[properties.get("acks") ?? options.requestRequiredAcks];
    if (acks === undefined) throw new ToolError("--request-required-acks: expected all, 1 or 0");
    const { compressionCodec } = options;
    const codec = compressionCodec === true ? "gzip" : compressionCodec;
    const compression = readCompression(codec ?? properties.get("compression.type") ?? "none");
    const client = clientOf(options, terminal, properties);
    const requestTimeoutMs = options.requestTimeoutMs ?? 30_000;
    const producer = new Producer(client, { acks, requestTimeoutMs, compression });
    let failures = 0;
    let unsent = 0;
    try {
      const prompt = () => terminal.prompts && terminal.out(">");
      prompt();
      let number = 0;
      for await (const line of terminal.lines()) {
        number++;
        const sending = producer.send({ topic, ...read(line, number) }).catch((error: Error) => {
          failures++;
          terminal.err(`Error when sending message to topic ${topic}: ${error.message}\n`);
        });
        unsent++;
        const sent = sending.then(() => unsent--);
        if (options.sync || unsent >= MOST_UNSENT) await sent;
        prompt();
      }
      await producer.flush();
    } finally {
      await client.close();
    }
    return failures === 0 ? 0 : 1;
  },
);

function readCompression(text: string): Compression {
  const found = COMPRESSIONS.find((name) => name === text.toLowerCase());
  if (found !== undefined) return found;
  throw new ToolError(`--compression-codec: expected ${COMPRESSIONS.join(", ")}, found "${text}"`);
}

interface Line {
  readonly key: Bytes | null;
  readonly value: Bytes | null;
  readonly headers: readonly (readonly [string, Bytes])[];
}

/**
 * Parses lines of the form `headers TAB key TAB value`. Headers and key are present only if
 * enabled.
 */
function lineReader(properties: ReadonlyMap<string, string>): (line: string, at: number) => Line {
  const has = (name: string) => properties.get(name)?.toLowerCase() === "true";
  const separator = (name: string, without: string) => properties.get(name) ?? without;
  const keySeparator = separator("key.separator", "\t");
  const headersDelimiter = separator("headers.delimiter", "\t");
  const headersSeparator = separator("headers.separator", ",");
  const headerSeparator = separator("headers.key.separator", ":");
  const nothing = properties.get("null.marker");
  const bytes = (text: string) => (text === nothing ? null : toBytes(text));

  const split = (line: string, by: string, what: string, at: number): [string | null, string] => {
    const end = line.indexOf(by);
    if (end >= 0) return [line.slice(0, end), line.slice(end + by.length)];
    if (has("ignore.error")) return [null, line];
    throw new ToolError(`No ${what} separator found on line number ${at}: '${line}'`);
  };
  return (line, at) => {
    let rest = line;
    let headers: [string, Bytes][] = [];
    if (has("parse.headers")) {
      const [written, after] = split(rest, headersDelimiter, "headers", at);
      rest = after;
      headers = (written ?? "")
        .split(headersSeparator)
        .filter((one) => one !== "")
        .map((one) => {
          const [name, value] = split(one, headerSeparator, "header key", at);
          return [name ?? value, toBytes(name === null ? "" : value)];
        });
    }
    if (!has("parse.key")) return { key: null, value: bytes(rest), headers };
    const [key, value] = split(rest, keySeparator, "key", at);
    return { key: key === null ? null : bytes(key), value: bytes(value), headers };
  };
}
