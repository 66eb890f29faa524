/** Notes what a trial has put at risk, so that a replay does not pass because its faults hit less. */
import type { PartitionView } from "../../observe/state/partition-view.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { MILLISECOND, type Micros } from "../../sim/index.ts";
import type { Trial, TrialOptions } from "../../trial/trial.ts";

export class Exposure {
  #trial: Trial | null = null;
  /** The times at which the faults started. */
  readonly #starts: Micros[] = [];
  #hitsLeader = false;
  #hitsReplica = false;
  /** When a producer first put a record on the network. */
  #sentAt: Micros = Infinity;

  watching(options: TrialOptions): TrialOptions {
    const onWorld = (trial: Trial): void => {
      options.onWorld?.(trial);
      if (this.#trial !== null) return;
      this.#trial = trial;
      trial.world.observers.on("RecordSent", (_o, _node, at) => {
        this.#sentAt = Math.min(this.#sentAt, at);
      });
      trial.world.observers.on("FaultStarted", ({ targets }, _node, at) => {
        // A real fix can change which broker leads after the first fault.
        if (this.#starts.length === 0) {
          const isHit = (id: number): boolean => targets.includes(brokerName(id));
          const partitions = partitionsOf(trial);
          this.#hitsLeader = partitions.some(({ state }) => isHit(state?.leader ?? -1));
          this.#hitsReplica = partitions.some(({ assignment }) => assignment?.replicas.some(isHit));
        }
        this.#starts.push(at);
      });
    };
    return { ...options, onWorld };
  }

  /** Returns what only `recorded` has put at risk, or null. Both trials must have ended. */
  whyLessThan(recorded: Exposure, needsEarlyReads: boolean): string | null {
    const known = recorded.#gaps(needsEarlyReads);
    const gap = this.#gaps(needsEarlyReads).find((own) => !known.includes(own));
    return gap === undefined ? null : `with these settings, ${gap}`;
  }

  /** A real fix can keep consumers from reading during the faults, but not producers from sending. */
  #gaps(needsEarlyReads: boolean): string[] {
    const ops = this.#trial?.recorder.ops.list().filter(({ final }) => !final) ?? [];
    const send = ops.find(({ value }) => value.some(({ f }) => f === "send"));
    const read = ops.find(
      ({ type, value }) =>
        type === "ok" && value.some((op) => op.f === "poll" && op.records.length > 0),
    );
    const [first = Infinity, last = Infinity] = [this.#starts[0], this.#starts.at(-1)];
    // Waiting for a producer ID also delays the first batch, but that comes with a real fix.
    const lingers = this.#trial?.scenario.producers.map(({ config }) =>
      Number(config["linger.ms"] ?? 0),
    );
    const dueAt = (send?.time ?? 0) + Math.max(0, ...(lingers ?? [])) * MILLISECOND;
    const isLingering = this.#sentAt > last && dueAt > last;
    return [
      !this.#hitsLeader && "the first fault hits no leader",
      !this.#hitsReplica && "the first fault hits no replica",
      !(send && send.time <= last) && "no record is sent before the last fault",
      isLingering && "linger.ms holds every record back until after the last fault",
      !read && "no consumer reads a record",
      needsEarlyReads &&
        !(read && read.time <= first) &&
        "no consumer has read a record before the first fault",
    ].filter((gap) => gap !== false);
  }
}

function partitionsOf({ scenario, view }: Trial): PartitionView[] {
  return scenario.topics.flatMap(({ name, partitions }) =>
    Array.from({ length: partitions }, (_, index) => view.partition(name, index)),
  );
}
