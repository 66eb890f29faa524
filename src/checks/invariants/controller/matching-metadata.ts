/** NodesMatchMetadata: what a node acts on is what the control plane has committed. */

import type { PartitionView } from "../../../observe/state/cluster-view.ts";
import type { Difference } from "../../../observe/state/node-metadata.ts";
import type { Micros } from "../../../sim/index.ts";
import { failure } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { needsIntactMetadata } from "../lost-metadata.ts";
import { METADATA_KEPT } from "../steps/partition-states.ts";

export const MATCHING_METADATA = {
  guarantees: {
    NodesMatchMetadata: {
      description:
        "After healing, each node's metadata and topic settings equal the committed ones. A KRaft broker acts on each demotion and setting that it has applied, even while it shuts down.",
      source: "[MET-4], [MET-5], [CTL-99], [ZK-42]",
      promisedWhen: METADATA_KEPT,
      clauses: [],
      modelOnly:
        "for the metadata cache, and for settings other than retention and min.insync.replicas",
    },
  },
  watch(context) {
    needsIntactMetadata(context, "NodesMatchMetadata");
    watchMatchingMetadata(context);
  },
} satisfies Invariants;

/** A KRaft broker's current process. */
interface Broker {
  applied: number;
  /** The value of `settingsEnd` when its settings were last compared. */
  compared: number;
  /** The end offset of the batch that took each leadership from it. */
  readonly demotions: Map<PartitionView, number>;
}

function watchMatchingMetadata({ observers, kafka, check }: CheckContext): void {
  const rule = check("NodesMatchMetadata");
  const { view } = kafka;
  const metadata = view.nodeMetadata;
  function evaluate(differences: Iterable<Difference>, at: Micros): void {
    if (!metadata.isComparable) return;
    rule.evaluated++;
    for (const { detail, text, broker, controller, partition: of } of differences) {
      rule.fail(at, failure(detail, text), {
        ...(of && { partition: kafka.partition(of.topic, of.partition) }),
        ...(broker !== undefined && { brokers: [broker] }),
        controller,
        excusedAs: detail === "settings" ? "wrong-settings" : "Convergence",
      });
    }
  }
  observers.onStep("ClusterSettled", (_, _node, at) => evaluate(metadata.differences(), at));

  const brokers = new Map<number, Broker>();
  let settingsEnd = 0;
  view.quorum.onCommitted(({ baseOffset, records }) => {
    if (records.some(({ type }) => type === "Config" || type === "Topic"))
      settingsEnd = baseOffset + records.length;
  });
  view.onState((partition, before) => {
    if (before !== null && before.leader !== partition.state?.leader)
      brokers.get(before.leader)?.demotions.set(partition, view.quorum.endOffset);
  });
  observers.on("BrokerStarting", ({ broker }) => {
    brokers.set(broker, { applied: 0, compared: 0, demotions: new Map() });
  });
  // The effects of one update are complete when the broker reports the next.
  observers.on("MetadataApplied", ({ broker: id, offset }, _node, at) => {
    const broker = brokers.get(id);
    if (broker === undefined) return;
    if (broker.compared < settingsEnd && settingsEnd <= broker.applied) {
      broker.compared = settingsEnd;
      evaluate(metadata.ofSettings(id), at);
    }
    for (const [partition, end] of broker.demotions) {
      if (end > broker.applied) continue;
      broker.demotions.delete(partition);
      evaluate(metadata.ofRole(id, partition), at);
    }
    broker.applied = offset;
  });
}
