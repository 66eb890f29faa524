/** `kafka-verifiable-producer`: produces numbered records and prints a JSON event for each result. */
import { setTimeout as wait } from "node:timers/promises";
import { Producer } from "../client/producer.ts";
import { toBytes } from "../client/text.ts";
import {
  type Connecting,
  clientOf,
  connecting,
  integer,
  readProperties,
  type Terminal,
  ToolError,
  tool,
} from "./tool.ts";

interface Options extends Connecting {
  readonly topic?: string;
  readonly maxMessages: number;
  readonly throughput: number;
  readonly acks: number;
  readonly "producer.config"?: string;
  readonly messageCreateTime: number;
  readonly valuePrefix?: number;
  readonly repeatingKeys?: number;
}

/** Maximum number of records in flight. */
const MOST_UNSENT = 5_000;

export const verifiableProducer = tool<Options>(
  "verifiable-producer",
  "produce numbered records and print a JSON event for each result",
  (command) =>
    connecting(command)
      .option("--topic <name>", "the topic to produce to")
      .option(
        "--max-messages <number>",
        "stop after this many records; -1 for no limit",
        integer,
        -1,
      )
      .option("--throughput <number>", "records per second; -1 for no limit", integer, -1)
      .option("--acks <number>", "-1, 1 or 0", integer, -1)
      .option("--producer.config <file>", "a file of client properties")
      .option("--message-create-time <ms>", "timestamp of the first record", integer, -1)
      .option("--value-prefix <number>", "prefix each value with this number and a dot", integer)
      .option("--repeating-keys <number>", "cycle through keys from 0 up to this number", integer),
  async (options, terminal) => {
    const { topic, acks, throughput, maxMessages, valuePrefix, repeatingKeys } = options;
    if (topic === undefined) throw new ToolError("argument --topic is required");
    if (acks !== -1 && acks !== 0 && acks !== 1) {
      throw new ToolError(`--acks: expected -1, 0 or 1, found ${acks}`);
    }
    const properties = readProperties(options["producer.config"], terminal);
    const client = clientOf(options, terminal, properties);
    const producer = new Producer(client, { acks });
    const say = events(terminal);
    let stopped = false;
    const release = terminal.onInterrupt(() => {
      stopped = true;
    });
    const from = Date.now();
    let sent = 0;
    let acked = 0;
    let unsent = 0;
    say("startup_complete", {});
    try {
      for (; !stopped && (maxMessages < 0 || sent < maxMessages); sent++) {
        const key = repeatingKeys === undefined ? null : `${sent % repeatingKeys}`;
        const value = valuePrefix === undefined ? `${sent}` : `${valuePrefix}.${sent}`;
        const created = options.messageCreateTime;
        const timestamp = created < 0 ? Date.now() : created + Date.now() - from;
        unsent++;
        producer
          .send({ topic, key, value: toBytes(value), timestamp })
          .then(
            ({ partition, offset }) => {
              acked++;
              say("producer_send_success", { key, value, topic, partition, offset });
            },
            (error: Error) => {
              const exception = `class ${error.name}`;
              say("producer_send_error", { key, value, topic, exception, message: error.message });
            },
          )
          .finally(() => unsent--);
        const ahead = throughput < 0 ? 0 : (sent + 1) / throughput - (Date.now() - from) / 1000;
        if (throughput >= 0 && ahead > 0) await wait(ahead * 1000);
        while (unsent >= MOST_UNSENT) await wait(1);
      }
      await producer.flush();
    } finally {
      release();
      await client.close();
    }
    say("shutdown_complete", {});
    const average = (1000 * acked) / Math.max(1, Date.now() - from);
    say("tool_data", { sent, acked, target_throughput: throughput, avg_throughput: average });
    return 0;
  },
);

/** Prints one JSON object per line, with the timestamp first. */
export function events({ out }: Terminal): (name: string, fields: object) => void {
  return (name, fields) => {
    out(`${JSON.stringify({ timestamp: Date.now(), name, ...fields })}\n`);
  };
}
