/** REST v2: consumer instances that run in the proxy and are polled over HTTP. */
import { randomUUID } from "node:crypto";
import { type Context, Hono } from "hono";
import * as z from "zod";
import { KafkaClient } from "../client/client.ts";
import { GroupConsumer } from "../client/consumer.ts";
import { commitOffsets, committedOffsets } from "../client/groups.ts";
import { EARLIEST, LATEST, listOffsets, nameOf } from "../client/partitions.ts";
import { PartitionReader, type ReadRecord, type Reset } from "../client/reader.ts";
import { describeTopics } from "../client/topics.ts";
import { decode, type Format } from "./formats.ts";
import { checked, Problem, partitionShape, read } from "./problem.ts";

const DEFAULT_TIMEOUT_MS = 1_000;
const flag = z
  .union([z.boolean(), z.enum(["true", "false"])])
  .transform((one) => `${one}` === "true");
const CREATE = z.object({
  name: z.string().min(1).optional(),
  /** Alias for `name`, which takes precedence. */
  id: z.string().min(1).optional(),
  format: z
    .string()
    .transform((word) => word.toLowerCase())
    .pipe(z.enum(["binary", "json"]))
    .default("binary"),
  "auto.offset.reset": z.enum(["earliest", "latest"]).default("latest"),
  "auto.commit.enable": flag.default(true),
  /** The default wait for a records request without its own timeout. */
  "consumer.request.timeout.ms": z.coerce.number().int().min(0).default(DEFAULT_TIMEOUT_MS),
});
const SUBSCRIBE = z
  .object({
    topics: z.array(z.string().min(1)).min(1).optional(),
    topic_pattern: z.string().optional(),
  })
  .refine((one) => (one.topics === undefined) !== (one.topic_pattern === undefined), {
    message: "expected either topics or topic_pattern",
  });
const partition = z.object(partitionShape);
const PARTITIONS = z.object({ partitions: z.array(partition).min(1) });
const OFFSETS = z.object({
  offsets: z.array(partition.extend({ offset: z.int().min(0) })).min(1),
});

/** A consumer is closed after being idle this long. */
const IDLE_MS = 300_000;
const MOST_INSTANCES = 100;
const MATCH_AGAIN_MS = 1_000;
const LONGEST_TIMEOUT_MS = 60_000;

interface Instance {
  readonly group: string;
  readonly format: Format;
  readonly reset: Reset;
  readonly autoCommit: boolean;
  readonly timeoutMs: number;
  readonly client: KafkaClient;
  topics: readonly string[];
  /** The subscription pattern, or null if subscribed by topic name. */
  pattern: string | null;
  matchedAt: number;
  consumer: GroupConsumer | PartitionReader | null;
  idle: NodeJS.Timeout | null;
  /** Serializes requests to this consumer. */
  turn: Promise<unknown>;
}

export class ConsumersV2 {
  readonly app = new Hono();
  readonly #bootstrapServers: string;
  readonly #instances = new Map<string, Instance>();

