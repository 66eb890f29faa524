/**
 * One live cluster of the playground, defined by a scene and a list of timed actions.
 *
 * It only runs forward. To go back, the worker replays it from the start. Everything that happens
 * is recorded on a reel, and each response carries the new part. The reel depends only on the scene and
 * the actions, and not on where the cluster was paused.
 */
import type { ModelDriver } from "../../../cluster/driver/model-driver.ts";
import { modelSession } from "../../../stories/commands/cluster.ts";
import { execute } from "../../../stories/commands/index.ts";
import type { Session } from "../../../stories/session.ts";
import { StatusWatch } from "../../../stories/status/status-watch.ts";
import { changesPicture, eventOf } from "./events.ts";
import { drawn } from "./messages.ts";
import { Pictures } from "./picture.ts";
import type { Action, Flight, Frame, News, Reel, Scene } from "./tape.ts";

/** When stepping, events within this many microseconds of the next one are shown together. */
const AT_ONCE = 40_000;
/** A message repeated within this time is not shown again. */
const REPEATED_WITHIN = 5_000_000;
/** A wait shows only as time passes, so the status is read this often even if nothing is observed. */
const STATUS_EVERY = 250_000;

export class Live {
  readonly scene: Scene;
  readonly done: Action[] = [];
  /** The index of the action that is being executed, or -1. It stays set if the action throws. */
  executing = -1;
  readonly #session: Session<ModelDriver>;
  readonly #driver: ModelDriver;
  readonly #status: StatusWatch;
  readonly #pictures: Pictures;
  /** The simulator's time at which the scene was ready. Until then, the clock stays at 0. */
  #zero = Number.POSITIVE_INFINITY;
  readonly #inFlight = new Map<unknown, Flight[]>();
  /** When each kind of message was last sent. */
  readonly #lastSent = new Map<string, number>();
  readonly #frames: Frame[] = [];
  readonly #flights: Flight[] = [];
  readonly #arrivals: (readonly [number, number])[] = [];
  readonly #news: News[] = [];
  readonly #ends: number[] = [];
  #changed = true;
  #keptAt = 0;
  /** The lengths of the lists at the last response. */
  #reported = { frames: 0, flights: 0, arrivals: 0, news: 0 };

