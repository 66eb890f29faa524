/** REST v2: topics, partitions and producing. */
import { type Context, Hono } from "hono";
import * as z from "zod";
import type { KafkaClient } from "../client/client.ts";
import { KafkaError } from "../client/errors.ts";
import { EARLIEST, LATEST, listOffsets } from "../client/partitions.ts";
import type { Producer } from "../client/producer.ts";
import {
  describeConfigs,
  describeTopic,
  describeTopics,
  type PartitionPlace,
  TOPIC,
} from "../client/topics.ts";
import { encode, formatOf } from "./formats.ts";
import { numberOf, Problem, read } from "./problem.ts";

const RECORDS = z.object({
  records: z
    .array(
      z.object({
        key: z.unknown().optional(),
        value: z.unknown().optional(),
        partition: z.int().min(0).nullable().optional(),
      }),
    )
    .min(1),
});

export function topicsV2(client: KafkaClient, producer: Producer): Hono {
  const app = new Hono();

  const placeOf = async (context: Context): Promise<PartitionPlace> => {
    const number = numberOf(context.req.param("partition") ?? "", "partition");
    const { partitions } = await describeTopic(client, context.req.param("topic") ?? "");
    const place = partitions.find(({ partition }) => partition === number);
    if (place === undefined) throw new Problem(404, 40_402, "Partition not found.");
    return place;
  };

  app.get("/brokers", async (context) => {
    const { brokers } = await client.metadata([]);
    return context.json({ brokers: brokers.map(({ nodeId }) => nodeId) });
  });
  app.get("/topics", async (context) => {
    return context.json((await describeTopics(client, null)).map(({ name }) => name));
  });
  app.get("/topics/:topic", async (context) => {
    const { name, partitions } = await describeTopic(client, context.req.param("topic"));
    const configs = (await describeConfigs(client, TOPIC, [name])).get(name) ?? [];
    return context.json({
      name,
      configs: Object.fromEntries(configs.map((entry) => [entry.name, entry.value])),
      partitions: partitions.map(written),
    });
  });
  app.get("/topics/:topic/partitions", async (context) => {
    const { partitions } = await describeTopic(client, context.req.param("topic"));
    return context.json(partitions.map(written));
  });
  app.get("/topics/:topic/partitions/:partition", async (context) => {
    return context.json(written(await placeOf(context)));
  });
  app.get("/topics/:topic/partitions/:partition/offsets", async (context) => {
    const { partition } = await placeOf(context);
    const one = { topic: context.req.param("topic"), partition };
    const at = async (timestamp: number) =>
      (await listOffsets(client, [{ ...one, timestamp }])).get(`${one.topic}-${partition}`);
    return context.json({ beginning_offset: await at(EARLIEST), end_offset: await at(LATEST) });
  });

  const produce = async (context: Context, fixed: number | null) => {
    const topic = context.req.param("topic") ?? "";
    const format = formatOf(context.req.header("content-type"));
    const { records } = await read(context, RECORDS);
    const outgoing = records.map(({ key, value, partition }, i) => ({
      topic,
      partition: fixed ?? partition ?? null,
      key: encode(key, format, `records.${i}.key`),
      value: encode(value, format, `records.${i}.value`),
    }));
    const results = await Promise.allSettled(outgoing.map((record) => producer.send(record)));
    const offsets = results.map((result) => {
      if (result.status === "fulfilled") {
        const { partition, offset } = result.value;
        return { partition, offset, error_code: null, error: null };
      }
      const { reason } = result;
      // Error code 2 is retriable and 1 is not.
      const again = !(reason instanceof KafkaError) || reason.retriable;
      const error = (reason as Error).message;
      return { partition: null, offset: null, error_code: again ? 2 : 1, error };
    });
    return context.json({ offsets, key_schema_id: null, value_schema_id: null });
  };
  app.post("/topics/:topic", (context) => produce(context, null));
  app.post("/topics/:topic/partitions/:partition", async (context) => {
    return produce(context, (await placeOf(context)).partition);
  });
  return app;
}

function written({ partition, leader, replicas, isr }: PartitionPlace) {
  return {
    partition,
    leader,
    replicas: replicas.map((broker) => ({
      broker,
      leader: broker === leader,
      in_sync: isr.includes(broker),
    })),
  };
}
