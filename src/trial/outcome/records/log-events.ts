/** Records which broker acknowledged which offsets, and where replicas lost the end of their logs. */
import { ErrorCode } from "../../../protocol/errors.ts";
import type { Micros, Observers } from "../../../sim/index.ts";
import { listOf } from "../../../util/maps.ts";

/** The writes that one broker accepted without another leader in between. */
export interface AcceptedWrites {
  readonly broker: number;
  /** The last leader epoch. */
  epoch: number;
  readonly from: Micros;
  readonly firstOffset: number;
  lastOffset: number;
  /** The time and the last offset of each response. An object for each would take three times the memory. */
  readonly responses: { readonly times: Micros[]; readonly lastOffsets: number[] };
}

export interface LogEvent {
  readonly kind: "truncated" | "loaded" | "leads";
  readonly at: Micros;
  readonly broker: number;
  /** The log end offset afterward. */
  readonly end: number;
  /** The new leader's epoch. */
  readonly epoch?: number;
  /** Recovery found damaged batches or a gap. */
  readonly isDamaged?: boolean;
}

export class LogEvents {
  /** By topic and then by index, so that a write builds no name. */
  readonly #accepted = new Map<string, AcceptedWrites[][]>();
  readonly #events = new Map<string, LogEvent[]>();

  constructor(observers: Observers) {
    observers.on("ProduceAnswered", (response, _node, at) => {
      const { broker, leaderEpoch: epoch, baseOffset: firstOffset, lastOffset } = response;
      if (response.errorCode !== ErrorCode.NONE) return;
      const runs = (listOf(this.#accepted, response.topic)[response.partition] ??= []);
      const last = runs.findLast((run) => run.broker === broker);
      if (last && last.epoch < epoch && firstOffset > last.lastOffset) {
        const events = this.of(`${response.topic}-${response.partition}`);
        const wasReplaced = events.some(
          (one) =>
            one.broker !== broker && (one.epoch ?? -1) > last.epoch && (one.epoch ?? -1) < epoch,
        );
        if (!wasReplaced) last.epoch = epoch;
      }
      if (last?.epoch === epoch) {
        last.lastOffset = Math.max(last.lastOffset, lastOffset);
        last.responses.times.push(at);
        last.responses.lastOffsets.push(lastOffset);
      } else {
        const responses = { times: [at], lastOffsets: [lastOffset] };
        runs.push({ broker, epoch, from: at, firstOffset, lastOffset, responses });
      }
    });
    const add = (of: { topic: string; partition: number }, event: LogEvent): void =>
      void listOf(this.#events, `${of.topic}-${of.partition}`).push(event);
    observers.on("LogTruncated", (log, _node, at) => {
      if (log.to < log.from) add(log, { kind: "truncated", at, broker: log.broker, end: log.to });
    });
    observers.on("LogLoaded", (log, _node, at) => {
      const isDamaged = log.droppedBatches + (log.holes?.length ?? 0) > 0;
      add(log, { kind: "loaded", at, broker: log.broker, end: log.logEndOffset, isDamaged });
    });
    observers.on("BecameLeader", (log, _node, at) => {
      add(log, {
        kind: "leads",
        at,
        epoch: log.leaderEpoch,
        broker: log.broker,
        end: log.logEndOffset,
      });
    });
  }

  acceptedIn(topic: string, partition: number): readonly AcceptedWrites[] {
    return this.#accepted.get(topic)?.[partition] ?? [];
  }

  of(partition: string): readonly LogEvent[] {
    return this.#events.get(partition) ?? [];
  }
}
