/** Everything that happened in a trial, in order, with plain queries over it. */

import { actsLike } from "../../src/faults/alike.ts";
import type { FaultKind } from "../../src/faults/plan.ts";
import type { Leadership, ReplicaAssignment } from "../../src/model/kafka/zookeeper/znodes.ts";
import { brokerIdOf, eachZnodeWrite } from "../../src/observe/state/znodes.ts";
import type { Scenario } from "../../src/scenario/scenario.ts";
import type { KnownTypes } from "../../src/trial/observation-kinds.ts";
import type { Trial } from "../../src/trial/trial.ts";

const STEPS = [
  "DiskFilled",
  "AssignmentSkipped",
  "BatchLengthCorrupted",
  "CorruptBatchFetched",
  "ClassicJoinAdmitted",
  "ClassicJoinEnded",
  "ConnectionMisrouted",
  "ConsumerHeartbeatArrived",
  "JoinRequestEnded",
  "ControllerRegistrationTimedOut",
  "CoordinatorLoadFailed",
  "EpochStartMoved",
  "EpochsForgotten",
  "GroupConversionFailed",
  "GroupRecordTooLarge",
  "HeldWriteAcknowledged",
  "LateStopReplica",
  "LateUpdateMetadata",
  "LeaderHintTaken",
  "LeadsUnregistered",
  "MemberRejoined",
  "MetadataLoadFailed",
  "MetadataLogCorrupted",
  "MigrationWriteFailed",
  "MigrationSessionExpired",
  "OperationAttempted",
  "ProducerDisconnected",
  "SaturationChanged",
  "StopReplicaArrived",
  "TopicSettingsUsed",
  "VotersMissing",
  "ZkDataReturned",
] as const;

const UNASSIGNED: ReplicaAssignment = { replicas: [], addingReplicas: [], removingReplicas: [] };

type Derived =
  /** The controller committed a partition's state. `before` is null for a new partition. */
  | (Leadership & { readonly kind: "State"; readonly before: Leadership | null })
  /** The controller committed a partition's replicas. */
  | (ReplicaAssignment & { readonly kind: "Assigned" })
  /** The controller committed a broker's registration. */
  | { readonly kind: "Registered"; readonly broker: number }
  /** A broker loaded a log without offsets [from, to), which it had before. */
  | { readonly kind: "Lost"; readonly broker: number; readonly from: number; readonly to: number }
  | {
      readonly kind: "Heartbeat";
      readonly clientId: string | null;
      readonly epoch: number;
      readonly id: number;
    };

type Fact =
  | KnownTypes["observation"]
  | Extract<KnownTypes["step"], { kind: (typeof STEPS)[number] }>
  | Derived;

export type Kind = Fact["kind"];

export interface Stamp {
  /** In whole milliseconds, as results print times. */
  readonly at: number;
  /** The position among all events. */
  readonly order: number;
  /** The name of the node that emitted it. */
  readonly machine: string;
  /** The partition's name, if the event is about one. */
  readonly log?: string;
}

export type Event<K extends Kind> = Extract<Fact, { kind: K }> & Stamp;

export class Evidence {
  readonly scenario: Scenario;
  readonly #trial: Trial;
  readonly #events = new Map<string, Stamp[]>();
  readonly #logEnds = new Map<string, number>();
  #count = 0;

