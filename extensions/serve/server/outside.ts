/**
 * Connects external clients to the simulation. Their wire-protocol bytes reach the brokers at
 * virtual times.
 *
 * Inputs are recorded, and replaying them at the same times reproduces the same run, so a
 * failure can be replayed without the service that hit it. All external clients share one machine,
 * `outside`, which faults can target like any other.
 */

import { REFUSABLE, type Surroundings } from "../../../src/cluster/wire/index.ts";
import { WireSession } from "../../../src/cluster/wire/wire-session.ts";
import { KAFKA_SERVICE } from "../../../src/model/protocol/service.ts";
import type { Micros, ProcessContext, SimNode, World } from "../../../src/sim/index.ts";
import type { OutsideClients, OutsideInput, Refusal } from "../../../src/trial/outside-clients.ts";
import type { OutsideHistory } from "./outside-history.ts";

/** Receives the brokers' responses: real sockets when serving, or nothing in a replay. */
export interface OutsideListener {
  send(connection: number, bytes: Uint8Array): void;
  close(connection: number): void;
  /** A client asked for a group protocol that the cluster lacks. `what` has no subject. */
  missing?(what: string): void;
  /** A broker's advertised address on the listener that this connection used. */
  listener(broker: number, connection?: number): ReturnType<Surroundings["listener"]>;
}

export class Outside implements OutsideClients {
  inputs: OutsideInput[] = [];
  readonly node: SimNode;
  readonly #world: World;
  readonly #nodeOf: (broker: number) => number | undefined;
  readonly cluster: Surroundings;
  readonly #listener: OutsideListener;
  readonly #replayed: readonly OutsideInput[];
  readonly #sessions = new Map<number, { readonly wire: WireSession; readonly lost: () => void }>();
  readonly #refusals = new Refusals();
  readonly #history: OutsideHistory;
  #context: ProcessContext | null = null;
  /** Remaining recording capacity in bytes. */
  #room: number;

  constructor(parts: {
    readonly world: World;
    readonly nodeOf: (broker: number) => number | undefined;
    readonly cluster: Surroundings;
    readonly listener: OutsideListener;
    readonly history: OutsideHistory;
    /** Inputs of an earlier run, replayed at the same virtual times. */
    readonly replayed?: readonly OutsideInput[];
    /** Beyond this many bytes, recording stops and the recorded inputs are discarded. */
    readonly mostRecorded?: number;
  }) {
    this.#room = parts.mostRecorded ?? Number.POSITIVE_INFINITY;
    this.#replayed = parts.replayed ?? [];
    this.#world = parts.world;
    this.#nodeOf = parts.nodeOf;
    this.cluster = parts.cluster;
    this.#listener = parts.listener;
    this.#history = parts.history;
    this.node = parts.world.addNode({
      name: "outside",
      group: "client",
      factory: (context) => {
        // Connections do not survive into a new incarnation.
        for (const { lost } of this.#sessions.values()) lost();
        this.#context = context;
        return {};
      },
    });
  }

  /** False once clients have exceeded the recording limit, after which the trial cannot be replayed. */
  get isRecorded(): boolean {
    return this.#room >= 0;
  }

  /** Opens a connection to the broker with the given ID. */
  open(connection: number, broker: number): void {
    this.#record({ at: this.#soon, connection, open: broker });
  }

  bytes(connection: number, bytes: Uint8Array): void {
    this.#record({ at: this.#soon, connection, bytes });
  }

  closed(connection: number): void {
    this.#record({ at: this.#soon, connection, closed: true });
  }

  /** Fails the next requests of an API, from any client. */
  refuse(refusal: Refusal): void {
    this.#record({ at: this.#soon, connection: 0, ...refusal });
  }

  begin(): void {
    this.#world.start(this.node);
    for (const input of this.#replayed) this.#record(input);
  }

  stop(): void {
    this.#history.stop();
  }

  settle(isStopped: () => boolean): void {
    this.#history.settle(isStopped);
  }

  /** A time after all past events, so that a replay sees the same order. */
  get #soon(): Micros {
    return this.#world.now + 1;
  }

  #record(input: OutsideInput): void {
    if (this.isRecorded) {
      this.#room -= "bytes" in input ? input.bytes.length : 1;
      if (this.isRecorded) this.inputs.push(input);
      else this.inputs = [];
    }
    this.#world.at(input.at, () => this.#context?.enter(() => this.#apply(input)));
  }

  #apply(input: OutsideInput): void {
    const { connection } = input;
    if ("refuse" in input) this.#refusals.add(input);
    else if ("open" in input) this.#open(connection, input.open);
    else if ("bytes" in input) this.#sessions.get(connection)?.wire.receive(input.bytes);
    else {
      this.#sessions.get(connection)?.wire.end();
      this.#sessions.get(connection)?.lost();
    }
  }

  #open(connection: number, broker: number): void {
    const node = this.#nodeOf(broker);
    const context = this.#context;
    if (node === undefined || context === null) {
      this.#listener.close(connection);
      return;
    }
    const listener = this.#history.listen(context);
    const lost = () => {
      listener.lost();
      if (this.#sessions.delete(connection)) this.#listener.close(connection);
    };
    const session = new WireSession({
      cluster: { ...this.cluster, listener: (id) => this.#listener.listener(id, connection) },
      listener,
      missing: (what) => this.#listener.missing?.(what),
      refused: (apiKey) => this.#refusals.take(apiKey),
      send: (bytes) => this.#listener.send(connection, bytes),
      lost,
    });
    this.#sessions.set(connection, { wire: session, lost });
    session.connect((handler) => context.connect(node, KAFKA_SERVICE, handler));
  }
}

/** Queues of errors to inject, in the order requested. */
class Refusals {
  readonly #waiting = new Map<number, number[]>();

  add({ refuse, errorCode, times }: Refusal): void {
    const key = REFUSABLE.get(refuse) as number;
    const codes = this.#waiting.get(key) ?? [];
    for (let i = 0; i < times; i++) codes.push(errorCode);
    this.#waiting.set(key, codes);
  }

  /** Returns the error to inject into an arriving request, if any. */
  take(apiKey: number): number | undefined {
    return this.#waiting.get(apiKey)?.shift();
  }
}
