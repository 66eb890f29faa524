/** Decides when the applications have finished their work, after the load has ended. */
import type { Liveness } from "../../../src/cluster/liveness.ts";
import type { GroupStates } from "../../../src/observe/state/group-states.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import { type Micros, parseDuration, SECOND, type World } from "../../../src/sim/index.ts";
import { getOrCreate } from "../../../src/util/maps.ts";

/** Applications are considered done when they have consumed everything, or after a long idle period. */
const QUIET = 5 * SECOND;
export const LONG_QUIET = 65 * SECOND;
/** Without a group, idleness is the only signal. Periodic jobs are assumed to run more often than this. */
const QUIET_ALONE = 15 * SECOND;

/** The longest `idle` of the scenario's applications, or null if none has one. */
export function longestIdle({ apps }: Scenario): Micros | null {
  const all = apps.flatMap(({ idle }) =>
    idle === undefined ? [] : (parseDuration(idle) as Micros),
  );
  return all.length === 0 ? null : Math.max(...all);
}

export class Completion {
  readonly #world: World;
  readonly #liveness: Liveness;
  readonly #groups: GroupStates;
  /** Committed offsets by group, topic and partition. */
  readonly #committed = new Map<string, Map<string, Map<number, number>>>();
  #lastActive: Micros = 0;
  #lastRebalance: Micros = 0;
  /** True once an application has joined a group. */
  hasMembers = false;

  constructor(world: World, liveness: Liveness, groups: GroupStates) {
    this.#world = world;
    this.#liveness = liveness;
    this.#groups = groups;
    world.observers.on("OffsetCommitAnswered", (o) => {
      if (o.errorCode !== ErrorCode.NONE) return;
      const topics = getOrCreate(this.#committed, o.group, () => new Map());
      const offsets = getOrCreate(topics, o.topic, () => new Map<number, number>());
      // Some clients commit the same offset repeatedly, which is not activity.
      if (offsets.get(o.partition) !== o.offset) this.active();
      offsets.set(o.partition, o.offset);
    });
  }

  /** Records activity at this time, which may be in the future. */
  active(at: Micros = this.#world.now): void {
    this.#lastActive = Math.max(this.#lastActive, at);
  }

  /** A group waits for killed members' sessions to expire, even if it has not read anything yet. */
  get isRebalancing(): boolean {
    const { now } = this.#world;
    if (this.#groups.someRebalance) this.#lastRebalance = now;
    return now - this.#lastRebalance < QUIET;
  }

  get idleFor(): Micros {
    return this.#world.now - this.#lastActive;
  }

  /** If `required` is not null, only that idle period counts, because work may be left outside Kafka. */
  isDone(required: Micros | null): boolean {
    if (this.isRebalancing) return false;
    const quiet = this.idleFor;
    if (required !== null) return quiet >= required;
    if (quiet >= LONG_QUIET) return true;
    return (quiet >= QUIET_ALONE && !this.hasMembers) || (quiet >= QUIET && this.#isCaughtUp());
  }

  /** A partition without a committed offset counts too, if its group reads other partitions of the topic. */
  #isCaughtUp(): boolean {
    const liveness = this.#liveness;
    const partitions = liveness.partitions();
    for (const topics of this.#committed.values()) {
      for (const { topic, partition } of partitions) {
        const offsets = topics.get(topic);
        if (offsets === undefined) continue;
        if ((offsets.get(partition) ?? 0) < liveness.readableEnd(topic, partition)) return false;
      }
    }
    return this.#committed.size > 0;
  }
}