  constructor(trial: Trial) {
    const { world, view, scenario } = trial;
    this.scenario = scenario;
    this.#trial = trial;
    const add = (fact: object, node: number, at: number): void => this.#add(fact as Fact, node, at);
    world.observers.onAny(add);
    for (const kind of STEPS) world.observers.onStep(kind, add);
    world.observers.onStep("RequestHandled", ({ frame, isDone }, node, at) => {
      if (isDone || frame.api !== "ConsumerGroupHeartbeat") return;
      const { clientId, correlationId: id, body } = frame;
      add({ kind: "Heartbeat", clientId, id, epoch: body.memberEpoch }, node, at);
    });
    view.onState(({ topic, partition, state }, before, { at }) => {
      if (state !== null) add({ ...state, kind: "State", topic, partition, before }, -1, at);
    });
    view.onAssigned(({ topic, partition, assignment }, _before, { at }) => {
      add({ kind: "Assigned", topic, partition, ...(assignment ?? UNASSIGNED) }, -1, at);
    });
    view.quorum.onCommitted(({ records }, at) => {
      for (const record of records) {
        if (record.type === "RegisterBroker")
          add({ kind: "Registered", broker: record.brokerId }, -1, at);
      }
    });
    view.ensemble.onCommitted((txn, _zxid, at) => {
      eachZnodeWrite(txn, ({ op, path }) => {
        const broker = brokerIdOf(path);
        if (op === "create" && broker !== null) add({ kind: "Registered", broker }, -1, at);
      });
    });
  }

  #add(fact: Fact & { readonly log?: string }, node: number, at: number): void {
    const log =
      "topic" in fact && "partition" in fact ? `${fact.topic}-${fact.partition}` : undefined;
    const machine = this.#trial.world.nodes[node]?.name ?? "";
    const events = this.#events.get(fact.kind) ?? [];
    this.#events.set(fact.kind, events);
    events.push({
      ...fact,
      ...(log && { log }),
      at: Math.floor(at / 1000),
      order: this.#count++,
      machine,
    });
    if (log === undefined || !("broker" in fact)) return;
    const replica = `${fact.broker} ${log}`;
    if (fact.kind === "LogAppended")
      this.#logEnds.set(replica, fact.batch.baseOffset + fact.batch.lastOffsetDelta + 1);
    if (fact.kind === "LogTruncated") this.#logEnds.set(replica, fact.to);
    if (fact.kind === "ReplicaStopped" && fact.deleted) this.#logEnds.delete(replica);
    if (fact.kind !== "LogLoaded") return;
    const [from, to] = [fact.logEndOffset, this.#logEnds.get(replica) ?? 0];
    this.#logEnds.set(replica, from);
    if (from < to) this.#add({ kind: "Lost", broker: fact.broker, log, from, to }, node, at);
  }

  /** The events of a kind that agree with `where` in every field that both have. */
  all<K extends Kind>(kind: K, where: object = {}): Event<K>[] {
    const wanted = Object.entries(where).filter(([, value]) => value !== undefined);
    const agrees = (event: Stamp): boolean =>
      wanted.every(
        ([key, value]) => !(key in event) || String(event[key as keyof Stamp]) === String(value),
      );
    return (this.#events.get(kind) ?? []).filter(agrees) as Event<K>[];
  }

  has<K extends Kind>(
    kind: K,
    where: object = {},
    test: (event: Event<K>) => unknown = () => true,
  ): boolean {
    return this.all(kind, where).some(test);
  }

  /** The last such event before another. */
  last<K extends Kind>(kind: K, where: object, before: Stamp): Event<K> | undefined {
    return this.all(kind, where).findLast(({ order }) => order < before.order);
  }

  /** True if a fault like `kind` started on a node, at the given time if there is one. */
  hadFault(kind: FaultKind, node: string, at?: number): boolean {
    return this.has(
      "FaultStarted",
      { at },
      ({ fault, targets }) => actsLike(fault.kind, kind) && targets.includes(node),
    );
  }

  /** The state of an event's partition when it happened, and all later ones. */
  statesSince(event: Stamp): Event<"State">[] {
    const { log } = event;
    const first = this.last("State", { log }, event)?.order ?? 0;
    return this.all("State", { log }).filter(({ order }) => order >= first);
  }

  /** Every append of a record with this value. */
  appendsOf(value: string, where: object = {}): Event<"LogAppended">[] {
    return this.all("LogAppended", where).filter(({ batch }) =>
      batch.records.some((record) => record.value === value),
    );
  }

  /** True if a partition or topic was created a second time, at the given time if there is one. */
  wasRecreated(where: object, at?: number): boolean {
    return this.has(
      "State",
      { ...where, at },
      (state) => state.before === null && this.last("State", { log: state.log }, state),
    );
  }
}
