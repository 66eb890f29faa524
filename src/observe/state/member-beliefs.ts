/** The partitions that each group member believes it owns, whatever its coordinator has decided since. */
import type { TopicPartition } from "../../model/clients/api.ts";
import type { Micros, Observers } from "../../sim/index.ts";
import { mapIn } from "../../util/maps.ts";

export interface MemberView {
  readonly group: string;
  /** Client ID. */
  readonly consumer: string;
  /** By partition name, each with the generation in which it was assigned. */
  readonly held: Map<string, TopicPartition & { readonly generation: number }>;
  /** By partition name. It is infinite while `onPartitionsAssigned` runs. */
  readonly readsSince: Map<string, Micros>;
  /** Its last assignment, which an eager member still claims after it has revoked it. */
  claimed: readonly TopicPartition[];
  /** Differs from `group` only if the node has consumers in several groups. */
  latestGroup: string;
  status: "running" | "paused" | "dead";
}

/** `reads` is true if the consumer starts reading the partition, and false if it stops. */
type ReadingChange = TopicPartition & { group: string; consumer: string; reads: boolean };

export class MemberBeliefs {
  /** A dead member stays until its node restarts. */
  readonly byNode = new Map<number, MemberView>();
  readonly #byGroup = new Map<string, Map<number, Map<string, TopicPartition>>>();
  /** By group, topic and partition: when a member was last assigned it. */
  readonly assignedAt = new Map<string, Map<string, Map<number, Micros>>>();
  readonly #listeners: ((change: ReadingChange, at: Micros) => void)[] = [];

  constructor(observers: Observers) {
    observers.on("AssignmentChanged", ({ group, consumer, generation, ...o }, node, at) => {
      const fresh = { group, consumer, held: new Map(), readsSince: new Map(), latestGroup: group };
      const member = this.byNode.get(node) ?? { ...fresh, claimed: [], status: "running" };
      this.byNode.set(node, member);
      member.latestGroup = group;
      const inGroup = this.#byGroup.get(group)?.get(node) ?? new Map();
      this.#byGroup.set(group, (this.#byGroup.get(group) ?? new Map()).set(node, inGroup));
      const reads = o.change === "assigned";
      for (const { topic, partition } of o.partitions) {
        const name = `${topic}-${partition}`;
        for (const own of [member.held, inGroup]) {
          if (reads) own.set(name, { topic, partition, generation });
          else own.delete(name);
        }
        if (reads) mapIn(mapIn(this.assignedAt, group), topic).set(partition, at);
        if (reads) member.readsSince.set(name, at);
        else member.readsSince.delete(name);
      }
      if (reads) member.claimed = [...member.held.values()];
      this.#notify(member, o.partitions, reads, at);
    });
    observers.onStep("AssignedCallbackStep", ({ partitions, hasReturned }, node, at) => {
      for (const { topic, partition } of partitions)
        this.byNode.get(node)?.readsSince.set(`${topic}-${partition}`, hasReturned ? at : Infinity);
    });
    observers.on("NodeStarted", (_, node) => {
      for (const nodes of [this.byNode, ...this.#byGroup.values()]) nodes.delete(node);
    });
    const becomes = (status: MemberView["status"]) => (_: unknown, node: number, at: Micros) => {
      const member = this.byNode.get(node);
      if (member === undefined) return;
      const [read, reads] = [member.status === "running", status === "running"];
      member.status = status;
      const places = this.ownedIn(member.latestGroup).get(node)?.values() ?? [];
      if (read !== reads) this.#notify(member, places, reads, at);
    };
    observers.on("NodePaused", becomes("paused"));
    observers.on("NodeResumed", becomes("running"));
    for (const kind of ["NodeKilled", "NodeExited", "NodePoweredOff"] as const)
      observers.on(kind, becomes("dead"));
  }

  /** A dead or paused member reads nothing. A resumed one reads its old partitions again. */
  onReading(listener: (change: ReadingChange, at: Micros) => void): void {
    this.#listeners.push(listener);
  }

  /** What each node believes it owns in one group, by partition name. */
  ownedIn(group: string): ReadonlyMap<number, ReadonlyMap<string, TopicPartition>> {
    return this.#byGroup.get(group) ?? new Map();
  }

  /** The members whose processes exist, including paused ones. */
  get living(): MemberView[] {
    return [...this.byNode.values()].filter(({ status }) => status !== "dead");
  }

  #notify(member: MemberView, places: Iterable<TopicPartition>, reads: boolean, at: Micros): void {
    const change = { group: member.latestGroup, consumer: member.consumer, reads };
    for (const { topic, partition } of places)
      for (const listener of this.#listeners) listener({ ...change, topic, partition }, at);
  }
}
