/**
 * Without transaction version 2, a late copy of a TxnOffsetCommit request joins a later transaction of its
 * producer [TXN-52]. That transaction moves the group's offset back, and the partition's next owner processes
 * input again. This reads `__consumer_offsets`, so that it also works on real Kafka.
 */
import type { ResultMade } from "../../model/clients/observations.ts";
import { offsetOf } from "../../observe/state/group-records.ts";
import { formatTime, type Micros, type Observers } from "../../sim/index.ts";
import { commits } from "../invariants/transactions/transactions.ts";
import type { WaiverRegistry } from "./registry.ts";

interface Commit {
  readonly at: Micros;
  readonly offset: number;
  /** If the commit is late: the results that its member had made from `offset` on. */
  readonly undone: readonly ResultMade[];
}

export function watchLateOffsets(observers: Observers, registry: WaiverRegistry): void {
  /** By producer ID. A stream application uses one name for reading and writing. */
  const members = new Map<number, string>();
  /** By member and input partition: the results of its current task. */
  const results = new Map<string, ResultMade[]>();
  /** Each offset that has been written, with its producer ID, producer epoch and input partition. */
  const written = new Set<string>();
  /** By producer ID and input partition: the last commit in its open transaction. */
  const pending = new Map<number, Map<string, Commit>>();
  /** By input partition. */
  const inEffect = new Map<string, Commit>();

  observers.on("TransactionCalled", (o) => void members.set(o.producerId, o.producer));
  observers.on("TaskBegan", (o) => void results.set(`${o.member} ${o.topic}-${o.partition}`, []));
  observers.on("LogAppended", ({ topic, asLeader, batch }, _node, at) => {
    if (!asLeader || !batch.isTransactional || topic !== "__consumer_offsets") return;
    const { producerId, producerEpoch } = batch;
    const own = pending.get(producerId) ?? new Map<string, Commit>();
    pending.set(producerId, own);
    if (batch.isControl) {
      if (commits(batch)) for (const [input, commit] of own) inEffect.set(input, commit);
      own.clear();
      return;
    }
    for (const { input, offset } of batch.records.flatMap((record) => offsetOf(record) ?? [])) {
      const key = `${producerId} ${producerEpoch} ${input} ${offset}`;
      const made = written.has(key) ? results.get(`${members.get(producerId)} ${input}`) : [];
      written.add(key);
      own.set(input, { at, offset, undone: made?.filter((one) => one.offset >= offset) ?? [] });
    }
  });
  observers.on("ResultMade", (result, _node, at) => {
    const input = `${result.topic}-${result.partition}`;
    results.get(`${result.member} ${input}`)?.push(result);
    const commit = inEffect.get(input);
    const first = commit?.undone[0];
    if (commit === undefined || first?.offset !== result.offset) return;
    const because =
      `a delayed TxnOffsetCommit request of ${first.member} joined a later transaction at ` +
      `${formatTime(commit.at)}, which committed the old offset ${commit.offset} for ${input}`;
    const records = new Set(commit.undone.map(({ value }) => value));
    registry.open("late-offsets-of-transaction", { at, because, records });
  });
}
