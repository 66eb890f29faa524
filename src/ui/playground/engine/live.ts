/**
 * One live cluster of the playground, defined by a scene and a list of timed actions.
 *
 * It only runs forward. To go back, the worker replays it from the start. Everything that happens
 * is recorded on a reel, and each response carries the new part.
 */
import type { ModelDriver } from "../../../cluster/driver/model-driver.ts";
import { Arguments } from "../../../stories/arguments.ts";
import { modelSession } from "../../../stories/commands/cluster.ts";
import { execute } from "../../../stories/commands/index.ts";
import { formatRecord, readPartition } from "../../../stories/notation.ts";
import type { Session } from "../../../stories/session.ts";
import { changesPicture, eventOf } from "./events.ts";
import { drawn } from "./messages.ts";
import { Pictures } from "./picture.ts";
import type { Action, Flight, Frame, News, Reel, Scene } from "./tape.ts";

/** When stepping, events within this many microseconds of the next one are shown together. */
const AT_ONCE = 40_000;

export class Live {
  readonly scene: Scene;
  readonly done: Action[] = [];
  readonly #session: Session<ModelDriver>;
  readonly #driver: ModelDriver;
  readonly #pictures: Pictures;
  readonly #zero: number;
  readonly #inFlight = new Map<unknown, Flight[]>();
  readonly #frames: Frame[] = [];
  readonly #flights: Flight[] = [];
  readonly #arrivals: (readonly [number, number])[] = [];
  readonly #news: News[] = [];
  #changed = true;
  #acts = false;
  /** The lengths of the lists at the last response. */
  #reported = { frames: 0, flights: 0, arrivals: 0, news: 0 };

  /** Throws a ClusterError if the scene is invalid. */
  constructor(scene: Scene) {
    this.scene = scene;
    const [cluster, ...commands] = scene;
    this.#session = modelSession(cluster ?? "");
    this.#driver = this.#session.driver;
    this.#pictures = new Pictures(this.#driver);
    this.#driver.boot();
    for (const command of commands) execute(this.#session, command);
    this.#zero = this.#driver.world.now;
    this.#watch();
    this.#keep();
  }

  get now(): number {
    return this.#driver.world.now - this.#zero;
  }

  /** True if these actions extend those already done, so that no replay is needed. */
  canContinue(scene: Scene, actions: readonly Action[]): boolean {
    const { done } = this;
    if (scene.join("\n") !== this.scene.join("\n") || actions.length < done.length) return false;
    if (!done.every(([at, command], i) => actions[i]?.[0] === at && actions[i][1] === command)) {
      return false;
    }
    const next = actions[done.length];
    return next === undefined || next[0] < 0 || next[0] >= this.now;
  }

  /** Runs until `until`, executing each action at its time. Throws a ClusterError. */
  play(actions: readonly Action[], until: number, next = false): void {
    for (const action of actions.slice(this.done.length)) {
      const [at, command] = action;
      if (at > until) break;
      this.run(at, false);
      this.done.push(action);
      this.#handedOver(command);
      // A command may advance time, and frames must be recorded while it does.
      this.#acts = true;
      const lines = execute(this.#session, command);
      this.#acts = false;
      if (lines.length > 0) this.#news.push({ t: this.now, kind: "printed", command, lines });
      this.#keep();
    }
    this.run(until, next);
  }

  /** Reports records as sent when the producer accepts them, even if it cannot reach a broker. */
  #handedOver(command: string): void {
    const args = new Arguments(command);
    if (args.command !== "send") return;
    const [, , ...words] = args.rest();
    for (const word of words) {
      this.#news.push({ t: this.now, kind: "sent", word, attempt: 0, partition: "" });
    }
  }

  /** Advances time and records a frame at each change. */
  run(until: number, next: boolean): void {
    const { world } = this.#driver;
    const happened = () => this.#flights.length + this.#news.length;
    const before = happened();
    let end = until;
    while (this.now < end) {
      world.runUntilCondition(() => this.#changed, this.#zero + end);
      if (this.#changed) this.#keep();
      if (next && end === until && happened() > before) end = Math.min(until, this.now + AT_ONCE);
    }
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
    };
  }

  #change(): void {
    this.#changed = true;
    if (this.#acts) this.#keep();
  }

  #keep(): void {
    this.#changed = false;
    const frame = this.#pictures.take(this.now);
    const last = this.#frames.at(-1);
    const { t: _, ...rest } = frame;
    if (
      last !== undefined &&
      Object.entries(rest).every(([k, v]) => last[k as keyof Frame] === v)
    ) {
      return;
    }
    this.#frames.push(frame);
  }

  /** Looks up a consumed record on any replica that still has it. */
  #wordAt({
    partition: name,
    offset,
  }: {
    readonly partition: string;
    readonly offset: number;
  }): string {
    const { topic, partition } = readPartition(name);
    const { history, cluster } = this.#driver;
    for (let broker = 1; broker <= cluster.brokers.length; broker++) {
      const found = history
        .records({ topic, partition, broker })
        .find((one) => one.offset === offset);
      if (found !== undefined) return formatRecord(found);
    }
    return "";
  }

  #watch(): void {
    const { world } = this.#driver;
    world.observers.onAny((fact, node) => {
      const event = eventOf(fact, world.node(node).name);
      if (event !== null || changesPicture(fact)) this.#change();
      if (event === null) return;
      const word = event.kind === "processed" ? { word: this.#wordAt(event) } : {};
      this.#news.push({ t: this.now, ...event, ...word });
    });
    this.#driver.cluster.view.onState(() => this.#change());
    world.network.tap = {
      sent: (from, to, _service, message) => {
        const seen = from === to ? null : drawn(message);
        const names = { from: world.node(from).name, to: world.node(to).name };
        if (seen === null || /operator/.test(names.from + names.to)) return;
        const id = this.#flights.length;
        const flight: Flight = { id, ...names, sent: this.now, arrived: null, ...seen };
        this.#flights.push(flight);
        this.#inFlight.set(message, [...(this.#inFlight.get(message) ?? []), flight]);
      },
      arrived: (_from, to, _service, message) => {
        const { name } = world.node(to);
        const waiting = this.#inFlight.get(message);
        const flight = waiting?.find((one) => one.to === name);
        if (waiting === undefined || flight === undefined) return;
        const left = waiting.filter((one) => one !== flight);
        if (left.length > 0) this.#inFlight.set(message, left);
        else this.#inFlight.delete(message);
        this.#arrivals.push([flight.id, this.now]);
        this.#change();
      },
    };
  }
}