  /** Throws a ClusterError if the scene is invalid. */
  constructor(scene: Scene) {
    this.scene = scene;
    const [cluster, ...commands] = scene;
    this.#session = modelSession(cluster ?? "");
    this.#driver = this.#session.driver;
    this.#status = new StatusWatch(this.#driver);
    this.#pictures = new Pictures(this.#driver, this.#status);
    this.#watchReaders();
    this.#driver.boot();
    for (const command of commands) execute(this.#session, command);
    this.#zero = this.#driver.world.now;
    this.#watchCluster();
    this.#watchMessages();
    this.#keep();
  }

  get now(): number {
    return Math.max(0, this.#driver.world.now - this.#zero);
  }

  /** True if these actions extend those already done, so that no replay is needed. */
  canContinue(scene: Scene, actions: readonly Action[]): boolean {
    const { done } = this;
    if (scene.join("\n") !== this.scene.join("\n") || actions.length < done.length) return false;
    if (!done.every(([at, command], i) => actions[i]?.[0] === at && actions[i][1] === command)) {
      return false;
    }
    const next = actions[done.length];
    return next === undefined || Math.max(next[0], this.#ends.at(-1) ?? 0) >= this.now;
  }

  /** Runs until `until`, executing each action at its time. Throws a ClusterError. */
  play(actions: readonly Action[], until: number, next = false): void {
    for (const action of actions.slice(this.done.length)) {
      const [at, command] = action;
      if (at > until) break;
      this.#run(at, false);
      this.executing = this.done.push(action) - 1;
      const lines = this.#status.commands.track(command, () => execute(this.#session, command));
      this.executing = -1;
      this.#ends.push(this.now);
      if (lines.length > 0) this.#news.push({ t: this.now, kind: "printed", command, lines });
      this.#keep();
    }
    this.#run(until, next);
  }

  /** With `next`, it stops soon after the first thing that is worth showing. */
  #run(until: number, next: boolean): void {
    const { world } = this.#driver;
    if (until <= this.now) return;
    const happened = (): number => this.#flights.length + this.#news.length;
    const before = happened();
    if (next) world.runUntilCondition(() => happened() > before, this.#zero + until);
    world.runUntil(this.#zero + (next ? Math.min(until, this.now + AT_ONCE) : until));
  }

  /** Returns what is new since the last call, or everything. */
  reel(all = false): Reel {
    const since = all ? { frames: 0, flights: 0, arrivals: 0, news: 0 } : this.#reported;
    this.#reported = {
      frames: this.#frames.length,
      flights: this.#flights.length,
      arrivals: this.#arrivals.length,
      news: this.#news.length,
    };
    return {
      now: this.now,
      frames: this.#frames.slice(since.frames),
      flights: this.#flights.slice(since.flights),
      arrivals: this.#arrivals.slice(since.arrivals),
      news: this.#news.slice(since.news),
      ends: [...this.#ends],
    };
  }

  /** Records a frame, unless it is the same as the last one. */
  #keep(): void {
    this.#changed = false;
    this.#keptAt = this.now;
    const frame = this.#pictures.take(this.#zero);
    const last = this.#frames.at(-1);
    const { t, ...rest } = frame;
    if (Object.entries(rest).every(([key, value]) => last?.[key as keyof Frame] === value)) return;
    this.#frames.push(frame);
    if (last === undefined) return;
    for (const { id, word, state } of frame.records) {
      if (state === "lost" && last.records[id]?.state !== "lost")
        this.#news.push({ t, kind: "lost", word });
    }
    if (frame.status !== last.status) this.#news.push({ t, kind: "status" });
  }

  #watchReaders(): void {
    const { world, clients } = this.#driver;
    const read = (member: string, partition: string, offset: number): void => {
      const { word = "", id: record = -1 } =
        this.#status.records.polledBy(member, partition, offset) ?? {};
      this.#news.push({ t: this.now, kind: "processed", member, partition, offset, word, record });
      this.#changed = true;
    };
    world.observers.on("RecordsProcessed", ({ consumer, topic, partition, firstOffset }) =>
      read(consumer, `${topic}-${partition}`, firstOffset),
    );
    // A consumer without a group only polls.
    world.observers.on("RecordsPolled", ({ consumer, topic, partition, offsets }) => {
      if (clients.get(consumer)?.type !== "consumer") return;
      for (const offset of offsets) read(consumer, `${topic}-${partition}`, offset);
    });
  }

  #watchCluster(): void {
    const { world, view } = this.#driver.cluster;
    const change = (): void => {
      this.#changed = true;
    };
    world.observers.onAny((fact, node) => {
      const event = eventOf(fact, world.node(node).name);
      if (event !== null || changesPicture(fact)) change();
      if (event !== null) this.#news.push({ t: this.now, ...event });
    });
    view.onState(change);
    view.onAssigned(change);
    view.onRegistration(change);
    view.settings.onChanged(change);
    world.afterEvent = () => {
      const hasOutcomes = this.#status.records.takeOutcomes();
      if (this.#changed || hasOutcomes || this.now - this.#keptAt >= STATUS_EVERY) this.#keep();
    };
  }

  #watchMessages(): void {
    const { world } = this.#driver;
    world.network.tap = {
      sent: (from, to, _service, message) => {
        const seen = from === to ? null : drawn(message);
        const names = { from: world.node(from).name, to: world.node(to).name };
        if (seen === null || /operator/.test(names.from + names.to)) return;
        const key = JSON.stringify([names, seen]);
        const before = this.#lastSent.get(key) ?? -Infinity;
        this.#lastSent.set(key, this.now);
        if (this.now - before <= REPEATED_WITHIN) return;
        const id = this.#flights.length;
        const flight: Flight = { id, ...names, sent: this.now, arrived: null, ...seen };
        this.#flights.push(flight);
        this.#inFlight.set(message, [...(this.#inFlight.get(message) ?? []), flight]);
      },
      arrived: (_from, to, _service, message) => {
        this.#status.commands.noteArrival(to, message);
        const { name } = world.node(to);
        const waiting = this.#inFlight.get(message);
        const flight = waiting?.find((one) => one.to === name);
        if (waiting === undefined || flight === undefined) return;
        const left = waiting.filter((one) => one !== flight);
        if (left.length > 0) this.#inFlight.set(message, left);
        else this.#inFlight.delete(message);
        this.#arrivals.push([flight.id, this.now]);
      },
    };
  }
}
