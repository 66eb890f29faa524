/** Filters and describes the recorded messages. */
import type { RecordedMessage, RecordedWindow } from "../recording/format.ts";
import { duration } from "./format.ts";
import type { Timeline } from "./timeline.ts";

export interface MessageFilter {
  /** Empty for all types. */
  readonly type: string;
  /** -1 for all messages, including those without a partition. */
  readonly partition: number;
  readonly heartbeats: boolean;
  /** The IDs of hidden nodes. */
  readonly hidden: ReadonlySet<number>;
}

const HEARTBEATS = new Set(["ping", "pong", "ping.request"]);
/** The request ID of ZooKeeper's pings and their responses. */
const PING_CXID = -2;

/** Returns the indexes of the matching messages, in send order. */
export function filterMessages(window: RecordedWindow, filter: MessageFilter): number[] {
  const passing: number[] = [];
  window.messages.forEach((message, i) => {
    if (passes(window, message, filter)) passing.push(i);
  });
  return passing;
}

function passes(window: RecordedWindow, message: RecordedMessage, filter: MessageFilter): boolean {
  const [, , from, to, type, partitions, body] = message;
  if (filter.hidden.has(from) || filter.hidden.has(to)) return false;
  const name = window.types[type] as string;
  if (filter.type !== "" && name !== filter.type) return false;
  if (filter.partition >= 0 && !partitions.includes(filter.partition)) return false;
  if (filter.heartbeats || filter.type !== "") return true;
  if (HEARTBEATS.has(name)) return false;
  return !(name === "reply" && (body as { cxid?: number }).cxid === PING_CXID);
}

/** Describes a message's type, direction and transit time. */
export function formatMessage(
  timeline: Timeline,
  window: RecordedWindow,
  message: RecordedMessage,
): string {
  const [sentAt, arrivedAt, from, to, type] = message;
  const name = (id: number) => timeline.nodes[id]?.name ?? String(id);
  const took = arrivedAt < 0 ? "never arrives" : `${duration(arrivedAt - sentAt)} in transit`;
  const about = message[5].map((p) => timeline.recording.partitions[p]).join(", ");
  return `${window.types[type]}  ${name(from)} → ${name(to)}${about === "" ? "" : `  ${about}`}  ${took}`;
}

/** Messages of one class share a color. */
export type MessageClass = "produce" | "fetch" | "control" | "keeper" | "other";

export function classOf(type: string): MessageClass {
  if (type.startsWith("Produce")) return "produce";
  if (/^(Fetch|ListOffsets|OffsetForLeaderEpoch)\./.test(type)) return "fetch";
  if (/^(LeaderAndIsr|UpdateMetadata|StopReplica|AlterPartition|ControlledShutdown)/.test(type)) {
    return "control";
  }
  if (/^(Vote|BeginQuorumEpoch|EndQuorumEpoch|FetchMetadata|Broker)/.test(type)) return "keeper";
  return /^[A-Z]/.test(type) ? "other" : "keeper";
}
