/** The last phase of a trial, which reads every partition from its start. */

import { every } from "../../cluster/convergence.ts";
import type { Liveness } from "../../cluster/liveness.ts";
import type { ConsumerRecord, TopicPartition } from "../../model/clients/api.ts";
import { clusterFacts } from "../../scenario/facts.ts";
import { SECOND, type SimNode, type World } from "../../sim/index.ts";
import { addFinalReader, type ClientParts } from "../assemble/clients.ts";
import type { Participant } from "../participant.ts";
import type { Members } from "./group-liveness.ts";

/** How long to wait without progress. A log with small segments needs many fetches. */
const PATIENCE = 120 * SECOND;

/**
 * Returns the partitions that can never have a leader again. They have no ISR, no eligible replica and no
 * last known leader, and the scenario has no unclean election.
 */
export function unelectable({
  cluster,
  scenario,
}: Pick<ClientParts, "cluster" | "scenario">): TopicPartition[] {
  const offline = [...cluster.view.topics.values()]
    .flat()
    .filter(({ state }) => state?.isr.length === 0 && state.eligible === undefined);
  const facts = clusterFacts(scenario);
  return [facts, ...facts.topics].some((one) => one.uncleanLeaderElection) ? [] : offline;
}

export class FinalReads {
  readonly reader: SimNode;
  readonly #parts: ClientParts;
  readonly #liveness: Liveness;
  readonly #participants: readonly Participant[];
  /** Group members keep running until the final reads start. */
  readonly #members: Members;
  readonly #control = { stopped: false };
  /** Next offset to read, by partition name. */
  readonly #progress = new Map<string, number>();
  /** Filled in when the reads start. */
  readonly #partitions: TopicPartition[] = [];
  readonly #records: ConsumerRecord<string | null, string | null>[] = [];
  /** End offsets when the reads finished. Later writes do not have to be read. */
  readonly #ends = new Map<string, number>();
  #begun = false;

  constructor(
    parts: ClientParts & { readonly hasOutsiders: boolean },
    liveness: Liveness,
    participants: readonly Participant[],
  ) {
    this.#parts = parts;
    this.#liveness = liveness;
    this.#participants = participants;
    this.#members = parts.members;
    this.reader = addFinalReader({
      ...parts,
      control: this.#control,
      progress: this.#progress,
      partitions: this.#partitions,
      keep: this.#records,
    });
  }

  /**
   * Reads until everything is read or progress stops. `keepsMembers` leaves group members running
   * for the recovery probe.
   */
  run(world: World, isStopped: () => boolean, keepsMembers: boolean): void {
    this.#parts.readers.stopped = true;
    this.#parts.readers.onRound = null;
    this.#members.stopped = !keepsMembers;
    this.#begun = true;
    this.#partitions.push(...this.#liveness.partitions(), ...this.#liveness.forgotten());
    if (this.#partitions.length > 0) world.start(this.reader);
    // On real Kafka, waiting for these would cost as much as several trials.
    const offline = this.#parts.cluster.real === undefined ? [] : unelectable(this.#parts);
    const awaited = this.#partitions.filter(
      (one) =>
        !offline.some(({ topic, partition }) => topic === one.topic && partition === one.partition),
    );
    const isDone = () =>
      isStopped() || awaited.every((one) => this.hasRead(one.topic, one.partition));
    let before: number;
    do {
      before = this.#position();
      world.runUntilCondition(every(20, isDone), world.now + PATIENCE);
    } while (!isDone() && this.#position() > before);
    this.#control.stopped = true;
    for (const { topic, partition } of this.#partitions) {
      this.#ends.set(`${topic}-${partition}`, this.#liveness.readableEnd(topic, partition));
    }
    for (const participant of this.#participants) participant.check?.(this.#records, isStopped);
  }

  #position(): number {
    let sum = 0;
    for (const offset of this.#progress.values()) sum += offset;
    return sum;
  }

  /** False if the trial ended before the reads did, or if no partition was left to read. */
  get hasEnded(): boolean {
    return this.#ends.size > 0;
  }

  get complete(): boolean {
    return this.#partitions.every(({ topic, partition }) => this.hasRead(topic, partition));
  }

  /** True if the read of a partition got stuck at or before an offset. */
  stoppedBefore(topic: string, partition: number, offset: number): boolean {
    const reached = this.#progress.get(`${topic}-${partition}`) ?? 0;
    return !this.hasRead(topic, partition) && reached <= offset;
  }

  /** True if the partition was read to its end. */
  hasRead(topic: string, partition: number): boolean {
    const name = `${topic}-${partition}`;
    const end = this.#ends.get(name) ?? this.#liveness.readableEnd(topic, partition);
    return this.#begun && (this.#progress.get(name) ?? 0) >= end;
  }
}
