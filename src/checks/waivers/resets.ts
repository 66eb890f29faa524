/**
 * Records that `auto.offset.reset` passed over while they were still in the log. Their later removal is not
 * why they were skipped. This only renames the cause of a finding that is waived anyway.
 */
import { formatTime, type Observers } from "../../sim/index.ts";
import type { Subject } from "../finding.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import { topicCreatedAt, Waiver } from "./registry.ts";

export class Resets {
  readonly #resets: Waiver[] = [];

  constructor(observers: Observers, shadow: KafkaShadow) {
    observers.on("ConsumerReset", (o, _node, at) => {
      const partition = shadow.partition(o.topic, o.partition);
      const from = partition.newestLeader?.logStartOffset ?? o.to;
      // A position that is out of range has a cause of its own.
      if (o.from >= 0 || o.to <= from) return;
      const because =
        `consumer ${o.consumer} had no position in ${partition.name} and was reset to offset ${o.to} at ` +
        `${formatTime(at)}, when the log started at ${from}`;
      this.#resets.push(new Waiver("skipped-by-reset", { at, because, partition, from, to: o.to }));
    });
  }

  /** Returns the reset that passed over a removed record, or else `waiver`. */
  rootOf(waiver: Waiver | null, finding: Subject): Waiver | null {
    if (waiver?.id !== "deleted-unread" && waiver?.id !== "compacted-unread") return waiver;
    const { partition, at } = waiver.extent;
    const { offset } = finding;
    if (partition === undefined || offset === undefined) return waiver;
    const reset = this.#resets.find(
      (one) =>
        one.extent.partition === partition &&
        one.waives(finding) &&
        one.reaches(offset) &&
        one.extent.at < at &&
        one.extent.at >= topicCreatedAt(partition, at),
    );
    return reset ?? waiver;
  }
}
