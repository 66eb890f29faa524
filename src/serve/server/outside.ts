/**
 * Connects external clients to the simulation. Their wire-protocol bytes reach the brokers at
 * virtual times.
 *
 * Inputs are recorded, and replaying them at the same times reproduces the same run, so a
 * failure can be replayed without the service that hit it. All external clients share one machine,
 * `outside`, which faults can target like any other.
 */

import { type Exchange, REFUSABLE, type Surroundings } from "../../cluster/wire/index.ts";
import { type ExchangeListener, WireSession } from "../../cluster/wire/wire-session.ts";
import { KAFKA_SERVICE } from "../../model/protocol/service.ts";
import type { RequestBody, ResponseBody } from "../../protocol/apis.ts";
import type { Micros, ProcessContext, SimNode, World } from "../../sim/index.ts";
import type { OutsideClients, OutsideInput, Refusal } from "../../trial/outside-clients.ts";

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
  readonly #sessions = new Map<number, WireSession>();
  readonly #refusals = new Refusals();
  readonly #written = new WrittenRecords();
  #context: ProcessContext | null = null;
  /** Remaining recording capacity in bytes. */
  #room: number;

  constructor(parts: {
    readonly world: World;
    readonly nodeOf: (broker: number) => number | undefined;
    readonly cluster: Surroundings;
    readonly listener: OutsideListener;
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
    this.node = parts.world.addNode({
      name: "outside",
      group: "client",
      factory: (context) => {
        // Connections do not survive into a new incarnation.
        for (const connection of this.#sessions.keys()) this.#listener.close(connection);
        this.#sessions.clear();
        this.#context = context;
        return {};
      },
    });
  }

  /** False once clients have exceeded the recording limit, after which the trial cannot be replayed. */
  get isRecorded(): boolean {
    return this.#room >= 0;
  }

  /** The number of records that brokers acknowledged to external clients. */
  get acknowledged(): number {
    return this.#written.acknowledged;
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
    else if ("bytes" in input) this.#sessions.get(connection)?.receive(input.bytes);
    else {
      this.#sessions.get(connection)?.end();
      this.#sessions.delete(connection);
    }
  }

  #open(connection: number, broker: number): void {
    const node = this.#nodeOf(broker);
    const context = this.#context;
    if (node === undefined || context === null) {
      this.#listener.close(connection);
      return;
    }
    const lost = () => {
      if (this.#sessions.delete(connection)) this.#listener.close(connection);
    };
    const session = new WireSession({
      cluster: { ...this.cluster, listener: (id) => this.#listener.listener(id, connection) },
      listener: this.#written,
      missing: (what) => this.#listener.missing?.(what),
      refused: (apiKey) => this.#refusals.take(apiKey),
      send: (bytes) => this.#listener.send(connection, bytes),
      lost,
    });
    this.#sessions.set(connection, session);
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

/** Counts the records that clients have had acknowledged. */
class WrittenRecords implements ExchangeListener {
  acknowledged = 0;

  asked(): void {}

  answered({ api, requests }: Exchange, responses: readonly object[]): void {
    // A request failed by injection never reaches a broker.
    if (api !== "Produce" || requests.length === 0) return;
    const { topicData } = requests[0] as RequestBody["Produce"];
    const { responses: topics } = responses[0] as ResponseBody["Produce"];
    for (const { name, partitionData } of topicData) {
      const answers = topics.find((topic) => topic.name === name)?.partitionResponses ?? [];
      for (const { index, records } of partitionData) {
        const isWritten = answers.some((one) => one.index === index && one.errorCode === 0);
        if (isWritten) this.acknowledged += records.lastOffsetDelta + 1;
      }
    }
  }
}
