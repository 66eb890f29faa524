/**
 * A simulated cluster that real clients can connect to, with one listener per broker and virtual
 * time paced to the wall clock.
 *
 * The simulation never waits for clients. The process sleeps between events, and incoming bytes
 * enter at the current virtual time. Under heavy load, virtual time falls behind.
 */

import type { Socket } from "node:net";
import { inKRaft } from "../../../src/faults/kraft-terms.ts";
import type { Fault } from "../../../src/faults/plan.ts";
import { namesIn, parseTarget } from "../../../src/faults/targets.ts";
import { KAFKA_SERVICE } from "../../../src/model/protocol/service.ts";
import { brokerIds, brokerIndex } from "../../../src/scenario/cluster/broker-ids.ts";
import { hasExistingData, whyOnlyInModel } from "../../../src/scenario/cluster/existing-data.ts";
import type { ResolvedScenario } from "../../../src/scenario/scenario.ts";
import { formatDuration, type Micros, type SimNode } from "../../../src/sim/index.ts";
import type { Refusal } from "../../../src/trial/outside-clients.ts";
import type { TrialResult } from "../../../src/trial/result.ts";
import { suggestion } from "../../../src/util/nearest.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { Trial } from "../../services/trial.ts";
import { BrokerPort } from "./broker-port.ts";
import { FaultTextError } from "./fault-text.ts";
import type { Outside, OutsideListener } from "./outside.ts";
import { outsideClients, UNLIMITED } from "./recorded-trial.ts";
import { addUsers, SaslGate, type Users } from "./sasl-gate.ts";

/** One port per broker. Brokers beyond the list use consecutive ports, and 0 picks free ones. */
export type Ports = number | readonly number[];

export interface ServeOptions {
  readonly scenario: ResolvedScenario;
  readonly seed: string;
  readonly variant?: string | null;
  /** The address that the brokers listen on. */
  readonly host: string;
  /** The host advertised to clients, as in `advertised.listeners`. Defaults to `host`. */
  readonly advertisedHost?: string;
  readonly port: Ports;
  /**
   * Ports of a second, SASL listener per broker. If set, `users` authenticate there and `port`
   * stays open.
   */
  readonly saslPort?: Ports;
  /** Maximum concurrent connections across all brokers. */
  readonly maxConnections?: number;
  /** Maximum bytes of client traffic to record for replay. */
  readonly mostRecorded?: number;
  /** The users allowed to connect. If absent, no authentication is required. */
  readonly users?: Users;
  /** Receives a hint, once, when a client asks for something that the cluster does not offer. */
  readonly hint?: (text: string) => void;
}

/** Recorded bytes double in size in a file, and a JavaScript string is limited to 512 MB. */
export const MOST_RECORDED = 128 * 1024 * 1024;
const MAX_CONNECTIONS = 1_000;
/** A client is disconnected if this many bytes of responses go unread. */
const MOST_UNSENT = 256 * 1024 * 1024;
/** Maximum time that the process sleeps between checks. */
const LONGEST_SLEEP_MS = 50;

export class ServedCluster {
  readonly trial: Trial;
  readonly #outside: Outside;
  readonly #listeners: { readonly node: SimNode; readonly port: BrokerPort }[] = [];
  readonly #hints = new Set<string>();
  readonly #sockets = new Map<number, Socket>();
  readonly #options: ServeOptions;
  /** One per broker, in order. */
  readonly #ports: number[] = [];
  readonly #saslPorts: number[] = [];
  #nextConnection = 1;
  /** Wall-clock time in microseconds at virtual time 0. */
  #epoch = 0;
  #wake: NodeJS.Timeout | null = null;
  #running = false;
  #awake = false;

