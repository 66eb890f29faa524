/**
 * Reports a real log's leader epochs, producers and aborted transactions after a load, a truncation or an
 * election, for the checks that compare them with its batches.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { AbortedTransaction } from "../../../src/model/kafka/log/aborted-transactions.ts";
import type { KafkaObservation } from "../../../src/model/kafka/observations.ts";
import type { LogInspected } from "../../../src/model/kafka/steps.ts";
import type { DerivedState } from "../decode/probe-reports.ts";
import type { WatchedReplica } from "./watched-replica.ts";

const OCCASIONS: { readonly [K in KafkaObservation["kind"]]?: LogInspected["after"] } = {
  LogLoaded: "load",
  LogTruncated: "truncation",
  BecameLeader: "election",
};

/** A version and four longs. */
const INDEX_ENTRY = 34;

type Replica = Pick<WatchedReplica, "place" | "reported" | "leads" | "loaded">;

/** Inspects the logs of one broker. */
export class LogInspector {
  /** The inspections that are due, by partition name. */
  readonly #due = new Map<string, LogInspected["after"]>();
  readonly #derived = new Map<string, DerivedState>();
  /** Each partition name with each leader epoch in which the broker was elected. */
  readonly #terms = new Set<string>();

  get isDue(): boolean {
    return this.#due.size > 0;
  }

  observed(observation: KafkaObservation): void {
    if (observation.kind === "BrokerStarting") {
      this.#due.clear();
      this.#derived.clear();
    }
    const after = OCCASIONS[observation.kind];
    if (after !== undefined && "topic" in observation && "partition" in observation) {
      this.#due.set(`${observation.topic}-${observation.partition}`, after);
    }
  }

  elected(name: string, leaderEpoch: number): void {
    this.#terms.add(`${name} ${leaderEpoch}`);
  }

  reported(state: DerivedState): void {
    this.#derived.set(state.name, state);
  }

  /**
   * Call this only while the broker waits for no sync. A thread that does may have updated its log in
   * part. Producers whose last write is not newer than `expiredAt` may have expired.
   */
  inspect(
    replicas: ReadonlyMap<string, Replica>,
    folderOf: (name: string) => string,
    expiredAt: number,
  ): LogInspected[] {
    const due = [...this.#due];
    this.#due.clear();
    return due.flatMap(([name, after]): LogInspected[] => {
      const replica = replicas.get(name);
      const derived = this.#derived.get(name);
      if (replica?.loaded !== true || replica.reported === null || derived === undefined) return [];
      const { logStartOffset, highWatermark, logEndOffset } = replica.reported;
      // The probe may have stopped reporting, or the role may have changed again.
      if (derived.logEndOffset !== logEndOffset || replica.leads !== (after === "election"))
        return [];
      const { producers } = derived;
      // Old metadata may have made it lead since the load, which starts an epoch at its log end.
      const epochs = derived.epochs.filter(
        ({ epoch, startOffset }) =>
          after !== "load" || startOffset !== logEndOffset || !this.#terms.has(`${name} ${epoch}`),
      );
      const aborted = abortedIn(folderOf(name));
      const offsets = { logStartOffset, highWatermark, logEndOffset };
      const state = { epochs, producers, aborted, expiredAt };
      return [{ kind: "LogInspected", ...replica.place, after, ...offsets, ...state }];
    });
  }
}

/** Reads the transaction indexes of all segments. */
function abortedIn(folder: string): AbortedTransaction[] {
  const names = readdirSync(folder).filter((name) => name.endsWith(".txnindex"));
  return names.sort().flatMap((name) => {
    const bytes = readFileSync(join(folder, name));
    return Array.from({ length: Math.floor(bytes.length / INDEX_ENTRY) }, (_, entry) => {
      const long = (i: number): number =>
        Number(bytes.readBigInt64BE(entry * INDEX_ENTRY + 2 + 8 * i));
      const [producerId, firstOffset, lastOffset] = [long(0), long(1), long(2)];
      return { producerId, firstOffset, lastOffset, lastStableOffset: long(3) };
    });
  });
}
