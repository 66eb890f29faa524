/**
 * Without transaction version 2, a late copy of a TxnOffsetCommit request joins a later transaction of its
 * producer [TXN-52]. That transaction moves the group's offset back, and the partition's next owner processes
 * input again. This uses the stored offsets, so that it also works on real Kafka.
 */
import { commits, defineCause, type Micros, mapIn, type ObservationOf, time } from "../cause.ts";

interface Commit {
  readonly at: Micros;
  readonly offset: number;
  /** If the commit is late: the results that its member had made from `offset` on. */
  readonly undone: readonly ObservationOf<"ResultMade">[];
}

export const LATE_OFFSETS_OF_TRANSACTION = defineCause({
  name: "late-offsets-of-transaction",
  clause: "C-59",
  reason: "a delayed offset commit joined the wrong transaction",
  fact: "a transaction committed a delayed copy of an earlier offset from the same producer epoch, and a member resumed there",
  reach: "the input that the producer's application had processed from that offset on",
  remedies: ["newer-release"],
  waives: ["StreamedOnce"],
  bug: {
    summary:
      "Without transaction version 2, a delayed TxnOffsetCommit request can overwrite the offsets of a later transaction.",
    versions: { on: ["3.9", "4.4"], with: "transaction.version=0" },
    harm: "breaks exactly-once processing",
    scenario: "docs/finds/late-offsets-of-transaction.yaml",
    evidence: "real",
    command: "trial run late-offsets-of-transaction --seed 1 --real --kafka 3.9",
    needs: { features: { transactionsV2: false }, has: ["transactions"] },
  },
  watch({ observers, shadow, waive }) {
    /** By producer ID. A stream application uses one name for reading and writing. */
    const members = new Map<number, string>();
    /** By member and input partition: the results of its current task. */
    const results = new Map<string, ObservationOf<"ResultMade">[]>();
    /** Each offset that has been written, with its producer ID, producer epoch and input partition. */
    const written = new Set<string>();
    /** By producer ID and input partition: the last commit in its open transaction. */
    const pending = new Map<number, Map<string, Commit>>();
    /** By input partition. */
    const inEffect = new Map<string, Commit>();

    observers.on("TransactionCalled", (o) => void members.set(o.producerId, o.producer));
    observers.on("TaskBegan", (o) => void results.set(`${o.member} ${o.topic}-${o.partition}`, []));
    shadow.view.groups.stored.transactional.listen((batch, offsets, at) => {
      const { producerId, producerEpoch } = batch;
      const own = mapIn(pending, producerId);
      if (batch.isControl) {
        if (commits(batch)) for (const [input, commit] of own) inEffect.set(input, commit);
        own.clear();
        return;
      }
      for (const { input, offset } of offsets) {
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
        `${time(commit.at)}, which committed the old offset ${commit.offset} for ${input}`;
      const records = new Set(commit.undone.map(({ value }) => value));
      waive({ at, because, records });
    });
  },
});
