/** Finds the spans in which a producer's sends to a partition waited or failed, and none was acknowledged. */

import { TRANSACTIONS_TOPIC } from "../../../model/protocol/internal-topics.ts";
import { OUTAGE_FROM, type Span } from "../../../observe/spans.ts";
import { type Micros, SECOND } from "../../../sim/index.ts";
import { distinctBy } from "../../../util/group-by.ts";
import { listOf } from "../../../util/maps.ts";
import type { Initialization } from "../../../workloads/history-recorder.ts";
import type { ClusterWatch } from "../health/cluster-watch.ts";
import { partitionNameOf } from "../records/topic-incarnations.ts";
import { outagesWithin, type Stall } from "./stall.ts";

/** The state of one producer on one partition. */
interface Writing {
  open: number;
  /** When the current stall started, or -1. */
  since: Micros;
  /** When the last send ended. */
  endedAt: Micros;
  /** When the producer sent again after a failure had left nothing in flight for a second, or -1. */
  resumedAt: Micros;
}

/** Shorter delays are not counted as failovers. */
const FAILOVER_FROM: Micros = 20_000;
/** The first write to a new partition waits for the followers to find the leader [REP-83]. */
const NEW_PARTITION: Micros = 2 * SECOND;
/** A pause this long between a failed send and the next one says nothing about the cluster. */
const UNTRIED_FROM: Micros = 5 * SECOND;

/** A call of `initTransactions` also ends with its process. Returns Infinity if it is still pending. */
export function initializationEnd(
  { client, from, to }: Initialization,
  watch: ClusterWatch,
): Micros {
  const exit = watch.stopsOf(client).find(({ state, at }) => state === "down" && at >= from);
  return Math.min(to, exit?.at ?? Infinity);
}

/** Returns the outages of producers in `initTransactions`. Their partition is that of the coordinator. */
export function initializationStalls(
  initializations: readonly Initialization[],
  watch: ClusterWatch,
  end: Micros,
): Stall[] {
  return initializations.flatMap((initialization, i) => {
    const { client, transactionalId, from } = initialization;
    const to = Math.min(initializationEnd(initialization, watch), end);
    const isFirst = initializations.findIndex((other) => other.client === client) === i;
    if (isFirst && to - from < NEW_PARTITION) return [];
    const partition =
      watch.homeOf(TRANSACTIONS_TOPIC, transactionalId) ?? `${TRANSACTIONS_TOPIC}-0`;
    const stall: Stall = { of: "writes", client, partition, from, to, lastGood: from };
    return outagesWithin(stall, watch.stoppedSpans(client));
  });
}

export class WriteStalls {
  readonly #clients: readonly string[];
  readonly #partitions: readonly string[];
  readonly #watch: ClusterWatch;
  readonly #writing = new Map<number, Writing>();
  /** Time of the first acknowledgment, by partition. */
  readonly #firstWritten = new Map<number, Micros>();
  readonly #idle = new Map<number, Span[]>();
  readonly outages: Stall[] = [];
  /** The durations of the stalls that spanned a change of leader. */
  readonly failovers: Micros[] = [];

  /** The other methods take indexes into the two lists. */
  constructor(clients: readonly string[], partitions: readonly string[], watch: ClusterWatch) {
    this.#clients = clients;
    this.#partitions = partitions;
    this.#watch = watch;
  }

  /** The combinations of producer and partition that had any sends. */
  get pairs(): Pick<Stall, "client" | "partition">[] {
    const all = [...this.#writing.keys()].map((pair) => this.#names(pair));
    return distinctBy(all, ({ client, partition }) => `${partition} ${client}`);
  }

  sent(client: number, partition: number, at: Micros): void {
    const pair = this.#pair(client, partition);
    let writing = this.#writing.get(pair);
    if (writing === undefined) {
      this.#writing.set(pair, (writing = { open: 0, since: -1, endedAt: at, resumedAt: -1 }));
    }
    if (writing.since < 0) writing.since = at;
    else if (writing.open === 0) writing.resumedAt = at - writing.endedAt >= OUTAGE_FROM ? at : -1;
    if (writing.open === 0 && writing.resumedAt === at)
      listOf(this.#idle, pair).push({ from: writing.endedAt, to: at });
    writing.open++;
  }

  acknowledged(client: number, partition: number, at: Micros): void {
    const pair = this.#pair(client, partition);
    const writing = this.#writing.get(pair);
    if (writing === undefined) return;
    const { since, resumedAt, endedAt } = writing;
    writing.open--;
    writing.endedAt = at;
    writing.since = writing.open > 0 ? at : -1;
    writing.resumedAt = -1;
    const firstWritten = this.#firstWritten.get(partition);
    if (firstWritten === undefined) this.#firstWritten.set(partition, at);
    if (since < 0 || at - since < FAILOVER_FROM) return;
    if (since < (firstWritten ?? at) && at - since < NEW_PARTITION) return;
    // If a much later send succeeds at once, nothing shows that the outage lasted until then.
    const to = resumedAt > endedAt && at - resumedAt < OUTAGE_FROM ? endedAt : at;
    this.#add(pair, since, to);
    const name = partitionNameOf(this.#partitions[partition] as string);
    if (to === at && this.#watch.electedWithin(name, since, at)) this.failovers.push(at - since);
  }

  failed(client: number, partition: number, at: Micros): void {
    const writing = this.#writing.get(this.#pair(client, partition));
    if (writing === undefined) return;
    writing.open--;
    writing.endedAt = at;
  }

  /** The client died or aborted its transaction, so it is no longer trying. */
  abandoned(client: number, partition: number, at: Micros): void {
    const pair = this.#pair(client, partition);
    const writing = this.#writing.get(pair);
    if (writing === undefined || --writing.open > 0) return;
    const isNew = writing.since < (this.#firstWritten.get(partition) ?? at);
    if (!isNew || at - writing.since >= NEW_PARTITION) this.#add(pair, writing.since, at);
    writing.since = -1;
    writing.resumedAt = -1;
  }

  /** Closes the stalls that never ended. */
  finish(end: Micros): void {
    for (const [pair, { open, since, endedAt }] of this.#writing) {
      if (since >= 0) this.#add(pair, since, open > 0 ? end : endedAt);
    }
  }

  #pair(client: number, partition: number): number {
    return partition * this.#clients.length + client;
  }

  #add(pair: number, from: Micros, to: Micros): void {
    if (to - from < OUTAGE_FROM) return;
    const idle = (this.#idle.get(pair) ?? []).filter((span) => span.to > from);
    const stall: Stall = { of: "writes", ...this.#names(pair), from, to, lastGood: from, idle };
    const untried = idle.filter((span) => span.to - span.from >= UNTRIED_FROM);
    for (const part of outagesWithin(stall, untried))
      this.outages.push(...outagesWithin(part, this.#watch.stoppedSpans(stall.client)));
  }

  #names(pair: number): Pick<Stall, "partition" | "client"> {
    const { length } = this.#clients;
    const partition = partitionNameOf(this.#partitions[Math.floor(pair / length)] as string);
    return { partition, client: this.#clients[pair % length] as string };
  }
}
