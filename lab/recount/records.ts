/** Recounts what happened to the records, from the definitions in docs/reference/results.md. */
import {
  groupBy,
  type Position,
  positionsOf,
  type Range,
  type Read,
  type RecountInput,
  readsOf,
  type Send,
  sendsOf,
} from "./facts.ts";

/** `gone` is a record that may have been lost or deleted: the history does not show which. */
export type State = "stored" | "lost" | "gone";

export class Records {
  readonly sends: readonly Send[];
  readonly acknowledged: readonly Send[];
  /** The reads before the final ones. */
  readonly reads: readonly Read[];
  readonly positions: readonly Position[];
  readonly #input: RecountInput;
  /** The final logs, by partition. */
  readonly #logs: Map<string, Read[]>;
  readonly #stored: Map<string, Read[]>;
  /** The partitions of deleted topics. */
  readonly #deleted: Set<string>;
  /** The offsets at which clients saw each record. */
  readonly #offsets = new Map<string, number[]>();

  constructor(input: RecountInput) {
    const reads = readsOf(input);
    this.#input = input;
    this.#deleted = new Set(
      input.history.flatMap(({ f, keys = [] }) => (f === "delete-topic" ? keys : [])),
    );
    this.sends = sendsOf(input);
    this.acknowledged = this.sends.filter(({ result }) => result === "ok");
    this.reads = reads.filter(({ isFinal }) => !isFinal);
    this.positions = positionsOf(input);
    const final = reads.filter(({ isFinal }) => isFinal);
    this.#logs = groupBy(final, ({ partition }) => partition);
    this.#stored = groupBy(final, ({ id }) => id);
    for (const { id, offset } of [...this.acknowledged, ...reads]) {
      if (offset !== null) this.#offsets.set(id, [...(this.#offsets.get(id) ?? []), offset]);
    }
  }

  /** Its offset in the final log, or else the lowest at which it was seen, or else Infinity. */
  offsetOf(id: string): number {
    return this.#stored.get(id)?.[0]?.offset ?? Math.min(...(this.#offsets.get(id) ?? []));
  }

  stateOf({ id, partition }: Pick<Send, "id" | "partition">): State {
    if (this.#stored.has(id)) return "stored";
    const { below, isCompacted } = this.#input.removal(partition);
    const offset = this.offsetOf(id);
    const isDeleted =
      this.#deleted.has(partition) || (Number.isFinite(offset) ? offset < below : below > 0);
    return this.#input.isStuck || isCompacted || isDeleted ? "gone" : "lost";
  }

  /** The acknowledged records that are in no final log, for whichever reason. */
  get missing(): Send[] {
    return this.acknowledged.filter((send) => this.stateOf(send) !== "stored");
  }

  /** Of the records that shared an offset, only the last can have been there to be deleted. */
  get lost(): Range {
    const certain = this.missing.filter((send) => this.stateOf(send) === "lost").length;
    const gone = this.missing.filter((send) => {
      const isPlain =
        !this.#deleted.has(send.partition) && !this.#input.removal(send.partition).isRewound;
      return (
        this.stateOf(send) === "gone" && isPlain && new Set(this.#offsets.get(send.id)).size === 1
      );
    });
    const places = new Set(gone.map(({ id, partition }) => `${partition} ${this.offsetOf(id)}`));
    const replaced = this.#input.isStuck ? 0 : gone.length - places.size;
    return { min: certain + replaced, max: this.missing.length };
  }

  /** Records that clients saw at more than one offset. */
  get duplicated(): number {
    return [...this.#offsets.values()].filter((offsets) => new Set(offsets).size > 1).length;
  }

  /** Records that are stored, or first read, after one that was sent later. */
  get outOfOrder(): Range {
    const stored = this.sends.filter((send) => this.stateOf(send) === "stored");
    const gone = this.missing.filter((send) => this.stateOf(send) === "gone");
    const lowest = (id: string): number => Math.min(...(this.#offsets.get(id) ?? []));
    const hasOneOffset = ({ id }: Send): boolean =>
      gone.length === 0 || lowest(id) === this.offsetOf(id);
    const storedLate = (
      sends: readonly Send[],
      own: typeof lowest,
      others: typeof lowest,
    ): Send[] =>
      [
        ...groupBy(
          sends,
          ({ producer, session, partition }) => `${producer} ${session} ${partition}`,
        ).values(),
      ].flatMap((all) => {
        const offsets = all.map(({ id }) => others(id));
        return all.filter(({ id }, i) => offsets.slice(i + 1).some((offset) => offset < own(id)));
      });
    const final = (id: string): number => this.offsetOf(id);
    const everything = [...stored, ...gone].sort((a, b) => a.order - b.order);
    const readLate = this.#readLate();
    return {
      min: new Set([...storedLate(stored.filter(hasOneOffset), final, final), ...readLate]).size,
      max: new Set([
        ...storedLate(everything, final, gone.length === 0 ? final : lowest),
        ...readLate,
      ]).size,
    };
  }

  #readLate(): Send[] {
    const sends = new Map(this.sends.map((send) => [send.id, send]));
    const reads = this.reads.filter(
      (read) => read.result !== "fail" && sends.get(read.id)?.recordKey !== undefined,
    );
    const keyOf = ({ reader, partition, id }: Read): string =>
      `${reader} ${partition.replace(/-\d+$/, "")} ${sends.get(id)?.recordKey}`;
    const isAfter = (other: Send, send: Send): boolean =>
      other.producer === send.producer && other.session === send.session
        ? other.order > send.order
        : send.result === "ok" && other.sentAt > send.endedAt;
    return [...groupBy(reads, keyOf).values()].flatMap((ofKey) => {
      const firstReads = [...new Set(ofKey.map(({ id }) => sends.get(id) as Send))];
      return firstReads.filter((send, i) =>
        firstReads
          .slice(0, i)
          .some((other) => other.partition !== send.partition && isAfter(other, send)),
      );
    });
  }

  /** The records that a group processed, and how many times it processed one again. */
  processedBy(group: string): { readonly processed: number; readonly again: number } {
    const reads = this.reads.filter(
      ({ reader, processed }) => reader === group && processed === "yes",
    );
    const processed = new Set(reads.map(({ id }) => id)).size;
    return { processed, again: reads.length - processed };
  }

  /** Records that were not lost, and that one of these readers moved past and never processed. */
  skippedBy(readers: readonly string[]): Range {
    const count = (isKept: (state: State) => boolean): number => {
      const kept = this.sends.filter(
        (send) =>
          this.stateOf(send) === "stored" || (send.result === "ok" && isKept(this.stateOf(send))),
      );
      return new Set(readers.flatMap((reader) => this.#skipped(reader, kept, isKept))).size;
    };
    return { min: count((state) => state === "stored"), max: count((state) => state !== "lost") };
  }

  #skipped(reader: string, kept: readonly Send[], isKept: (state: State) => boolean): Send[] {
    const reads = this.reads.filter((read) => read.reader === reader && read.result !== "fail");
    const polled = new Set(reads.map(({ id }) => id));
    const done = new Set(reads.filter(({ processed }) => processed !== "no").map(({ id }) => id));
    const processed = reads.filter(
      (read) => read.processed === "yes" && isKept(this.stateOf(read)),
    );
    const positions = this.positions.filter(
      (position) => position.reader === reader && !position.isPoll,
    );
    return kept.filter(({ id, partition, endedAt }) => {
      if (done.has(id)) return false;
      const offset = this.offsetOf(id);
      const reached = [
        ...processed,
        ...positions.filter(({ isCommit }) => !isCommit || polled.has(id)),
      ];
      const ended = Number.isFinite(endedAt) ? endedAt : 0;
      return reached.some(
        (one) => one.partition === partition && one.offset > offset && one.at >= ended,
      );
    });
  }

  /** True if two different records were polled at one offset, or acknowledged there with acks=all. */
  get hasReusedOffset(): boolean {
    const durable = this.acknowledged.filter(
      ({ acks, offset }) => offset !== null && (acks ?? -1) === -1,
    );
    const seen = [
      ...durable,
      ...this.reads.filter(({ result }) => result === "ok"),
      ...[...this.#logs.values()].flat(),
    ];
    const places = groupBy(seen, ({ partition, offset }) => `${partition} ${offset}`);
    return [...places.values()].some((all) => all.some(({ id }) => id !== all[0]?.id));
  }
}