  private constructor(options: ServeOptions) {
    this.#options = options;
    const { scenario, seed, variant = null } = options;
    let clients: Outside | null = null;
    this.trial = new Trial({
      scenario,
      seed,
      variant,
      limits: UNLIMITED,
      startDate: Date.now(),
      outside: (trial) => {
        const listeners: OutsideListener = {
          listener: (broker, connection = 0) => {
            const cameBy = this.#sockets.get(connection)?.localPort ?? 0;
            const ports = this.#saslPorts.includes(cameBy) ? this.#saslPorts : this.#ports;
            const port = ports[brokerIndex(scenario.scenario.cluster, broker)];
            return port === undefined
              ? { host: "", port: -1 }
              : { host: this.advertisedHost, port };
          },
          send: (connection, bytes) => this.#send(connection, bytes),
          missing: (what) => {
            if (!this.#hints.has(what)) options.hint?.(`a client ${what}`);
            this.#hints.add(what);
          },
          close: (connection) => {
            this.#sockets.get(connection)?.destroy();
            this.#sockets.delete(connection);
          },
        };
        clients = outsideClients(trial, listeners, [], options.mostRecorded ?? MOST_RECORDED);
        return clients;
      },
    });
    this.#outside = clients as unknown as Outside;
  }

  /** Boots the cluster and starts listening. Throws if it fails to boot or an address is in use. */
  static async start(options: ServeOptions): Promise<ServedCluster> {
    if (hasExistingData(options.scenario.scenario))
      throw new UsageError(`a topic's size: ${whyOnlyInModel("a served cluster")}`);
    const served = new ServedCluster(options);
    const { trial } = served;
    if (!trial.start()) throw new Error(trial.finish().why ?? "the cluster did not boot");
    const { port, saslPort, users } = options;
    try {
      served.#ports.push(
        ...(await served.#listenAll(port, saslPort === undefined ? users : undefined)),
      );
      if (saslPort !== undefined)
        served.#saslPorts.push(...(await served.#listenAll(saslPort, users)));
    } catch (error) {
      await served.close();
      throw error;
    }
    if (users !== undefined) addUsers(users, served.#outside.cluster);
    served.#epoch = wallMicros() - trial.world.now;
    served.#running = true;
    served.#run();
    return served;
  }

  /** The value for `bootstrap.servers`. */
  get bootstrapServers(): string {
    return this.#addresses(this.#ports);
  }

  /** The addresses of the SASL listeners, or an empty string if there are none. */
  get saslServers(): string {
    return this.#addresses(this.#saslPorts);
  }

  #addresses(ports: readonly number[]): string {
    return ports.map((port) => `${this.advertisedHost}:${port}`).join(",");
  }

  /** The host advertised to clients. */
  get advertisedHost(): string {
    return this.#options.advertisedHost ?? reachable(this.#options.host);
  }

  /** Whether all client traffic was recorded for replay. */
  get isRecorded(): boolean {
    return this.#outside.isRecorded;
  }

  get connections(): number {
    return this.#sockets.size;
  }

  /** Injects a fault now. Throws FaultTextError if it names an unknown machine. */
  inject(fault: Fault): void {
    const { injector, roles, world } = this.trial;
    const meant = this.#outside.cluster.isKRaft ? inKRaft(fault) : fault;
    const peers = "peers" in meant && meant.peers !== null ? [meant.peers] : [];
    for (const name of [meant.target, ...peers].flatMap((one) => namesIn(parseTarget(one)))) {
      if (roles.node(name) !== null) continue;
      const names = world.nodes.map((node) => node.name);
      throw new FaultTextError(`no node "${name}" in this cluster.${suggestion(name, names)}`);
    }
    injector.schedule({ faults: [{ ...meant, at: 0 }] }, world.now + 1);
    this.#run();
  }

  /** Fails the next requests of an API before they reach a broker. */
  refuse(refusal: Refusal): void {
    this.#enter(() => this.#outside.refuse(refusal));
  }

  /** Closes connections, heals the cluster and runs the checks. */
  async finish(): Promise<TrialResult> {
    await this.close();
    const result = this.trial.finish();
    // Record how long the cluster was served, which a replay needs.
    const chaos = result.phases.find(({ name }) => name === "chaos");
    const duration = formatDuration((chaos?.to ?? 0) - (chaos?.from ?? 0));
    // A copy of the result would build an object for every op of its history.
    return Object.assign(result, { scenario: { ...result.scenario, duration } });
  }

  /** Closes all connections and listeners. */
  async close(): Promise<void> {
    this.#running = false;
    if (this.#wake !== null) clearTimeout(this.#wake);
    for (const socket of this.#sockets.values()) socket.destroy();
    this.#sockets.clear();
    await Promise.all(this.#listeners.map(({ port }) => port.close()));
  }

  /** Opens one listener per broker and returns the ports. */
  async #listenAll(requested: Ports, users: Users | undefined): Promise<number[]> {
    const ids = brokerIds(this.#options.scenario.scenario.cluster);
    const given = [requested].flat();
    const ports: number[] = [];
    let port = 0;
    for (const [i, node] of this.trial.cluster.brokers.entries()) {
      port = given[i] ?? (port === 0 ? 0 : port + 1);
      const accept = (socket: Socket) => this.#accept(socket, ids[i] as number, users);
      const listener = new BrokerPort(this.#options.host, accept);
      this.#listeners.push({ node, port: listener });
      ports.push(await listener.open(port));
    }
    return ports;
  }

  /**
   * A broker that is down or still starting refuses connections. A machine without power does not
   * respond at all, so its port stays open and silent.
   */
  #updatePorts(): void {
    for (const { node, port } of this.#listeners) {
      port.setOpen(!node.powered || node.context?.acceptorOf(KAFKA_SERVICE.name) !== undefined);
    }
  }

  #accept(socket: Socket, broker: number, users: Users | undefined): void {
    if (this.#sockets.size >= (this.#options.maxConnections ?? MAX_CONNECTIONS)) {
      socket.destroy();
      return;
    }
    const connection = this.#nextConnection++;
    this.#sockets.set(connection, socket);
    this.#enter(() => this.#outside.open(connection, broker));
    let gate = users === undefined ? null : new SaslGate(users, this.#outside.cluster);
    // The socket reuses its buffer, so the recording needs a copy.
    socket.on("data", (bytes) => {
      if (gate !== null) {
        const done = gate.receive(new Uint8Array(bytes as Buffer), (answer) =>
          socket.write(answer),
        );
        if (done === "refused") socket.destroySoon();
        if (done === "known") gate = null;
        return;
      }
      this.#enter(() => this.#outside.bytes(connection, new Uint8Array(bytes as Buffer)));
    });
    socket.on("error", () => socket.destroy());
    socket.on("close", () => {
      if (this.#sockets.delete(connection)) this.#enter(() => this.#outside.closed(connection));
    });
  }

  #send(connection: number, bytes: Uint8Array): void {
    const socket = this.#sockets.get(connection);
    if (socket === undefined) return;
    // Batch the responses written in one event loop turn.
    if (socket.writableCorked === 0) {
      socket.cork();
      process.nextTick(() => socket.uncork());
    }
    socket.write(bytes);
    if (socket.writableLength > MOST_UNSENT) socket.destroy();
  }

  /** Applies an input at the current virtual time. */
  #enter(input: () => void): void {
    if (!this.#running) return;
    this.trial.advance(this.#virtualNow());
    input();
    this.#run();
  }

  #virtualNow(): Micros {
    return Math.max(this.trial.world.now, Math.floor(wallMicros() - this.#epoch));
  }

  /** Simulates up to the present, then sleeps until the next event. */
  #run(): void {
    if (!this.#running) return;
    const { world } = this.trial;
    if (!this.trial.advance(this.#virtualNow() + 1)) {
      void this.close();
      return;
    }
    this.#updatePorts();
    if (this.#awake) return;
    const wait = (world.nextTime() - this.#virtualNow()) / 1000;
    if (this.#wake !== null) clearTimeout(this.#wake);
    this.#wake = null;
    if (wait < 1) {
      this.#awake = true;
      setImmediate(() => {
        this.#awake = false;
        this.#run();
      });
    } else this.#wake = setTimeout(() => this.#run(), Math.min(wait, LONGEST_SLEEP_MS));
  }
}

/** Clients cannot connect to a wildcard address, so advertise loopback instead. */
function reachable(host: string): string {
  return host === "0.0.0.0" || host === "::" ? "127.0.0.1" : host;
}

function wallMicros(): number {
  return performance.now() * 1000;
}
