/** Tells each step of a partition's records. A trial logs these events only if it is followed closely. */
import { commits } from "../../checks/invariants/transactions/transactions.ts";
import { textOf } from "../../model/clients/serializers.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { formatOffsets } from "../phrases.ts";
import { type LogEntry, partitionOf } from "./event-log.ts";
import { formatBrokers, PRIORITY, type Sentence } from "./sentence.ts";

export function recordSentence(entry: LogEntry): Sentence[] {
  const { event, at } = entry;
  const partition = partitionOf(event);
  const ofReplica = describeReplica(entry);
  if (ofReplica !== null)
    return [{ at, kind: "log", description: ofReplica, priority: PRIORITY.useful, partition }];
  const description = describeRecord(entry);
  const isRepeated = event.kind === "RecordSent" && event.attempt > 2;
  const priority = isRepeated ? PRIORITY.minor : PRIORITY.major;
  return description === null ? [] : [{ at, kind: "record", description, priority, partition }];
}

function describeRecord({ event, node }: LogEntry): string | null {
  switch (event.kind) {
    case "RecordSent": {
      const again = event.attempt === 1 ? "" : ` again (attempt ${event.attempt})`;
      return `${node} sends ${quoted(event.value)}${again}`;
    }
    case "LogAppended": {
      const { baseOffset, lastOffsetDelta, records } = event.batch;
      const offsets = formatOffsets(baseOffset, baseOffset + lastOffsetDelta);
      if (!event.asLeader) return `${node} copies ${offsets}`;
      const marker = commits(event.batch) ? "a COMMIT marker" : "an ABORT marker";
      const value = event.batch.isControl ? marker : quoted(records[0]?.value ?? null);
      const what =
        lastOffsetDelta === 0 ? value : `${lastOffsetDelta + 1} records starting with ${value}`;
      return `${node} appends ${what} at ${offsets} in epoch ${event.leaderEpoch}`;
    }
    case "HighWatermarkMoved":
      if (!event.isLeader || event.to <= event.from) return null;
      return `${node} commits ${formatOffsets(event.from, event.to - 1)}: high watermark ${event.to}`;
    case "RecordAcknowledged": {
      if (event.acks === 0) return `${node} counts ${quoted(event.value)} as written (acks=0)`;
      const place = event.offset < 0 ? "" : ` at offset ${event.offset}`;
      const acks = event.acks === -1 ? "all" : event.acks;
      return `${node} receives the acknowledgment for ${quoted(event.value)}${place} (acks=${acks})`;
    }
    case "RecordFailed": {
      const result = event.definite
        ? "definitely not written"
        : "it may or may not have been written";
      return `${node} gives up on ${quoted(event.value)}: ${event.code}, ${result}`;
    }
    case "RecordsPolled":
      return `${node === "final" ? "the final read" : node} polls ${formatOffsets(event.firstOffset, event.lastOffset)}`;
    default:
      return null;
  }
}

function describeReplica({ event, node }: LogEntry): string | null {
  switch (event.kind) {
    case "BecameLeader": {
      const log = `log end ${event.logEndOffset}, high watermark ${event.highWatermark}`;
      return `${node} becomes leader in epoch ${event.leaderEpoch}: ISR ${formatBrokers(event.isr)}, ${log}`;
    }
    case "BecameFollower": {
      const leader = event.leader < 0 ? "no leader" : brokerName(event.leader);
      return `${node} follows ${leader} in epoch ${event.leaderEpoch}, with its log end at ${event.logEndOffset}`;
    }
    case "LogLoaded": {
      const dropped =
        event.droppedBatches === 0 ? "" : `; ${event.droppedBatches} damaged batches dropped`;
      return `${node} opens its log: log end ${event.logEndOffset}, high watermark ${event.highWatermark}${dropped}`;
    }
    case "HighWatermarkMoved":
      if (!event.isLeader || event.to >= event.from) return null;
      return `${node} lowers its high watermark from ${event.from} to ${event.to}`;
    case "IsrProposed":
      return `${node} proposes changing the ISR from ${formatBrokers(event.isr)} to ${formatBrokers(event.proposed)}`;
    case "FetchServed": {
      // Ordinary reads are reported by the consumer's own events.
      if (event.lastOffset < event.highWatermark) return null;
      const served = formatOffsets(event.fetchOffset, event.lastOffset);
      return `${node} serves a consumer ${served}; its high watermark is ${event.highWatermark}`;
    }
    default:
      return null;
  }
}

function quoted(bytes: string | null): string {
  if (bytes === null) return "a record with no value";
  const value = textOf(bytes);
  return value.length > 24 ? `"${value.slice(0, 21)}..."` : `"${value}"`;
}
