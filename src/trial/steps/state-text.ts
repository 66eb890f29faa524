/**
 * Describes all that a trial and the search must agree on after a step. Failure files store these texts in
 * `stepStates`, so their form must not change.
 */
import type { RequestFrame } from "../../model/protocol/frame.ts";
import type { RecordBatch } from "../../protocol/records.ts";
import { hasTimeoutSteps, STEP_PRODUCERS } from "../../scenario/steps/steps.ts";
import type { HeldMessage } from "../../sim/index.ts";
import { distinctBy } from "../../util/group-by.ts";
import {
  leaderLogIn,
  nameOfValue,
  type Picture,
  type WatchedTrial,
  watchSteps,
} from "./pictures.ts";
import { promisesIn } from "./promises.ts";
import { producerConfigOf } from "./stage.ts";

/** The state after a step without timeouts. */
export interface ReplicationState extends Picture {
  /** The assigned replicas, in their order of preference. */
  readonly assigned: readonly number[];
  /** The brokers that have had no role since they started. Kafka restores a high watermark only with one. */
  readonly withoutRole: readonly number[];
  /** The brokers whose ISR proposal is in flight. */
  readonly proposing: readonly number[];
  /** The record of the first producer's next request, if it has two batches. */
  readonly nextBatch: string | null;
  /** Each offset with its record, such as `1b`. It is null with `acks=0`, which reports no offsets. */
  readonly promised: readonly string[] | null;
}

/** The state after a step with timeouts. The followers fetch at their own pace, so they are left out. */
export interface WriteState extends Picture {
  /** The first request on each connection that has not arrived. */
  readonly unread: readonly { record: string; producerEpoch: number; sequence: number }[];
  /** Like `promised`, without the records that were only read. */
  readonly acknowledged: readonly string[] | null;
}

export const PART_SEPARATOR = "; ";

export function describeReplication(state: ReplicationState): string {
  const { leader, leaderEpoch, isr, assigned, replicas, proposing, nextBatch, promised } = state;
  const ofReplicas = replicas.map(({ broker, isUp, leadership, highWatermark, log }) => {
    if (!isUp) return `b${broker} down`;
    if (state.withoutRole.includes(broker)) return `b${broker} has no role [${log.join("")}]`;
    const role = leadership
      ? `leads e${leadership.leaderEpoch} [${leadership.isr.toSorted()}]`
      : "follows";
    return `b${broker} ${role} HW ${highWatermark} [${log.join("")}]`;
  });
  return [
    `leader ${leader} e${leaderEpoch} ISR [${isr.toSorted()}] of [${assigned}]`,
    ...ofReplicas,
    `proposing [${proposing}]`,
    `next batch ${nextBatch ?? "none"}`,
    ...(promised === null ? [] : [`promised [${promised.toSorted()}]`]),
  ].join(PART_SEPARATOR);
}

export function describeWrites(state: WriteState): string {
  const { leader, unread, acknowledged } = state;
  const next = unread.map(
    ({ record, producerEpoch, sequence }) =>
      `${record} with epoch ${producerEpoch} and sequence ${sequence}`,
  );
  return [
    `leader ${leader} [${leaderLogIn(state).join("")}]`,
    `next requests [${next.sort()}]`,
    ...(acknowledged === null ? [] : [`acknowledged [${acknowledged.toSorted()}]`]),
  ].join(PART_SEPARATOR);
}

/** Like `watchSteps`, with the state as text. */
export function watchStates(
  trial: WatchedTrial,
  onStep: (index: number, state: string, picture: Picture) => void,
): void {
  const hasTimeouts = hasTimeoutSteps(trial.scenario.steps ?? []);
  watchSteps(trial, (index, picture) => {
    const state = hasTimeouts
      ? describeWrites(writesOf(trial, picture))
      : describeReplication(replicationOf(trial, picture));
    onStep(index, state, picture);
  });
}

function replicationOf(trial: WatchedTrial, picture: Picture): ReplicationState {
  const { world, view, scenario } = trial;
  const sentBy = (name: string, type: string): HeldMessage | undefined =>
    pending(trial, type).find(({ from }) => world.node(from).name === name);
  const hasPipeline = scenario.steps?.some((step) => step.startsWith("write-two"));
  const request = hasPipeline ? sentBy(STEP_PRODUCERS[0], "Produce.request") : undefined;
  const promises = distinctBy(promisesIn(trial), ({ offset }) => offset);
  const partition = view.partition(scenario.topics[0]?.name ?? "", 0);
  const running = picture.replicas.flatMap(({ broker, isUp }) => (isUp ? [broker] : []));
  return {
    ...picture,
    assigned: partition.assignment?.replicas ?? [],
    withoutRole: running.filter((id) => partition.replica(id).role === "none"),
    proposing: running.filter((id) => sentBy(`b${id}`, "AlterPartition.request")),
    nextBatch: request === undefined ? null : nameOfBatch(batchIn(request)),
    promised: getsOffsets(trial) ? promises.map(({ offset, record }) => offset + record) : null,
  };
}

function writesOf(trial: WatchedTrial, picture: Picture): WriteState {
  const promises = promisesIn(trial);
  const acknowledgedAt = new Set(
    promises.filter(({ how }) => how === "acknowledged").map(({ offset }) => offset),
  );
  const acknowledged = [...acknowledgedAt].map(
    (at) => `${at}${promises.find(({ offset }) => offset === at)?.record}`,
  );
  const unread = pending(trial, "Produce.request").map((request) => {
    const batch = batchIn(request);
    const { producerEpoch, baseSequence: sequence } = batch;
    return { record: nameOfBatch(batch), producerEpoch, sequence };
  });
  return { ...picture, unread, acknowledged: getsOffsets(trial) ? acknowledged : null };
}

function getsOffsets({ scenario }: WatchedTrial): boolean {
  return producerConfigOf(scenario).acks !== "0";
}

function pending({ world }: WatchedTrial, type: string): HeldMessage[] {
  return [...world.network.held].filter((held) => held.type === type && !held.isAbandoned());
}

function batchIn({ message }: HeldMessage): RecordBatch {
  const { body } = message as RequestFrame<"Produce">;
  return body.topicData[0]?.partitionData[0]?.records as RecordBatch;
}

function nameOfBatch({ records }: RecordBatch): string {
  return nameOfValue(String(records[0]?.value));
}
