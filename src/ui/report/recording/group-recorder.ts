/** Records the changes of committed offsets as columns, because there are too many to store as facts. */
import type { OffsetCommitAnswered } from "../../../model/kafka/coordinator/observations.ts";
import type { Observation } from "../../../sim/index.ts";
import type { KnownObservation } from "../../../trial/observation-kinds.ts";
import { DeltaColumn } from "./columns.ts";
import { type CommitColumns, NO_OFFSET } from "./format.ts";

type Commit = Pick<OffsetCommitAnswered, "group" | "topic" | "partition" | "offset">;

export class GroupRecorder {
  readonly #partitions: ReadonlyMap<string, number>;
  readonly #groups: string[] = [];
  readonly #at = new DeltaColumn();
  readonly #offset = new DeltaColumn();
  readonly #group: number[] = [];
  readonly #partition: number[] = [];

  constructor(partitions: readonly string[]) {
    this.#partitions = new Map(partitions.map((name, index) => [name, index]));
  }

  /** Returns true if the observation was recorded here, and need not be stored as a fact too. */
  took(observation: Observation, at: number): boolean {
    const fact = observation as KnownObservation;
    if (fact.kind === "OffsetCommitAnswered") return fact.errorCode === 0 && this.#add(fact, at);
    if (fact.kind === "OffsetsCommittedByTransaction") this.#add(fact, at);
    if (fact.kind === "OffsetsRemoved") this.#add({ ...fact, offset: NO_OFFSET }, at);
    return false;
  }

  #add(fact: Commit, at: number): boolean {
    const partition = this.#partitions.get(`${fact.topic}-${fact.partition}`);
    if (partition === undefined) return false;
    let group = this.#groups.indexOf(fact.group);
    if (group < 0) group = this.#groups.push(fact.group) - 1;
    this.#at.push(at);
    this.#offset.push(fact.offset);
    this.#group.push(group);
    this.#partition.push(partition);
    return true;
  }

  columns(): { readonly commits?: CommitColumns } {
    if (this.#groups.length === 0) return {};
    const commits = {
      groups: this.#groups,
      at: this.#at.values,
      group: this.#group,
      partition: this.#partition,
      offset: this.#offset.values,
    };
    return { commits };
  }
}
