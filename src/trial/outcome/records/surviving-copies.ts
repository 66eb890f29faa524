/** Which records the surviving brokers have, in a cluster that has lost nodes. */
import type { KafkaShadow } from "../../../checks/invariants/shadow/kafka-shadow.ts";
import type { ReplicaShadow } from "../../../checks/invariants/shadow/partition-shadow.ts";
import { getOrCreate } from "../../../util/maps.ts";
import { firstOffsets } from "./deleted-topics.ts";
import { valuesNamed } from "./deletions.ts";
import { partitionOfKey, topicOfKey } from "./topic-incarnations.ts";

export class SurvivingCopies {
  readonly #shadow: KafkaShadow;
  readonly #offsets = new Map<ReplicaShadow, ReadonlyMap<string, number>>();

  /** Returns null if no node is lost. Call it when the trial has ended. */
  static of(shadow: KafkaShadow | undefined): SurvivingCopies | null {
    return shadow?.view.lost.nodes.size ? new SurvivingCopies(shadow) : null;
  }

  private constructor(shadow: KafkaShadow) {
    this.#shadow = shadow;
  }

  /** The IDs of the surviving brokers that have a record. `key` names its partition in the history. */
  holdersOf(key: string, value: string): number[] {
    const { replicas } = this.#shadow.partition(topicOfKey(key), partitionOfKey(key));
    const values = valuesNamed(value);
    return replicas.flatMap((replica) => {
      if (replica === undefined || this.#shadow.view.lost.broker(replica.broker)) return [];
      const offsets = getOrCreate(this.#offsets, replica, () =>
        firstOffsets(replica.log.everything()),
      );
      return values.some((one) => offsets.has(one)) ? replica.broker : [];
    });
  }
}
