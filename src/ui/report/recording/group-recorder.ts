/** Records successful offset commits as columns, because there are too many to store as facts. */
import type { OffsetCommitAnswered } from "../../../model/kafka/coordinator/observations.ts";
import type { Observation } from "../../../sim/index.ts";
import { DeltaColumn } from "./columns.ts";
import type { CommitColumns } from "./format.ts";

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

  /** Returns true if the observation was recorded here, so that it need not be stored as a fact. */
  took(observation: Observation, at: number): boolean {
    if (observation.kind !== "OffsetCommitAnswered") return false;
    const fact = observation as OffsetCommitAnswered;
    if (fact.errorCode !== 0) return false;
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
