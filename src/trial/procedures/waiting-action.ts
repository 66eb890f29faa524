/** An operator's action that waits. It joins the operator's agenda once its time is known. */
import { pauseUntil, RESTART_PAUSE, type Task, waitFor } from "../../faults/waiting.ts";
import { isBeingReassigned } from "../../model/kafka/controller/reassignment-lists.ts";
import type { ClusterView } from "../../observe/state/cluster-view.ts";
import { type AdminOperation, describeOperation } from "../../workloads/admin.ts";
import type { Agenda } from "../../workloads/agenda.ts";
import { isMove } from "../../workloads/plans.ts";
import { type Obstacle, Procedure, type Scene, type Timing } from "./procedure.ts";

export interface Desk extends Scene {
  readonly view: ClusterView;
  readonly agenda: Agenda;
  /** The operations that this poll has released, which join the agenda together. */
  readonly released: AdminOperation[];
  /** Adds the replicas that are out of sync to a reason. */
  withReplicas(reason: string): string;
}

export class WaitingAction extends Procedure {
  /** Its `at` is the time of its start only once it has been released. */
  operation: AdminOperation;
  readonly #desk: Desk;
  readonly #previous: WaitingAction | AdminOperation | undefined;

  constructor(
    desk: Desk,
    operation: AdminOperation,
    timing: Timing,
    previous: WaitingAction | AdminOperation | undefined,
  ) {
    super(desk, timing, previous instanceof WaitingAction ? previous : undefined);
    this.operation = operation;
    this.#desk = desk;
    this.#previous = previous;
  }

  get description(): string {
    return describeOperation(this.operation);
  }

  get position(): null {
    return null;
  }

  protected *awaitPrevious(): Task<Obstacle> {
    const { agenda, world } = this.#desk;
    const previous =
      this.#previous instanceof WaitingAction ? this.#previous.operation : this.#previous;
    if (previous === undefined) return;
    while (!agenda.begun.has(previous)) yield null;
    const plan = isMove(previous)
      ? agenda.operations.filter((other) => isMove(other) && other.at === previous.at)
      : [previous];
    const awaited = `for the end of "${describeOperation(previous)}"`;
    const obstacle = (reason: string | null): Obstacle | null =>
      reason === null ? null : { awaited, describe: () => this.#desk.withReplicas(reason) };
    const isAnswered = (): boolean => plan.every((operation) => agenda.isAnswered(operation));
    yield* waitFor(() => obstacle(isAnswered() ? null : "its request is still in progress"));
    // The controller acts on a znode only after the response.
    if (previous.kind.endsWith("-by-znode")) yield* pauseUntil(world, world.now + RESTART_PAUSE);
    yield* waitFor(() => obstacle(this.#unfinished(plan)));
  }

  protected *act(): Task<Obstacle> {
    const { agenda, released, loadFrom } = this.#desk;
    this.operation = { ...this.operation, at: this.startTime - loadFrom };
    released.push(this.operation);
    while (!agenda.begun.has(this.operation)) yield null;
  }

  /** A reassignment and a deletion outlast their responses. */
  #unfinished(plan: readonly AdminOperation[]): string | null {
    const { view } = this.#desk;
    for (const operation of plan) {
      if (operation.kind === "delete-topic" && view.deletions.has(operation.topic))
        return `the deletion of ${operation.topic} is not complete`;
      if (operation.kind !== "reassign" && operation.kind !== "reassign-by-znode") continue;
      const { topic, partition } = operation.of;
      const { assignment } = view.topics.get(topic)?.[partition] ?? {};
      if (assignment && isBeingReassigned(assignment))
        return `${topic}-${partition} is still being reassigned`;
    }
    return null;
  }
}
