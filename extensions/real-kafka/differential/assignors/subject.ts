/**
 * Differential subject for the consumer assignors: a group whose members join, leave and miss
 * rebalances.
 */
import {
  compareText,
  type GroupAssignment,
  type GroupMember,
} from "../../../../src/model/clients/consumer/group/assignors.ts";
import {
  AssignmentFailed,
  encodeHeld,
} from "../../../../src/model/clients/consumer/group/sticky-assignor.ts";
import {
  STRATEGIES,
  type StrategyName,
} from "../../../../src/model/clients/consumer/group/strategies.ts";
import type { GroupPartition } from "../../../../src/model/protocol/consumer-protocol.ts";
import type { RandomStream } from "../../../../src/sim/index.ts";
import type { Draws, ModelSide, RandomStep, Setup, Subject } from "../subject.ts";

export type AssignorStep = RandomStep &
  (
    | { readonly kind: "topic"; readonly name: string; readonly partitions: number }
    | { readonly kind: "leave"; readonly name: string }
    | {
        readonly kind: "member";
        readonly name: string;
        readonly topics: string;
        readonly instance?: string;
      }
    | { readonly kind: "rebalance"; readonly misses?: string }
  );

interface Member {
  readonly topics: readonly string[];
  readonly instance: string | null;
  readonly owned: readonly GroupPartition[];
  readonly generation: number;
}

export class AssignorsModel implements ModelSide<AssignorStep> {
  readonly #strategy: StrategyName;
  readonly #topics = new Map<string, number>();
  readonly #members = new Map<string, Member>();
  #generation = 0;

  constructor(setup: Setup) {
    this.#strategy = setup["assignor"] as StrategyName;
  }

  decide(step: AssignorStep): string {
    switch (step.kind) {
      case "topic":
        this.#topics.set(step.name, step.partitions);
        break;
      case "leave":
        this.#members.delete(step.name);
        break;
      case "member": {
        const { owned = [], generation = -1 } = this.#members.get(step.name) ?? {};
        const topics = step.topics.split(",");
        this.#members.set(step.name, {
          topics,
          instance: step.instance ?? null,
          owned,
          generation,
        });
        break;
      }
      case "rebalance":
        return this.#rebalance(step.misses?.split(",") ?? []);
    }
    return "ok";
  }

  /** A member that misses the rebalance keeps its previous assignment. */
  #rebalance(missing: readonly string[]): string {
    if (this.#members.size === 0) return "ok";
    this.#generation++;
    const members = [...this.#members].map(([name, member]) => asMember(name, member));
    let assignment: GroupAssignment;
    try {
      assignment = STRATEGIES[this.#strategy].assign(this.#topics, members);
    } catch (error) {
      if (error instanceof AssignmentFailed) return "fault";
      throw error;
    }
    for (const [name, member] of this.#members) {
      if (missing.includes(name)) continue;
      const owned = assignment.get(name) ?? [];
      this.#members.set(name, { ...member, owned, generation: this.#generation });
    }
    return "ok";
  }

  state(): string {
    return [...this.#members]
      .sort(([a], [b]) => compareText(a, b))
      .map(([name, { owned, generation }]) => {
        const partitions = [...owned]
          .sort((a, b) => compareText(a.topic, b.topic) || a.partition - b.partition)
          .map(({ topic, partition }) => `${topic}-${partition}`);
        return `${name} generation=${generation} owned=${partitions}`;
      })
      .join(" | ");
  }
}

function asMember(memberId: string, { topics, instance, owned, generation }: Member): GroupMember {
  const userData = generation < 0 ? null : encodeHeld({ partitions: owned, generation });
  const subscription = { ownedPartitions: owned, generationId: generation, rackId: null, userData };
  return { memberId, groupInstanceId: instance, subscription: { ...subscription, topics } };
}

const TOPICS = ["a", "b", "c"] as const;
const MEMBERS = ["m1", "m2", "m3", "m4", "m5"] as const;

function some<T>(random: RandomStream, all: readonly T[]): T[] {
  const chosen = all.filter(() => random.chance(1, 2));
  return chosen.length > 0 ? chosen : [random.pick(all)];
}

function draw({ random, setup }: Draws) {
  const name = random.pick(MEMBERS);
  const kind = random.below(10);
  let step: AssignorStep;
  if (kind < 2) {
    step = { kind: "topic", name: random.pick(TOPICS), partitions: random.between(1, 9) };
  } else if (kind < 5) {
    // With unequal subscriptions the sticky assignors use a heuristic. The model's result is
    // equally balanced but differs.
    const isSticky = `${setup["assignor"]}`.includes("sticky");
    const topics = (isSticky ? TOPICS : some(random, TOPICS)).join();
    const instance = random.chance(1, 4) ? `i${name}` : undefined;
    step = { kind: "member", name, topics, ...(instance === undefined ? {} : { instance }) };
  } else if (kind < 6) step = { kind: "leave", name };
  else if (random.chance(1, 4)) {
    step = { kind: "rebalance", misses: some(random, MEMBERS).join() };
  } else step = { kind: "rebalance" };
  return { on: () => step };
}

export const ASSIGNORS: Subject<AssignorStep, AssignorsModel> = {
  name: "assignors",
  classes: "RangeAssignor, RoundRobinAssignor, StickyAssignor, CooperativeStickyAssignor",
  main: "org.apache.kafka.clients.consumer.Assignors",
  releases: { "4.4.0": "", "3.9.2": "" },
  setup: (random) => ({ assignor: random.pick(Object.keys(STRATEGIES)) }),
  open: (setup) => new AssignorsModel(setup),
  draw,
};
