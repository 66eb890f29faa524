/** A fault that waits. It hands the injector ordinary faults, so the recorded plan has their times. */
import type { FaultInjector, Progress } from "../../faults/injector.ts";
import type { Trigger } from "../../faults/kinds/kind.ts";
import { type Fault, KINDS } from "../../faults/plan.ts";
import {
  DEFAULT_PATIENCE,
  pauseUntil,
  RESTART_PAUSE,
  type Task,
  waitFor,
} from "../../faults/waiting.ts";
import { IN_SYNC, MIN_ISR, type Wait, waitOf } from "../../faults/waits.ts";
import type { Micros } from "../../sim/index.ts";
import { type Obstacle, Procedure, type Scene } from "./procedure.ts";

export class WaitingFault extends Procedure {
  readonly progress: Progress;
  readonly #injector: FaultInjector;
  readonly #previous: Readonly<Progress> | undefined;
  /** The targets that a series has not reached, or null before its first step. */
  #left: readonly string[] | null = null;

  constructor(
    scene: Scene,
    injector: FaultInjector,
    progress: Progress,
    previous: {
      readonly progress?: Progress | undefined;
      readonly procedure?: Procedure | undefined;
    },
  ) {
    const { at, when } = progress.fault;
    const { after, patience = DEFAULT_PATIENCE } = when as Trigger;
    const wait = waitOf(progress.fault) as Wait;
    super(scene, { ...wait, at, after, patience }, previous.procedure);
    this.progress = progress;
    this.#injector = injector;
    this.#previous = previous.progress;
  }

  get description(): string {
    const { kind, target } = this.progress.fault;
    return target === "none" ? kind : `${kind} ${target}`;
  }

  get position(): string | null {
    if (this.#left === null) return null;
    return this.#left.length === 0 ? "after its last node" : `before ${this.#left.join(", ")}`;
  }

  override get timeNeeded(): Micros {
    const { duration } = this.progress.fault;
    return ((this.#left?.length ?? 0) + 1) * ((duration ?? 0) + this.patience.limit);
  }

  /** A fault ends by itself, so waiting for it takes no patience. */
  protected *awaitPrevious(): Task<Obstacle> {
    while (this.#previous !== undefined && !hasEnded(this.#previous, this.scene.world.now))
      yield null;
  }

  protected override onReady(at: Micros): void {
    if (this.timing.needsSync) this.#leave(at, this.progress.fault.target);
  }

  protected *act(): Task<Obstacle> {
    const { world } = this.scene;
    const { progress } = this;
    const { when: _, ...fault } = progress.fault;
    const pause = this.timing.needsSync ? KINDS[fault.kind].pauseAfterStep?.(fault) : undefined;
    if (pause === undefined) {
      const at = this.startTime;
      delete progress.rest;
      this.#injector.release(progress, { ...fault, at } as Fault);
      return yield* pauseUntil(world, at);
    }
    const steps = this.#injector.stepsOf(progress);
    for (const [i, step] of steps.entries()) {
      if (this.timing.allowsLag) yield* waitFor(() => this.scene.holdsBack(step.target));
      const at = this.startTime;
      const resumesAt = at + (step.duration ?? 0) + Math.max(pause, RESTART_PAUSE);
      this.#injector.release(progress, { ...step, at });
      this.#left = steps.slice(i + 1).map(({ target }) => target);
      this.#leave(resumesAt, this.#left.join(", ") || "none");
      yield* this.pauseUntil(resumesAt);
      yield* this.awaitSync();
    }
    delete progress.rest;
  }

  protected override *awaitSync(): Task<Obstacle> {
    if (this.timing.allowsLag) yield* waitFor(() => this.scene.holdsBack(null));
    else yield* super.awaitSync();
  }

  /** Records what a replay has to wait for, in case the procedure gets no further. */
  #leave(at: Micros, target: string): void {
    const { fault } = this.progress;
    const when = { ...(fault.when as Trigger), moment: this.timing.allowsLag ? MIN_ISR : IN_SYNC };
    this.progress.rest = { ...fault, at, target, when };
  }
}

function hasEnded({ stage, lastDue = 0, applied }: Readonly<Progress>, now: Micros): boolean {
  const hasBegun = stage === "injected" || stage === "unmatched";
  return hasBegun && lastDue <= now && applied.every(({ end }) => end !== null);
}
