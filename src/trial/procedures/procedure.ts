/** One entry of `faults` or `admin` that waits, and the waiting that both lists have in common. */
import {
  Patience,
  POLL,
  pauseUntil,
  RESTART_PAUSE,
  type Task,
  waitFor,
} from "../../faults/waiting.ts";
import type { Wait } from "../../faults/waits.ts";
import type { Micros, World } from "../../sim/index.ts";

export interface Obstacle {
  /** Continues a sentence after "waiting". */
  readonly awaited: string;
  /** Says what is in the way. It is called only for a procedure that did not finish. */
  readonly describe: () => string;
}

/** What procedures can see of a trial. */
export interface Scene {
  readonly world: World;
  readonly loadFrom: Micros;
  outOfSync(): Obstacle | null;
  /** What keeps a restart that waits for `min isr` from its next node, or without one from its end. */
  holdsBack(next: string | null): Obstacle | null;
}

export interface Timing extends Wait {
  /** When it starts to wait at the earliest, in the trial's time. */
  readonly at: Micros;
  readonly after: Micros;
  readonly patience: Micros;
}

export abstract class Procedure {
  /** `abandoned` means that the entry above it will never end, because a procedure gave up. */
  state: "running" | "complete" | "gave-up" | "abandoned" = "running";
  readonly patience: Patience<Obstacle>;
  /** When the entry above it no longer held it up, or null if it still does. */
  readyAt: Micros | null = null;
  /** The end of its latest deliberate pause. */
  pausesUntil: Micros = 0;
  /** True if it has waited for longer than its patience, because the cluster was advancing. */
  wasPatient = false;
  protected readonly scene: Scene;
  protected readonly timing: Timing;
  readonly #above: Procedure | undefined;
  #task: Task<Obstacle> | null = null;

  /** `above` is the entry above it, if that waits too. */
  constructor(scene: Scene, timing: Timing, above: Procedure | undefined) {
    this.scene = scene;
    this.timing = timing;
    this.#above = timing.followsPrevious ? above : undefined;
    this.patience = new Patience(timing.patience);
    this.patience.renew(scene.loadFrom - POLL);
  }

  /** The entry, as a message quotes it. */
  abstract get description(): string;

  /** What it has left undone, as in `before b2, b3`, or null if it has not begun. */
  abstract get position(): string | null;

  /** An estimate of how much longer it would take. */
  get timeNeeded(): Micros {
    return this.patience.limit;
  }

  /** True while a wait for the entry above it keeps it from beginning. */
  get isBehindPrevious(): boolean {
    return this.timing.followsPrevious && this.readyAt === null;
  }

  /** `advancedAt` is given if its patience runs only while nothing advances. */
  poll(advancedAt?: Micros): void {
    if (this.state !== "running") return;
    const { now } = this.scene.world;
    if (this.#above?.state === "gave-up" || this.#above?.state === "abandoned") {
      this.state = "abandoned";
      return;
    }
    this.#task ??= this.#run();
    const next = this.#task.next();
    this.patience.note(next.value ?? null, now);
    if (advancedAt !== undefined) this.patience.excuseUntil(advancedAt);
    if (next.done) this.state = "complete";
    else if (this.patience.hasRunOut(now)) this.state = "gave-up";
    else this.wasPatient ||= this.patience.isOverdue(now);
  }

  /** The `patience` with which a rerun does what this procedure has done, or undefined if it needs none. */
  get patienceAsRun(): Micros | undefined {
    if (!this.wasPatient) return undefined;
    const { world, loadFrom } = this.scene;
    return this.state === "gave-up" ? this.patience.limit : world.now - loadFrom;
  }

  protected *pauseUntil(end: Micros): Task<never> {
    this.pausesUntil = end;
    yield* pauseUntil(this.scene.world, end);
  }

  /** Waits for the end of the entry above it, which has begun or does not wait. */
  protected abstract awaitPrevious(): Task<Obstacle>;

  /** Called once the first wait is over. */
  protected abstract act(): Task<Obstacle>;

  /** Called when only the wait for the partitions is left, with the time at which that begins. */
  protected onReady(_at: Micros): void {}

  protected *awaitSync(): Task<Obstacle> {
    if (this.timing.needsSync) yield* waitFor(() => this.scene.outOfSync());
  }

  /** A replay has no polls, so nothing may start at the instant of one. */
  protected get startTime(): Micros {
    return this.scene.world.now + Math.max(1, this.timing.after);
  }

  *#run(): Task<Obstacle> {
    const { world } = this.scene;
    const { at, followsPrevious, needsSync } = this.timing;
    yield* this.pauseUntil(at);
    while (this.#above?.state === "running") yield null;
    if (followsPrevious) yield* this.awaitPrevious();
    this.readyAt = world.now + (followsPrevious && needsSync ? RESTART_PAUSE : 0);
    this.onReady(this.readyAt);
    yield* this.pauseUntil(this.readyAt);
    yield* this.awaitSync();
    yield* this.act();
  }
}
