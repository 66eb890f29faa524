/**
 * Observations are typed events that the model emits when its state changes.
 *
 * They feed the invariants, the fingerprint, the log and the report. The kernel knows only that
 * each has a kind; each layer of the model declares its own union. Listeners must not change the
 * world.
 */
import { hashString } from "./hash.ts";
import type { Micros } from "./time.ts";

/** An event that a process emits when its state changes. `kind` names its type. */
export interface Observation {
  readonly kind: string;
}

/**
 * A program declares the unions `observation` and `step` here, by merging, to have its subscriptions
 * checked. Until then, any kind is accepted.
 */
// biome-ignore lint/suspicious/noEmptyInterface: only an interface can be merged
export interface RegisteredTypes {}

type Registered<Channel extends string> =
  RegisteredTypes extends Record<Channel, infer Union extends Observation> ? Union : Observation;

export type ObservationKind = Registered<"observation">["kind"];
export type ObservationOf<Kind extends ObservationKind> = Registered<"observation"> & {
  readonly kind: Kind;
};
export type StepKind = Registered<"step">["kind"];
export type StepOf<Kind extends StepKind> = Registered<"step"> & { readonly kind: Kind };

/** Called synchronously. `node` is the ID of the node that emitted the observation. */
export type ObservationListener<O extends Observation> = (
  observation: O,
  node: number,
  at: Micros,
) => void;

interface KindEntry {
  readonly id: number;
  readonly listeners: ObservationListener<Observation>[];
}

/**
 * Delivers a trial's observations to listeners, synchronously and in order. Custom checks subscribe
 * here. A listener must not change the simulation.
 *
 * @example
 * ```ts
 * observers.on("LogTruncated", ({ broker, to }, node, at) => {
 *   // `at` is the virtual time in microseconds
 * });
 * ```
 */
export class Observers {
  readonly #kinds = new Map<string, KindEntry>();
  readonly #steps = new Map<string, readonly ObservationListener<Observation>[]>();
  readonly #all: ObservationListener<Observation>[] = [];
  /** Caches the last kind emitted, because the same kind is often emitted several times in a row. */
  #lastKind = "";
  #lastEntry: KindEntry = { id: 0, listeners: [] };

  #entry(kind: string): KindEntry {
    let entry = this.#kinds.get(kind);
    if (entry === undefined) {
      entry = { id: hashString(kind), listeners: this.#all.slice() };
      this.#kinds.set(kind, entry);
    }
    return entry;
  }

  /** Subscribes to one kind. Listeners are called in registration order. */
  on<Kind extends ObservationKind>(
    kind: Kind,
    listener: ObservationListener<ObservationOf<Kind>>,
  ): void;
  /** Subscribes with an explicit type. */
  on<O extends Observation>(
    kind: O["kind"] & ObservationKind,
    listener: ObservationListener<O>,
  ): void;
  on(kind: string, listener: ObservationListener<never>): void {
    this.#entry(kind).listeners.push(listener as ObservationListener<Observation>);
  }

  /** Subscribes to every kind, including kinds that have not been emitted yet. */
  onAny(listener: ObservationListener<Observation>): void {
    this.#all.push(listener);
    for (const entry of this.#kinds.values()) entry.listeners.push(listener);
  }

  /** Listens to one kind of step. Steps are a separate channel that `onAny` does not receive. */
  onStep<Kind extends StepKind>(kind: Kind, listener: ObservationListener<StepOf<Kind>>): void;
  /** Listens with an explicit type. */
  onStep<O extends Observation>(kind: O["kind"] & StepKind, listener: ObservationListener<O>): void;
  onStep(kind: string, listener: ObservationListener<never>): void {
    const listeners = this.#steps.get(kind) ?? [];
    this.#steps.set(kind, [...listeners, listener as ObservationListener<Observation>]);
  }

  emitStep(step: Observation, node: number, at: Micros): void {
    const listeners = this.#steps.get(step.kind);
    if (listeners === undefined) return;
    for (let i = 0; i < listeners.length; i++) {
      (listeners[i] as ObservationListener<Observation>)(step, node, at);
    }
  }

  /** Calls the listeners and returns the kind's stable hash for the fingerprint. */
  emit(observation: Observation, node: number, at: Micros): number {
    const { kind } = observation;
    if (kind !== this.#lastKind) {
      this.#lastEntry = this.#kinds.get(kind) ?? this.#entry(kind);
      this.#lastKind = kind;
    }
    // Keep a local reference, because a listener may emit another observation.
    const entry = this.#lastEntry;
    const { listeners } = entry;
    for (let i = 0; i < listeners.length; i++) {
      (listeners[i] as ObservationListener<Observation>)(observation, node, at);
    }
    return entry.id;
  }
}
