/**
 * ExcusesHaveCauses: other checks stop expecting something of a broker that has given up a partition,
 * deleted records or shut down. So each of those needs a cause outside the broker.
 */

import type { BrokerConfigured } from "../../../model/kafka/duty-steps.ts";
import { MILLISECOND, type Micros, SECOND } from "../../../sim/index.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { needsIntactMetadata } from "../lost-metadata.ts";
import { beginsTopic, type ReplicaShadow } from "../shadow/partition-shadow.ts";
import { METADATA_KEPT } from "../steps/partition-states.ts";
import { evaluate, replicaOf, replicaRule, stepRule } from "../steps/step-rule.ts";
import { watchMetadataExcuses } from "./metadata-excuses.ts";

export const EXCUSES = {
  guarantees: {
    ExcusesHaveCauses: stepRule(
      "A node gives up a replica, a log directory, a marker or a task, takes a leader for dead, deletes records on request, ends its controlled shutdown or exits only for a cause outside itself.",
      "[REP-83], [REP-111], [CTL-76], [CTL-95], [BRK-13]",
      METADATA_KEPT,
    ),
  },
  watch(context) {
    needsIntactMetadata(context, "ExcusesHaveCauses");
    const brokers = new Map<number, Broker>();
    context.observers.onStep(
      "BrokerConfigured",
      (step, node) => void brokers.set(node, { ...step }),
    );
    // A process can get a signal before it has read its settings.
    context.observers.on("NodeStarted", (_, node) => void brokers.delete(node));
    watchReplicas(context, brokers);
    watchDeletions(context, brokers);
    watchDisks(context, brokers);
    watchShutdowns(context, brokers);
    watchMetadataExcuses(context);
  },
} satisfies Invariants;

/** The current process of one of the model's brokers. */
interface Broker extends BrokerConfigured {
  hasServed?: boolean;
  stoppingSince?: Micros;
  /** The controller has moved its leaderships since it got SIGTERM. */
  isReleased?: boolean;
  mayExit?: boolean;
}

/** By node. */
type Brokers = ReadonlyMap<number, Broker>;

function watchReplicas({ observers, kafka, check }: CheckContext, brokers: Brokers): void {
  const rule = replicaRule(kafka, check("ExcusesHaveCauses"));
  const applies = (node: number): boolean =>
    brokers.has(node) && kafka.view.nodeMetadata.isComparable;
  let firstOffset: number | undefined;
  observers.onStep("FetchResponseApplied", (step) => {
    firstOffset = step.firstOffset;
  });
  observers.on("FollowerFailed", (o, node, at) => {
    if (!applies(node)) return;
    if (o.reason === "fenced") {
      const { writes } = kafka.partition(o.topic, o.partition);
      const isFenced = writes.some(({ state }) => state.leaderEpoch > o.leaderEpoch);
      rule(
        o,
        at,
        isFenced ? null : `stopped fetching, although no leader epoch follows ${o.leaderEpoch}`,
      );
    } else if (o.reason === "append") {
      const fits = firstOffset === replicaOf(kafka, o).log.end;
      rule(o, at, fits ? "stopped fetching, although the leader's records continue its log" : null);
    }
  });
  observers.on("StrayReplica", (o, node, at) => {
    if (!applies(node)) return;
    const isRecreated = kafka.partition(o.topic, o.partition).writes.filter(beginsTopic).length > 1;
    rule(o, at, isRecreated ? null : "rejected its role, although the topic was never recreated");
  });
}

