/**
 * What a history says about each record, in the plainest form. The recount must not share the
 * product's assumptions, so this folder imports nothing from it but the type of an op.
 */
import type { Op } from "../../src/observe/history/history.ts";

/** What the scenario says about the client behind a process number. */
export interface Client {
  readonly name: string;
  readonly group?: string;
  /** For a group member, the topics that it subscribes to. */
  readonly topics?: readonly string[];
  /** True for a member of a stream application with exactly-once processing. */
  readonly usesTransactions?: boolean;
}

export interface Span {
  readonly from: number;
  readonly to: number;
}

/** What was removed from a partition on purpose. */
export interface Removal {
  /** The highest log start offset that any replica had. */
  readonly below: number;
  readonly isCompacted: boolean;
  /** A leader started below records that were already removed, so an offset can have been removed twice. */
  readonly isRewound: boolean;
}

export interface RecountInput {
  readonly history: readonly Op[];
  /** Returns null for a process that is none of the scenario's clients, such as the final reader. */
  clientOf(process: number): Client | null;
  readonly members: readonly Client[];
  /** When a client was down or paused. */
  stopped(client: string): readonly Span[];
  removal(partition: string): Removal;
  /** The waits in `initTransactions`, which are not in the history. */
  readonly initializations: readonly (Span & { readonly client: string })[];
  /** True if the final reads may have failed. */
  readonly isStuck: boolean;
  /** When the faults and the load started, and when they stopped. */
  readonly load: Span;
  /** When the final reads started, and when the trial ended. */
  readonly finalReads: Span;
  /** How long a new group may take for its first rebalance. */
  readonly joining: number;
}

/** The history cannot decide everything. A figure is right if it is in this range. */
export interface Range {
  readonly min: number;
  readonly max: number;
}

export interface Send {
  /** The partition and the value, which together identify a record. */
  readonly id: string;
  readonly partition: string;
  readonly value: string;
  readonly producer: string;
  /** How often the producer had crashed with sends in flight before this one. */
  readonly session: number;
  readonly sentAt: number;
  readonly endedAt: number;
  readonly result: Op["type"];
  readonly error: string | undefined;
  readonly acks: number | undefined;
  /** The index of the op that ended it. */
  readonly index: number;
  readonly recordKey: string | undefined;
  readonly offset: number | null;
  readonly isTransactional: boolean;
  /** True for the result of a stream application's transaction. */
  readonly isOfRound: boolean;
  /** Its position among all sends. */
  readonly order: number;
}

export interface Read {
  readonly id: string;
  readonly partition: string;
  readonly offset: number;
  /** The group, or else the consumer. */
  readonly reader: string;
  readonly index: number;
  readonly at: number;
  readonly isFinal: boolean;
  /** The result of its poll or transaction. */
  readonly result: Op["type"];
  /** `maybe` if the trial ended during the work, or the result of the transaction is unknown. */
  processed: "yes" | "no" | "maybe";
}

/** An offset that a reader committed, or at which it was after an empty poll. */
export interface Position {
  readonly reader: string;
  readonly partition: string;
  readonly offset: number;
  readonly index: number;
  readonly at: number;
  readonly isCommit: boolean;
  /** True if it stands for a poll within a transaction. */
  readonly isPoll: boolean;
}

export const topicOf = (partition: string): string => partition.replace(/(@\d+)?-\d+$/, "");

export function sendsOf({ history, clientOf }: RecountInput): Send[] {
  const invocations = new Map<number, Op>();
  const crashes = history.filter(({ error, f }) => error === "CLIENT_CRASHED" && f !== "process");
  const sends: Send[] = [];
  const add = (invocation: Op, completion: Op): void => {
    for (const [i, part] of completion.value.entries()) {
      if (part.f !== "send") continue;
      sends.push({
        id: `${part.key} ${part.value}`,
        partition: part.key,
        value: part.value,
        producer: clientOf(completion.process)?.name ?? "",
        session: crashes.filter(
          ({ index, process }) =>
            index < invocation.index &&
            clientOf(process)?.name === clientOf(invocation.process)?.name,
        ).length,
        sentAt: invocation.time,
        endedAt: completion === invocation ? Number.POSITIVE_INFINITY : completion.time,
        result: completion.type,
        error: completion.error,
        acks: completion.acks,
        index: completion.index,
        recordKey: part.recordKey,
        offset: part.offset,
        isOfRound: completion.value[0]?.f === "poll",
        isTransactional: completion.f === "txn",
        order: invocation.index * 1e6 + i,
      });
    }
  };
  for (const op of history) {
    // Only the checkers need the copies that a retry left in a recreated topic.
    if (clientOf(op.process) === null) continue;
    const invocation = invocations.get(op.process);
    if (op.type === "invoke") invocations.set(op.process, op);
    else if (invocation !== undefined) add(invocation, op);
    if (op.type !== "invoke") invocations.delete(op.process);
  }
  for (const open of invocations.values()) add(open, open);
  return sends.sort((a, b) => a.order - b.order);
}

export function readsOf({ history, clientOf }: RecountInput): Read[] {
  const reads: Read[] = [];
  const lastPoll = new Map<number, Read[]>();
  for (const op of history) {
    if (op.type === "invoke") continue;
    const client = clientOf(op.process);
    const worked = op.f === "process" ? (lastPoll.get(op.process) ?? []) : [];
    for (const [i, read] of worked.entries()) {
      if (i < (op.count ?? worked.length)) read.processed = "yes";
      else if (op.error === "TRIAL_ENDED") read.processed = "maybe";
    }
    // The members of `consumers:` are named c1, c2 and so on, and only they record their processing.
    const isWorkLater = client?.group !== undefined && client.name.startsWith("c");
    const polled = op.value
      .flatMap((part) => (part.f === "poll" ? part.records : []))
      .map(
        ({ key, value, offset }): Read => ({
          id: `${key} ${value}`,
          partition: key,
          offset,
          reader: client?.group ?? client?.name ?? "",
          index: op.index,
          at: op.time,
          isFinal: op.final === true,
          result: op.type,
          processed: op.type === "info" ? "maybe" : op.type === "ok" && !isWorkLater ? "yes" : "no",
        }),
      );
    if (polled.length > 0) lastPoll.set(op.process, polled);
    reads.push(...polled);
  }
  return reads;
}

export function positionsOf({ history, clientOf }: RecountInput): Position[] {
  return history.flatMap(({ f, type, process, offsets = [], index, time: at }) => {
    if (type !== "ok" || f === "txn") return [];
    const reader = clientOf(process)?.group ?? clientOf(process)?.name ?? "";
    return offsets.map(({ key, offset }) => ({
      reader,
      partition: key,
      offset,
      index,
      at,
      isCommit: f !== "position",
      isPoll: clientOf(process)?.usesTransactions === true,
    }));
  });
}

export function groupBy<Item>(
  items: Iterable<Item>,
  by: (item: Item) => string,
): Map<string, Item[]> {
  const groups = new Map<string, Item[]>();
  for (const item of items) {
    const group = groups.get(by(item));
    if (group === undefined) groups.set(by(item), [item]);
    else group.push(item);
  }
  return groups;
}