  constructor(bootstrapServers: string) {
    this.#bootstrapServers = bootstrapServers;
    const base = "/consumers/:group/instances/:instance";
    const { app } = this;
    app.post("/consumers/:group", (context) => this.#create(context));
    app.delete(base, async (context) => {
      await this.#remove(this.#keyOf(context));
      return context.body(null, 204);
    });
    app.post(`${base}/subscription`, (context) => this.#subscribe(context));
    app.get(`${base}/subscription`, (context) => {
      return context.json({ topics: this.#instanceOf(context).topics });
    });
    app.delete(`${base}/subscription`, async (context) => {
      await this.#replace(this.#instanceOf(context), [], null);
      return context.body(null, 204);
    });
    app.post(`${base}/assignments`, async (context) => {
      const instance = this.#instanceOf(context);
      const { partitions } = await read(context, PARTITIONS);
      const reader = new PartitionReader(instance.client, instance);
      reader.assign(partitions.map((one) => ({ ...one, offset: null })));
      await this.#replace(instance, [], reader);
      return context.body(null, 204);
    });
    app.get(`${base}/assignments`, (context) => {
      const { consumer } = this.#instanceOf(context);
      const positions = consumer?.positions ?? [];
      return context.json({
        partitions: positions.map(({ topic, partition: number }) => ({ topic, partition: number })),
      });
    });
    app.get(`${base}/records`, (context) => this.#records(context));
    app.post(`${base}/offsets`, (context) => this.#commit(context));
    app.get(`${base}/offsets`, (context) => this.#committed(context));
    app.post(`${base}/positions`, async (context) => {
      const instance = this.#instanceOf(context);
      const { offsets } = await read(context, OFFSETS);
      seek(instance, offsets);
      return context.body(null, 204);
    });
    for (const [word, timestamp] of [
      ["beginning", EARLIEST],
      ["end", LATEST],
    ] as const) {
      app.post(`${base}/positions/${word}`, async (context) => {
        const instance = this.#instanceOf(context);
        const { partitions } = await read(context, PARTITIONS);
        const requested = partitions.map((one) => ({ ...one, timestamp }));
        const found = await listOffsets(instance.client, requested);
        seek(
          instance,
          partitions.map((one) => ({ ...one, offset: found.get(nameOf(one)) ?? 0 })),
        );
        return context.body(null, 204);
      });
    }
  }

  async close(): Promise<void> {
    await Promise.all([...this.#instances.keys()].map((key) => this.#remove(key)));
  }

  async #create(context: Context): Promise<Response> {
    const text = await context.req.text();
    const options = checked(text === "" ? "{}" : text, CREATE);
    const { id = `rest-consumer-${randomUUID()}`, name = id, format } = options;
    const group = context.req.param("group") ?? "";
    const key = `${group}/${name}`;
    if (this.#instances.has(key)) {
      throw new Problem(409, 40_902, "Consumer instance with the specified name already exists.");
    }
    if (this.#instances.size >= MOST_INSTANCES) {
      throw new Problem(503, 50_003, `the limit of ${MOST_INSTANCES} consumers has been reached`);
    }
    const client = new KafkaClient({ bootstrapServers: this.#bootstrapServers, clientId: name });
    const instance: Instance = {
      group,
      format,
      client,
      reset: options["auto.offset.reset"],
      autoCommit: options["auto.commit.enable"],
      timeoutMs: options["consumer.request.timeout.ms"],
      topics: [],
      pattern: null,
      matchedAt: 0,
      consumer: null,
      idle: null,
      turn: Promise.resolve(),
    };
    this.#instances.set(key, instance);
    this.#keepAwake(key, instance);
    const path = `/consumers/${encodeURIComponent(group)}/instances/${encodeURIComponent(name)}`;
    const base = new URL(context.req.url);
    return context.json({ instance_id: name, base_uri: `${base.origin}${path}` });
  }

  #keyOf(context: Context): string {
    const key = `${context.req.param("group")}/${context.req.param("instance")}`;
    if (this.#instances.has(key)) return key;
    throw new Problem(404, 40_403, "Consumer instance not found.");
  }

  #instanceOf(context: Context): Instance {
    const key = this.#keyOf(context);
    const instance = this.#instances.get(key) as Instance;
    this.#keepAwake(key, instance);
    return instance;
  }

  #keepAwake(key: string, instance: Instance): void {
    if (instance.idle !== null) clearTimeout(instance.idle);
    instance.idle = setTimeout(() => void this.#remove(key), IDLE_MS).unref();
  }

  async #remove(key: string): Promise<void> {
    const instance = this.#instances.get(key);
    if (instance === undefined) return;
    this.#instances.delete(key);
    if (instance.idle !== null) clearTimeout(instance.idle);
    await this.#replace(instance, [], null);
    await instance.client.close();
  }

  async #replace(
    instance: Instance,
    topics: readonly string[],
    consumer: Instance["consumer"],
  ): Promise<void> {
    const before = instance.consumer;
    instance.topics = topics;
    instance.consumer = consumer;
    if (!(consumer instanceof GroupConsumer)) instance.pattern = null;
    await instance.turn.catch(() => {});
    if (before instanceof GroupConsumer) await before.close();
  }

  async #subscribe(context: Context): Promise<Response> {
    const instance = this.#instanceOf(context);
    const { topics, topic_pattern: pattern } = await read(context, SUBSCRIBE);
    await this.#join(instance, topics ?? (await matching(instance.client, pattern as string)));
    instance.pattern = pattern ?? null;
    return context.body(null, 204);
  }

  async #join(instance: Instance, topics: readonly string[]): Promise<void> {
    const { group: groupId, client, reset, autoCommit } = instance;
    const autoCommitMs = autoCommit ? 5_000 : null;
    instance.matchedAt = Date.now();
    const consumer = new GroupConsumer(client, { groupId, topics, reset, autoCommitMs });
    await this.#replace(instance, topics, consumer);
  }

  /** Re-evaluates a pattern subscription to pick up newly created topics. */
  async #matchAgain(instance: Instance): Promise<void> {
    const { pattern, topics, matchedAt } = instance;
    if (pattern === null || Date.now() - matchedAt < MATCH_AGAIN_MS) return;
    instance.matchedAt = Date.now();
    const now = await matching(instance.client, pattern);
    if (now.some((name) => !topics.includes(name))) await this.#join(instance, now);
  }

  async #records(context: Context): Promise<Response> {
    const instance = this.#instanceOf(context);
    await this.#matchAgain(instance);
    const { consumer, format } = instance;
    if (consumer === null) throw new Problem(409, 40_903, "no subscription and no assignment");
    const requested = Number(context.req.query("timeout") ?? instance.timeoutMs);
    if (!(requested >= 0)) throw new Problem(422, 422, "timeout: expected milliseconds");
    const most = Number(context.req.query("max_bytes") ?? Number.POSITIVE_INFINITY);
    if (!(most > 0)) throw new Problem(422, 422, "max_bytes: expected a positive number");
    const polled = instance.turn
      .catch(() => {})
      .then(() => consumer.poll(Math.min(requested, LONGEST_TIMEOUT_MS)));
    instance.turn = polled;
    const records = upTo(most, await polled, consumer);
    return context.json(
      records.map(({ topic, key, value, partition: number, offset }: ReadRecord) => ({
        topic,
        key: decode(key, format),
        value: decode(value, format),
        partition: number,
        offset,
      })),
    );
  }

  async #commit(context: Context): Promise<Response> {
    const instance = this.#instanceOf(context);
    const text = await context.req.text();
    const { consumer, client, group } = instance;
    if (text.trim() !== "") {
      const { offsets } = checked(text, OFFSETS);
      // As in Confluent's proxy, the offset is that of the last processed record.
      const next = offsets.map((one) => ({ ...one, offset: one.offset + 1 }));
      if (consumer instanceof GroupConsumer) await consumer.commit(next);
      else await commitOffsets(client, group, next);
    } else if (consumer instanceof GroupConsumer) await consumer.commit();
    return context.json({});
  }

  async #committed(context: Context): Promise<Response> {
    const { client, group, consumer } = this.#instanceOf(context);
    const wanted = new Set((consumer?.positions ?? []).map(nameOf));
    const offsets = await committedOffsets(client, group);
    return context.json({
      offsets: offsets
        .filter((one) => wanted.size === 0 || wanted.has(nameOf(one)))
        .map(({ topic, partition: number, offset, metadata }) => ({
          topic,
          partition: number,
          offset,
          metadata,
        })),
    });
  }
}

/** Returns as many records as fit, and at least one. The rest are fetched again later. */
function upTo(
  most: number,
  records: readonly ReadRecord[],
  consumer: GroupConsumer | PartitionReader,
): readonly ReadRecord[] {
  let bytes = 0;
  const fitting = records.findIndex(({ key, value }, i) => {
    bytes += (key?.length ?? 0) + (value?.length ?? 0);
    return i > 0 && bytes > most;
  });
  if (fitting < 0) return records;
  const left = records.slice(fitting);
  // Seek each partition back to its first unreturned record.
  for (const one of [...left].reverse()) consumer.seek(one, one.offset);
  return records.slice(0, fitting);
}

async function matching(client: KafkaClient, pattern: string): Promise<string[]> {
  let expression: RegExp;
  try {
    expression = new RegExp(`^(?:${pattern})$`);
  } catch {
    throw new Problem(422, 422, `topic_pattern: ${pattern} is not a valid regular expression`);
  }
  const topics = await describeTopics(client, null);
  return topics.map(({ name }) => name).filter((name) => expression.test(name));
}

function seek(
  { consumer }: Instance,
  offsets: readonly { topic: string; partition: number; offset: number }[],
): void {
  for (const one of offsets) {
    if (consumer?.seek(one, one.offset)) continue;
    throw new Problem(409, 40_903, `${nameOf(one)} is not assigned to this consumer`);
  }
}
