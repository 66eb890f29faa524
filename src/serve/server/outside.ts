/**
 * Clients from outside the simulation: bytes of Kafka's protocol that reach the brokers at virtual times.
 *
 * What comes in is data. Recorded and given again at the same times, it makes the same universe, whoever sent
 * it: a failure that somebody's service met can be run again without the service. All these clients stand on
 * one machine, `outside`, which faults can strike like any other.
 */

import { type Exchange, REFUSABLE, type Surroundings } from "../../cluster/wire/index.ts";
import { type ExchangeListener, WireSession } from "../../cluster/wire/wire-session.ts";
import { KAFKA_SERVICE } from "../../model/protocol/service.ts";
import type { RequestBody, ResponseBody } from "../../protocol/apis.ts";
import type { Micros, ProcessContext, SimNode, World } from "../../sim/index.ts";
import type { OutsideClients, OutsideInput, Refusal } from "../../trial/outside-clients.ts";

/** Who hears what brokers answer: sockets, or nobody in a replay. */
export interface OutsideListener {
  send(connection: number, bytes: Uint8Array): void;
  close(connection: number): void;
  /** Where a broker is for whoever has this connection: at the listener that they came by. */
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
  /** Bytes that may still be recorded. */
  #room: number;

  constructor(parts: {
    readonly world: World;
    readonly nodeOf: (broker: number) => number | undefined;
    readonly cluster: Surroundings;
    readonly listener: OutsideListener;
    /** Inputs of an earlier run, for the same times. */
    readonly replayed?: readonly OutsideInput[];
    /** Above so many bytes nothing is recorded, and what was is let go. */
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
        // A new life knows nothing of the connections of the last.
        for (const connection of this.#sessions.keys()) this.#listener.close(connection);
        this.#sessions.clear();
        this.#context = context;
        return {};
      },
    });
  }

  /** False once clients have sent more than is kept: the trial cannot be run again then. */
  get isRecorded(): boolean {
    return this.#room >= 0;
  }

  /** Records that brokers have acknowledged to these clients. */
  get acknowledged(): number {
    return this.#written.acknowledged;
  }

  /** Somebody connects to a broker, by id. */
  open(connection: number, broker: number): void {
    this.#record({ at: this.#soon, connection, open: broker });
  }

  bytes(connection: number, bytes: Uint8Array): void {
    this.#record({ at: this.#soon, connection, bytes });
  }

  closed(connection: number): void {
    this.#record({ at: this.#soon, connection, closed: true });
  }

  /** The next requests of an API get an error, whoever sends them. */
  refuse(refusal: Refusal): void {
    this.#record({ at: this.#soon, connection: 0, ...refusal });
  }

  begin(): void {
    this.#world.start(this.node);
    for (const input of this.#replayed) this.#record(input);
  }

  /** After all that has happened: a replay finds the same order. */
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
      refused: (apiKey) => this.#refusals.take(apiKey),
      send: (bytes) => this.#listener.send(connection, bytes),
      lost,
    });
    this.#sessions.set(connection, session);
    session.connect((handler) => context.connect(node, KAFKA_SERVICE, handler));
  }
}

/** Errors that clients are to get, in the order in which they were asked for. */
class Refusals {
  readonly #waiting = new Map<number, number[]>();

  add({ refuse, errorCode, times }: Refusal): void {
    const key = REFUSABLE.get(refuse) as number;
    const codes = this.#waiting.get(key) ?? [];
    for (let i = 0; i < times; i++) codes.push(errorCode);
    this.#waiting.set(key, codes);
  }

  /** For a request that comes in now. */
  take(apiKey: number): number | undefined {
    return this.#waiting.get(apiKey)?.shift();
  }
}

/** Counts what clients have written for good. */
class WrittenRecords implements ExchangeListener {
  acknowledged = 0;

  asked(): void {}

  answered({ api, requests }: Exchange, responses: readonly object[]): void {
    // Of what is refused no broker hears.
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
