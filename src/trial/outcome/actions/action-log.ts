/** Follows each of a scenario's operations from its request to its end, including the moves that it starts. */
import type { TopicDeletionIneligible } from "../../../model/kafka/observations.ts";
import type { ReplicaAssignment } from "../../../model/kafka/zookeeper/znodes.ts";
import type { ClusterView } from "../../../observe/state/cluster-view.ts";
import type { Micros, World } from "../../../sim/index.ts";
import { groupBy } from "../../../util/group-by.ts";
import { getOrCreate, listOf } from "../../../util/maps.ts";
import { type AdminOperation, OPERATOR } from "../../../workloads/admin.ts";
import { StoppedCopies } from "./stopped-copies.ts";

export type MoveOperation = Extract<AdminOperation, { kind: "reassign" | "reassign-by-znode" }>;

export interface Assigned {
  readonly at: Micros;
  /** Null if the partition does not exist. */
  readonly assignment: ReplicaAssignment | null;
}

/** An operation with all its attempts, including those after a restart of the operator. */
export interface Request<Operation = AdminOperation> {
  readonly operation: Operation;
  readonly from: Micros;
  /** Infinity while it is in progress. */
  to: Micros;
  error: string | null;
  /** When the last of the operations with an earlier time ended. */
  earlierEnd: Micros;
  readonly failures: { readonly at: Micros; readonly error: string }[];
  /** When it waited for a broker to change its own settings. */
  readonly configuring: { readonly broker: number; readonly from: Micros; to: Micros }[];
  /** The brokers that did not get its throttle, because they were down. */
  readonly skipped: number[];
  /** The brokers of a move's target that the cluster did not list from the request until the response. */
  absent: readonly number[];
  /** True for a move of a partition that did not exist. */
  readonly isMissing: boolean;
}

/** From this time on, the controller is deleting a topic, or has put that off for a reason. */
export interface DeletionState {
  readonly at: Micros;
  readonly state: "started" | "done" | TopicDeletionIneligible["reason"];
}

export class ActionLog {
  readonly stoppedCopies: StoppedCopies;
  readonly #requests = new Map<object, Request>();
  /** By partition, from its first move on. */
  readonly #assignments = new Map<string, Assigned[]>();
  readonly #deletions = new Map<string, DeletionState[]>();
  readonly #view: ClusterView;

  constructor(world: World, view: ClusterView) {
    this.#view = view;
    const { observers } = world;
    this.stoppedCopies = new StoppedCopies(observers, view);
    let latest: Request | undefined;
    observers.onStep("OperationAttempted", ({ operation, outcome }, node, at) => {
      const isOwn = world.node(node).name === OPERATOR;
      latest = isOwn ? this.#requestOf(operation as AdminOperation, at) : undefined;
      if (outcome !== null && outcome !== "NONE") latest?.failures.push({ at, error: outcome });
    });
    // An operation ends directly after its last attempt.
    observers.on("AdminEnded", ({ error }, _node, at) => {
      if (latest === undefined) return;
      latest.to = at;
      latest.error = error;
      latest.absent = latest.absent.filter((broker) => !view.liveBrokers.has(broker));
    });
    observers.onStep("BrokerConfiguring", ({ operations, broker, stage }, _node, at) => {
      for (const { skipped, configuring } of operations.flatMap(
        (one) => this.#requests.get(one) ?? [],
      )) {
        const last = configuring.at(-1);
        if (last?.to === Infinity) last.to = at;
        if (stage === "skipped") skipped.push(broker);
        if (stage === "started") configuring.push({ broker, from: at, to: Infinity });
      }
    });
    view.onAssigned(({ name, assignment }, _before, { at }) => {
      this.#assignments.get(name)?.push({ at, assignment });
    });
    const note = (topic: string, state: DeletionState["state"], at: Micros): void =>
      void listOf(this.#deletions, topic).push({ at, state });
    observers.on("TopicDeletionStarted", ({ topic }, _node, at) => note(topic, "started", at));
    observers.on("TopicDeletionIneligible", ({ topic, reason }, _node, at) =>
      note(topic, reason, at),
    );
    view.onAssigned(({ topic, partition, assignment }, _before, { at }) => {
      if (assignment === null && partition === 0) note(topic, "done", at);
    });
  }

  deletionStatesOf(topic: string): readonly DeletionState[] {
    return this.#deletions.get(topic) ?? [];
  }

  /** In the order of their start. */
  get requests(): Request[] {
    const requests = [...this.#requests.values()];
    let end = 0;
    for (const simultaneous of groupBy(requests, ({ from }) => from).values()) {
      for (const request of simultaneous) request.earlierEnd = end;
      end = simultaneous.reduce((latest, { to }) => Math.max(latest, to), end);
    }
    return requests;
  }

  /** Returns the committed assignments of a move's partition, from the one that its request found. */
  assignmentsSince({ operation, from }: Request<MoveOperation>): Assigned[] {
    const all = this.#assignments.get(partitionOfMove(operation)) ?? [];
    return all.slice(all.findLastIndex(({ at }) => at <= from));
  }

  #requestOf(operation: AdminOperation, at: Micros): Request {
    return getOrCreate(this.#requests, operation, () => {
      const { topics, liveBrokers } = this.#view;
      let absent: number[] = [];
      let isMissing = false;
      if (isMoveOperation(operation)) {
        const assignment =
          topics.get(operation.of.topic)?.[operation.of.partition]?.assignment ?? null;
        getOrCreate(this.#assignments, partitionOfMove(operation), () => [{ at, assignment }]);
        this.stoppedCopies.watch(operation.of, operation.to, at);
        isMissing = assignment === null;
        absent = operation.to.filter((broker) => !liveBrokers.has(broker));
      }
      return {
        operation,
        from: at,
        to: Infinity,
        error: null,
        earlierEnd: 0,
        failures: [],
        configuring: [],
        skipped: [],
        absent,
        isMissing,
      };
    });
  }
}

export function isMoveOperation(operation: AdminOperation): operation is MoveOperation {
  return operation.kind === "reassign" || operation.kind === "reassign-by-znode";
}

export function isOfMove(request: Request): request is Request<MoveOperation> {
  return isMoveOperation(request.operation);
}

export function partitionOfMove({ of }: MoveOperation): string {
  return `${of.topic}-${of.partition}`;
}
