/** Selects the messages that the playground animates, and their labels. */
import type { Frame } from "../../../model/protocol/frame.ts";
import type { FetchMetadataResponse } from "../../../model/protocol/quorum-messages.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import { formatBytes } from "../../../stories/status/record-tracker.ts";
import type { FlightKind } from "./tape.ts";

export interface Drawn {
  readonly kind: FlightKind;
  readonly description: string;
  readonly value: string;
}

const NOT_ENOUGH_REPLICAS = 19;
const NOT_ENOUGH_REPLICAS_AFTER_APPEND = 20;

/** Returns null for heartbeats, empty polls and the traffic of internal topics. */
export function drawn(message: unknown): Drawn | null {
  const frame = message as Frame | null;
  if (frame === null || typeof frame !== "object" || !("api" in frame)) return null;
  if (isMetadataNews(message)) return description("control", "decided");
  const { api, response, body } = frame;
  switch (api) {
    case "Produce":
      return response ? produceAnswer(body) : produceRequest(body);
    case "Fetch":
      return response ? fetchAnswer(body) : fetchRequest(body);
    case "AlterPartition":
      return response ? description("control", "agreed") : description("control", "changeIsr");
    case "LeaderAndIsr":
      return response || !body.topicStates.some(({ topicName }) => isUserTopic(topicName))
        ? null
        : description("control", "orders");
    case "JoinGroup":
      return response ? null : description("group", "join");
    case "SyncGroup":
      return response && body.errorCode === 0 ? description("group", "share") : null;
    case "OffsetCommit":
      return response ? null : commitRequest(body);
    default:
      return null;
  }
}

type BodyOf<A extends Frame["api"], R extends boolean> = Extract<
  Frame,
  { readonly api: A; readonly response: R }
>["body"];

function description(kind: FlightKind, name: string, value: string | number = ""): Drawn {
  return { kind, description: name, value: String(value) };
}

export function isUserTopic(topic: string): boolean {
  return !topic.startsWith("__");
}

function produceRequest({ topicData }: BodyOf<"Produce", false>): Drawn | null {
  const [first] = topicData;
  if (first === undefined || !isUserTopic(first.name)) return null;
  return description("produce", "", words(first.partitionData.map(({ records }) => records)));
}

function produceAnswer({ responses }: BodyOf<"Produce", true>): Drawn | null {
  const [first] = responses;
  const part = first?.partitionResponses[0];
  if (part === undefined) return null;
  const { errorCode, baseOffset } = part;
  if (errorCode === 0) return description("ok", "offset", baseOffset);
  const few = [NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS_AFTER_APPEND].includes(errorCode);
  return description("error", few ? "fewReplicas" : "refused");
}

function fetchRequest({ topics }: BodyOf<"Fetch", false>): Drawn | null {
  const part = topics.find(({ topic }) => isUserTopic(topic))?.partitions[0];
  return part === undefined ? null : description("fetch", "from", part.fetchOffset);
}

function fetchAnswer({ responses }: BodyOf<"Fetch", true>): Drawn | null {
  const parts = responses
    .filter(({ topic }) => isUserTopic(topic))
    .flatMap((one) => one.partitions);
  const [first] = parts;
  if (first === undefined) return null;
  const carried = words(parts.flatMap(({ records }) => records));
  return carried === ""
    ? description("mark", "mark", first.highWatermark)
    : description("data", "", carried);
}

function commitRequest({ topics }: BodyOf<"OffsetCommit", false>): Drawn | null {
  const part = topics.find(({ name }) => isUserTopic(name))?.partitions[0];
  return part === undefined ? null : description("group", "commit", part.committedOffset);
}

/** With KRaft, brokers learn the controller's decisions by fetching metadata. */
function isMetadataNews(message: unknown): boolean {
  const { api, response, body } = message as { api: string; response: boolean; body: object };
  if (api !== "FetchMetadata" || !response) return false;
  const { records } = body as FetchMetadataResponse;
  return records.some((batch) => JSON.stringify(batch).includes("Partition"));
}

/** Lists at most three records. */
function words(batches: readonly RecordBatch[]): string {
  const all = batches.flatMap((batch) =>
    batch.isControl ? ["✓"] : batch.records.map(({ key, value }) => formatBytes(key, value)),
  );
  return all.length > 3 ? `${all.slice(0, 2).join(" ")} … ${all.at(-1)}` : all.join(" ");
}
