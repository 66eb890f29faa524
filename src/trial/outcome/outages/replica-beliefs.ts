/** Records what each replica had been told about its partition, which may lag behind the committed state. */

import type { Span } from "../../../observe/spans.ts";
import type { Micros, Observers } from "../../../sim/index.ts";
import { listOf } from "../../../util/maps.ts";

export interface Belief {
  readonly at: Micros;
  readonly broker: number;
  readonly leader: number;
  readonly leaderEpoch: number;
  /** Null for a follower, and for a leader that has proposed another ISR. */
  readonly isr: readonly number[] | null;
}

interface Report extends Pick<Belief, "broker" | "leaderEpoch"> {
  readonly topic: string;
  readonly partition: number;
}

export class ReplicaBeliefs {
  readonly #partitions = new Map<string, Belief[]>();

  constructor(observers: Observers) {
    for (const kind of ["BecameLeader", "IsrCommitted"] as const)
      observers.on(kind, (report, _node, at) => this.#add(report, report.broker, report.isr, at));
    observers.on("IsrProposed", (report, _node, at) => this.#add(report, report.broker, null, at));
    observers.on("BecameFollower", (report, _node, at) =>
      this.#add(report, report.leader, null, at),
    );
  }

  #add(report: Report, leader: number, isr: Belief["isr"], at: Micros): void {
    const { topic, partition, broker, leaderEpoch } = report;
    listOf(this.#partitions, `${topic}-${partition}`).push({
      at,
      broker,
      leader,
      leaderEpoch,
      isr,
    });
  }

  of(partition: string): readonly Belief[] {
    return this.#partitions.get(partition) ?? [];
  }

  latest(partition: string, replica: number, { from, to }: Span): Belief | undefined {
    return this.#partitions
      .get(partition)
      ?.findLast(({ at, broker }) => broker === replica && at >= from && at <= to);
  }
}