function watchDeletions({ observers, kafka, check }: CheckContext, brokers: Brokers): void {
  const rule = replicaRule(kafka, check("ExcusesHaveCauses"));
  const requested = new Map<ReplicaShadow, number>();
  observers.onStep("RequestHandled", ({ frame, isDone }, node) => {
    if (isDone || frame.api !== "DeleteRecords") return;
    requested.clear();
    for (const { name, partitions } of frame.body.topics) {
      for (const { partitionIndex, offset } of partitions) {
        if (kafka.partitionsOf(name).every((one) => one.partition !== partitionIndex)) continue;
        const replica = kafka
          .partition(name, partitionIndex)
          .replica(brokers.get(node)?.broker ?? 0);
        const end = offset === -1 ? replica.highWatermark : offset;
        requested.set(replica, Math.max(end, requested.get(replica) ?? 0));
      }
    }
  });
  observers.on("LogStartMoved", (o, node, at) => {
    if (o.reason !== "deleteRecords" || !brokers.has(node)) return;
    const isRequested = o.logStartOffset <= (requested.get(replicaOf(kafka, o)) ?? 0);
    rule(
      o,
      at,
      isRequested
        ? null
        : `deleted its log up to offset ${o.logStartOffset}, which no request asked for`,
    );
  });
}

function watchDisks({ observers, check }: CheckContext, brokers: Brokers): void {
  const rule = check("ExcusesHaveCauses");
  const failing = new Set<number>();
  observers.on("NodeStarted", (_, node) => void failing.delete(node));
  observers.onStep("DiskRejectedWrite", (_, node) => void failing.add(node));
  observers.on("LogDirectoryFailed", ({ broker, directory }, node, at) => {
    const problem = `broker ${broker} took ${directory} offline, although its disk has rejected no write`;
    if (brokers.has(node)) evaluate(rule, at, failing.has(node) ? null : problem);
  });
}

const KRAFT_SHUTDOWN_TIMEOUT = 300 * SECOND;

function watchShutdowns({ observers, kafka, facts, check }: CheckContext, brokers: Brokers): void {
  const rule = check("ExcusesHaveCauses");
  const { view } = kafka;
  const note = (node: number | undefined, fields: Partial<Broker>): void =>
    void Object.assign(brokers.get(node ?? -1) ?? {}, fields);
  observers.onStep("RequestHandled", (_, node) => {
    const broker = brokers.get(node);
    if (broker !== undefined) broker.hasServed = true;
  });
  observers.on("NodeStopping", (_, node, at) => {
    const broker = brokers.get(node);
    if (broker === undefined || broker.stoppingSince !== undefined) return;
    note(node, { stoppingSince: at, isReleased: !view.liveBrokers.has(broker.broker) });
  });
  view.onRegistration((broker, isLive) => {
    if (!isLive) note(kafka.nodes.get(broker), { isReleased: true });
  });
  observers.on("ControlledShutdownServed", ({ stopping, remaining }) => {
    if (remaining === 0) note(kafka.nodes.get(stopping), { isReleased: true });
  });
  for (const kind of ["LogDirectoryFailed", "QuorumNodeHalted"] as const) {
    observers.on(kind, (_, node) => note(node, { mayExit: true }));
  }
  const stopsServing = (_: unknown, node: number, at: Micros): void => {
    const broker = brokers.get(node);
    if (broker?.hasServed !== true || broker.mayExit || !view.nodeMetadata.isComparable) return;
    broker.mayExit = true;
    evaluate(rule, at, shutdownProblem(broker, facts.features.kraft === true, at));
  };
  observers.onStep("BrokerClosing", stopsServing);
  observers.on("NodeExited", stopsServing);
}

function shutdownProblem(state: Broker, isKRaft: boolean, at: Micros): string | null {
  const { broker, config, stoppingSince, isReleased } = state;
  if (stoppingSince === undefined) return `broker ${broker} shut down without a signal`;
  if (isReleased || !config["controlled.shutdown.enable"]) return null;
  const retriesMs =
    (config["controlled.shutdown.max.retries"] - 1) *
    config["controlled.shutdown.retry.backoff.ms"];
  // Its clock may run fast.
  const patience = (isKRaft ? KRAFT_SHUTDOWN_TIMEOUT : retriesMs * MILLISECOND) / 2;
  return at - stoppingSince >= patience
    ? null
    : `broker ${broker} ended its controlled shutdown without the controller's approval`;
}
