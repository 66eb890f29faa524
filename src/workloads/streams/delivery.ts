/**
 * The interface through which a stream application writes its results and commits its input
 * offsets.
 */
import type {
  Consumer,
  OffsetAndMetadata,
  Producer,
  TopicPartition,
} from "../../model/clients/api.ts";
import type { Flow, ProcessContext } from "../../sim/index.ts";
import type { HistoryRecorder } from "../history-recorder.ts";
import type { Input } from "./tasks.ts";

export interface Result {
  readonly topic: string;
  readonly partition: number;
  readonly key: string;
  readonly value: string;
  /** The input record's timestamp. */
  readonly timestamp: number;
}

/** Implementations also record the history. Their flows throw on a fatal client error. */
export interface Delivery {
  begin(): Flow<void>;
  /** Called when the member's assignment changes. */
  assigned(partitions: readonly TopicPartition[]): void;
  /** Called with the records that are about to be processed. */
  read(records: readonly Input[], generation: number): void;
  send(result: Result): void;
  /** Commits the offsets after all results so far, or atomically with them. */
  commit(
    offsets: readonly OffsetAndMetadata[],
    consumer: Consumer<string | null, string | null>,
  ): Flow<void>;
  close(): void;
}

export interface DeliveryParts {
  readonly context: ProcessContext;
  readonly producer: Producer<string, string>;
  readonly recorder: HistoryRecorder;
  /** The logical process of this incarnation. */
  readonly process: number;
}
