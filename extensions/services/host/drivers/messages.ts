/** The messages of the driver protocol, which docs/reference/client-drivers.md describes. */
import * as z from "zod";
import type { TopicPartition } from "../../../../src/model/clients/api.ts";

export const PROTOCOL_VERSION = 1;

export type Settings = { readonly [name: string]: string };

export type DriverRequest =
  | {
      readonly op: "producer" | "consumer";
      readonly config: Settings;
      readonly options: Settings;
      readonly topics?: readonly string[];
    }
  | (TopicPartition & {
      readonly op: "send";
      readonly key: string | null;
      readonly value: string | null;
      readonly headers: readonly (readonly [string, string])[];
    })
  | {
      readonly op: "assign";
      readonly add: readonly TopicPartition[];
      readonly remove: readonly TopicPartition[];
    }
  | { readonly op: "poll"; readonly timeoutMs: number }
  | { readonly op: "commit-offsets" | "flush" | "close" | "init-transactions" }
  | { readonly op: `${"begin" | "commit" | "abort"}-transaction` };

const partition = z.object({ topic: z.string(), partition: z.int().min(0) });

const error = z.strictObject({
  code: z.string().min(1),
  message: z.string().nullish(),
  recovery: z.enum(["retry", "abort", "close"]).nullish(),
  definite: z.boolean().nullish(),
});

const record = partition.extend({
  offset: z.int().min(0),
  key: z.string().nullish(),
  value: z.string().nullish(),
});

const reply = z.strictObject({
  id: z.int(),
  error: error.nullish(),
  ignored: z.array(z.string()).nullish(),
  offset: z.int().nullish(),
  records: z.array(record).nullish(),
});

const rebalance = z.strictObject({
  event: z.enum(["assigned", "revoked", "lost"]),
  partitions: z.array(partition),
});

const greeting = z.strictObject({ protocol: z.literal(PROTOCOL_VERSION) });

export type DriverError = z.output<typeof error>;
export type DriverRecord = z.output<typeof record>;
export type Reply = z.output<typeof reply>;
export type Rebalance = z.output<typeof rebalance>;

/** Parses a line from a driver. Returns what is wrong with it if it is invalid. */
export function readMessage(
  line: string,
  isFirst: boolean,
): Reply | Rebalance | z.output<typeof greeting> | string {
  let parsed: unknown;
  try {
    parsed = JSON.parse(line);
  } catch {
    return "expected one JSON object per line";
  }
  const isEvent = typeof parsed === "object" && parsed !== null && "event" in parsed;
  const result = (isFirst ? greeting : isEvent ? rebalance : reply).safeParse(parsed);
  if (result.success) return result.data;
  if (isFirst) return `expected {"protocol": ${PROTOCOL_VERSION}} first`;
  const [issue] = result.error.issues;
  return [issue?.path.join("."), issue?.message].filter(Boolean).join(": ");
}
