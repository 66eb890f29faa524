/** REST v3: produces records, streamed or as a batch, with a delivery report for each. */
import { type Context, Hono } from "hono";
import * as z from "zod";
import type { Bytes } from "../../../src/protocol/records.ts";
import type { KafkaClient } from "../client/client.ts";
import type { Producer } from "../client/producer.ts";
import { toBytes } from "../client/text.ts";
import { clusterOf } from "./clusters-v3.ts";
import { encode } from "./formats.ts";
import { checked, Problem, problemOf, read } from "./problem.ts";

const part = z.object({
  type: z.enum(["BINARY", "JSON", "STRING"]).default("JSON"),
  data: z.unknown(),
});
const RECORD = z.object({
  partition_id: z.int().min(0).nullable().optional(),
  headers: z.array(z.object({ name: z.string(), value: z.string().nullable() })).default([]),
  key: part.nullable().optional(),
  value: part.nullable().optional(),
  timestamp: z.union([z.int(), z.iso.datetime()]).nullable().optional(),
});
type Written = z.infer<typeof RECORD>;
const BATCH = z
  .object({
    entries: z.array(RECORD.extend({ id: z.string().regex(/^[\w-]{1,80}$/) })).min(1),
  })
  .refine(({ entries }) => new Set(entries.map(({ id }) => id)).size === entries.length, {
    message: "two entries have the same id",
  });

export function recordsV3(client: KafkaClient, producer: Producer): Hono {
  const app = new Hono();
  const topics = "/clusters/:cluster/topics/:topic";

  const send = async (cluster: string, topic: string, record: Written): Promise<object> => {
    const key = bytesOf(record.key, "key");
    const value = bytesOf(record.value, "value");
    const { partition, offset, timestamp } = await producer.send({
      topic,
      partition: record.partition_id ?? null,
      key,
      value,
      headers: record.headers.map(({ name, value: one }) => [
        name,
        encode(one, "binary", "headers") ?? "",
      ]),
      ...(record.timestamp == null ? {} : { timestamp: new Date(record.timestamp).getTime() }),
    });
    return {
      cluster_id: cluster,
      topic_name: topic,
      partition_id: partition,
      offset,
      timestamp: new Date(timestamp).toISOString(),
      ...(key === null ? {} : { key: { type: record.key?.type, size: key.length } }),
      ...(value === null ? {} : { value: { type: record.value?.type, size: value.length } }),
    };
  };

  app.post(`${topics}/records`, async (context) => {
    const id = await clusterOf(client, context);
    const topic = context.req.param("topic");
    const texts = jsonTexts(await context.req.text());
    const write = async (text: string) => {
      return { error_code: 200, ...(await send(id, topic, checked(text, RECORD))) };
    };
    const [first = "", ...others] = texts;
    if (others.length === 0) return context.json(await write(first));
    // Each record gets its own report, in order, and one failure does not affect the others.
    const sent = await Promise.allSettled(texts.map(write));
    const reports = sent.map((one) =>
      one.status === "fulfilled" ? one.value : report(one.reason),
    );
    const text = reports.map((one) => `${JSON.stringify(one)}\n`).join("");
    return context.text(text, 200, { "content-type": "application/json" });
  });

  app.post(`${topics}/:action{records:batch}`, async (context: Context) => {
    const cluster = await clusterOf(client, context);
    const topic = context.req.param("topic") ?? "";
    const { entries } = await read(context, BATCH);
    const successes: object[] = [];
    const failures: object[] = [];
    await Promise.all(
      entries.map(async ({ id, ...record }) => {
        try {
          successes.push({ id, ...(await send(cluster, topic, record)) });
        } catch (error) {
          failures.push({ id, ...report(error) });
        }
      }),
    );
    return context.json({ successes, failures }, 207);
  });
  return app;
}

function report(error: unknown): object {
  const { code, message } = problemOf(error);
  return { error_code: code, message };
}

/** Splits concatenated JSON values, with or without whitespace between them. */
export function jsonTexts(text: string): string[] {
  const found: string[] = [];
  let depth = 0;
  let from = 0;
  for (const { 0: token, index } of text.matchAll(/"(?:[^"\\]|\\.)*"|[[\]{}]/gs)) {
    if (token === "{" || token === "[") depth++;
    else if (token === "}" || token === "]") depth--;
    else continue;
    if (depth > 0) continue;
    found.push(text.slice(from, index + 1).trim());
    from = index + 1;
  }
  const rest = text.slice(from).trim();
  return rest === "" && found.length > 0 ? found : [...found, rest];
}

function bytesOf(written: z.infer<typeof part> | null | undefined, field: string): Bytes | null {
  if (written == null || written.data === undefined) return null;
  const { type, data } = written;
  if (type === "BINARY") return encode(data, "binary", `${field}.data`);
  if (type === "JSON") return encode(data, "json", field);
  if (typeof data !== "string") throw new Problem(422, 422, `${field}.data: expected a string`);
  return toBytes(data);
}
