/** Errors in the format of Confluent's REST Proxy: an HTTP status, an error code and a message. */
import type { Context } from "hono";
import * as z from "zod";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { KafkaError, NetworkError } from "../client/errors.ts";

export class Problem extends Error {
  readonly status: 400 | 403 | 404 | 406 | 408 | 409 | 415 | 422 | 500 | 503;
  readonly code: number;

  constructor(status: Problem["status"], code: number, message: string) {
    super(message);
    this.status = status;
    this.code = code;
  }
}

const CALLERS_FAULT = new Set<number>([
  ErrorCode.INVALID_TOPIC_EXCEPTION,
  ErrorCode.TOPIC_ALREADY_EXISTS,
  ErrorCode.INVALID_PARTITIONS,
  ErrorCode.INVALID_REPLICATION_FACTOR,
  ErrorCode.INVALID_REPLICA_ASSIGNMENT,
  ErrorCode.INVALID_CONFIG,
  ErrorCode.INVALID_REQUEST,
  ErrorCode.POLICY_VIOLATION,
]);

export function problemOf(error: unknown): Problem {
  if (error instanceof Problem) return error;
  if (error instanceof NetworkError) return new Problem(503, 50_003, error.message);
  if (!(error instanceof KafkaError)) return new Problem(500, 500, (error as Error).message);
  if (error.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
    return new Problem(404, 40_401, "Topic not found.");
  }
  if (CALLERS_FAULT.has(error.code)) return new Problem(400, 40_002, error.message);
  if (error.retriable) return new Problem(503, 50_003, error.message);
  return new Problem(500, 50_002, error.message);
}

/** Parses and validates a request body. Throws Problem naming the invalid field. */
export async function read<T>(context: Context, schema: z.ZodType<T>): Promise<T> {
  return checked(await context.req.text(), schema);
}

export function checked<T>(text: string, schema: z.ZodType<T>): T {
  let written: unknown;
  try {
    written = JSON.parse(text);
  } catch (error) {
    throw new Problem(400, 400, `expected JSON: ${(error as Error).message}`);
  }
  const result = schema.safeParse(written);
  if (result.success) return result.data;
  const [issue] = result.error.issues;
  throw new Problem(422, 422, `${issue?.path.join(".") || "the body"}: ${issue?.message}`);
}

/** Parses an integer from a path or query. Throws Problem. */
export function numberOf(text: string, name: string): number {
  if (/^\d+$/.test(text)) return Number(text);
  throw new Problem(404, 404, `${name}: expected a number, found "${text}"`);
}

/** The schema of a partition in v2 request bodies. */
export const partitionShape = { topic: z.string().min(1), partition: z.int().min(0) };
