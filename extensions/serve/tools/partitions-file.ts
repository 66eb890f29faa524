/** Parses the JSON files that list partitions for the tools. */
import * as z from "zod";
import type { TopicPartition } from "../client/partitions.ts";
import { readText, ToolError } from "./tool.ts";

const partition = z.object({ topic: z.string().min(1), partition: z.int().min(0) });
const PARTITIONS = z.object({ partitions: z.array(partition).min(1) });
const REPLICAS = z.object({
  version: z.literal(1).default(1),
  partitions: z.array(partition.extend({ replicas: z.array(z.int().min(0)).min(1) })).min(1),
});
const TOPICS = z.object({
  version: z.literal(1).default(1),
  topics: z.array(z.object({ topic: z.string().min(1) })).min(1),
});

/** Throws ToolError naming the invalid field. */
function read<T>(schema: z.ZodType<T>, file: string, cwd: string): T {
  let written: unknown;
  try {
    written = JSON.parse(readText(file, cwd));
  } catch (error) {
    if (error instanceof SyntaxError)
      throw new ToolError(`${file} is not valid JSON: ${error.message}`);
    throw error;
  }
  const result = schema.safeParse(written);
  if (result.success) return result.data;
  const [issue] = result.error.issues;
  throw new ToolError(`${file}: ${issue?.path.join(".") || "the file"}: ${issue?.message}`);
}

export function readPartitionsFile(file: string, cwd: string): TopicPartition[] {
  return read(PARTITIONS, file, cwd).partitions;
}

export function readReplicasFile(
  file: string,
  cwd: string,
): (TopicPartition & { readonly replicas: readonly number[] })[] {
  const { partitions } = read(REPLICAS, file, cwd);
  const seen = new Set<string>();
  for (const { topic, partition: number, replicas } of partitions) {
    const name = `${topic}-${number}`;
    if (seen.has(name)) throw new ToolError(`${file} contains ${name} twice`);
    if (new Set(replicas).size < replicas.length) {
      throw new ToolError(`${file}: ${name} has duplicate replicas: ${replicas}`);
    }
    seen.add(name);
  }
  return partitions;
}

export function readTopicsFile(file: string, cwd: string): string[] {
  return [...new Set(read(TOPICS, file, cwd).topics.map(({ topic }) => topic))];
}
