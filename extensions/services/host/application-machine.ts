/**
 * An application's machine: its environment, the brokers' addresses, and the hooks that record its
 * activity.
 */

import type { Cluster } from "../../../src/cluster/cluster.ts";
import { listenTcp, openTcp, tcpService } from "../../../src/cluster/tcp.ts";
import type { Surroundings } from "../../../src/cluster/wire/index.ts";
import { wireCluster } from "../../../src/cluster/wire/wire-cluster.ts";
import { type Login, WireLogin } from "../../../src/cluster/wire/wire-login.ts";
import { WireSession } from "../../../src/cluster/wire/wire-session.ts";
import { KAFKA_SERVICE } from "../../../src/model/protocol/service.ts";
import type { AddressFields } from "../../../src/scenario/applications/address-schema.ts";
import type { KafkaField } from "../../../src/scenario/cluster/kafka-release.ts";
import { type Process, type ProcessContext, SECOND, type SimNode } from "../../../src/sim/index.ts";
import type { ApplicationObservation } from "../../../src/trial/applications/observations.ts";
import type { InstanceAccount } from "./application-account.ts";
import type { ApplicationHistory } from "./application-history.ts";
import type {
  ApplicationHost,
  ApplicationRuntime,
  SocketHandler,
  VirtualSocket,
} from "./application-runtime.ts";
import { LONGEST_QUOTE } from "./effects/printed.ts";
import type { Line } from "./exit-reason.ts";
import { maskedIds } from "./masked-ids.ts";
import { maskedRecords } from "./masked-records.ts";
import { Addresses, isLoopback } from "./neighbors/addresses.ts";
import { type Peer, plaintextOnly } from "./plaintext.ts";
import type { Secrets } from "./secrets.ts";
import { UnknownClusters } from "./unknown-clusters.ts";

/** A loop that prints takes almost no virtual time, so a run that waits for the program would never end. */
const MOST_LINES_AT_STARTUP = 100_000;

/** The module to run on a machine, and the callbacks for its assertions and exit. */
export interface Role
  extends AddressFields,
    Pick<ApplicationHost, "module" | "command" | "env" | "args" | "asserted" | "exit"> {
  readonly input?: () => string;
  /** Absent if the module's activity is not tracked. */
  readonly account?: InstanceAccount;
  /** Returns the listener for what it writes on a new connection to a machine that is not a broker. */
  readonly connected?: (neighbor: string) => (bytes: Uint8Array) => void;
  readonly printed?: (line: Line) => void;
}

/** Listens to a machine's connections to brokers. */
type Traffic = Pick<ApplicationHistory, "listen">;

interface MachineOptions {
  readonly seed: string;
  readonly kafka: KafkaField | undefined;
  readonly secrets: Secrets;
  readonly isBrief: boolean;
  readonly faults: string;
  readonly seesRealHost: boolean;
  /** Makes the trial inconclusive. */
  readonly giveUp: (why: string, instance: string) => void;
}

const FIRST_PORT = 9092;
/** A command that closes a listener sooner than this was only looking for a free port. */
const SHORTEST_SERVICE = SECOND / 10;

const UNKNOWN_PASSWORD =
  "logs in with SCRAM, and a trial must know the password to answer. Pass it as the value of a variable in env, or set sasl.mechanism to PLAIN";

/** Returns null for a machine that may speak TLS. Only the user's own applications do. */
function peerOf({ group, name }: SimNode): Peer | null {
  if (group === "application" || group === "load") return null;
  return name === "internet1" ? "web" : "database";
}

export class ApplicationMachines {
  readonly #cluster: Cluster;
  readonly #runtime: ApplicationRuntime;
  readonly #wire: Surroundings;
  readonly #giveUp: (why: string, instance: string) => void;
  readonly #trial: Pick<MachineOptions, "isBrief" | "faults" | "seesRealHost">;
  /** The IDs of the nodes that run the user's code. */
  readonly #own = new Set<number>();
  readonly #clusters = new UnknownClusters();
  readonly secrets: Secrets;
  readonly addresses = new Addresses();
  /** Explains what a machine lacked, such as a file or a connection to a port that is open. */
  readonly limits = new Set<string>();

  constructor(cluster: Cluster, runtime: ApplicationRuntime, options: MachineOptions) {
    const { seed, kafka, giveUp, isBrief, faults, seesRealHost } = options;
    this.secrets = options.secrets;
    this.#giveUp = giveUp;
    this.#trial = { isBrief, faults, seesRealHost };
    this.#cluster = cluster;
    this.#runtime = runtime;
    this.#wire = wireCluster(
      cluster,
      seed,
      {
        decompress: runtime.decompress,
        records: this.secrets.hasMasks ? maskedRecords(this.secrets) : undefined,
        messages: this.secrets.ids ? maskedIds(this.secrets.ids) : undefined,
        listener: (broker) => ({ host: `b${broker}`, port: FIRST_PORT }),
      },
      kafka,
    );
  }

  launch(role: Role, history: Traffic, context: ProcessContext): Process {
    const { name } = context;
    const { secrets } = this;
    const brokers = this.#cluster.brokers.map((broker) => `${broker.name}:${FIRST_PORT}`);
    const own = { HOSTNAME: name, KAFKA_BROKERS: brokers.join(","), NODE_ENV: "production" };
    const { module, command, env, args, input, asserted, exit, account } = role;
    const state = (observation: ApplicationObservation) => context.observe(observation);
    this.#own.add(context.node);
    return this.#runtime.launch({
      context,
      name,
      module,
      command,
      env: { ...own, ...secrets.reveal(env) },
      args: secrets.reveal(args),
      brokers,
      ...this.#trial,
      ...(input === undefined ? {} : { input: input() }),
      asserted: (observed) => asserted(secrets.mask(observed)),
      inconclusive: (why) => this.#giveUp(secrets.mask(why), name),
      lacked: (feature) => account?.activity.lacked.add(feature),
      noted: (text) => this.limits.add(text),
      connect: (host, port, handler) => {
        const broker = this.#brokerAt(host, port);
        if (broker !== null && broker.name !== host)
          this.#requireOneCluster(name, role, host, port);
        const self = this.#cluster.world.node(context.node);
        const target =
          broker === null ? this.addresses.route(host, port, self) : { node: broker, port };
        if (broker === null) account?.connects(host, port, target?.node.name ?? null);
        if (target === null) return null;
        const neighbour = target.node;
        if (account !== undefined && this.#isHidden(neighbour, host, target.port)) return null;
        const address = { node: neighbour.id, port: target.port };
        const socket =
          broker === null
            ? openTcp(context, address, handler, role.connected?.(neighbour.name))
            : this.#connect(broker, handler, history, context, role);
        const peer = broker === null ? peerOf(neighbour) : "broker";
        if (command === undefined || peer === null) return socket;
        return plaintextOnly(socket, peer, (remedy) =>
          this.#giveUp(
            `${name} uses TLS with ${host}:${port}, which is not simulated. ${remedy}`,
            name,
          ),
        );
      },
      listen: (...request) => this.#listen(context, role, ...request),
      peers: () => this.#peers(),
      // Ignore output from code that runs after the process has exited.
      print: (line, stream) => {
        if (!context.alive) return;
        const text = secrets.mask(line);
        state({ kind: "ApplicationPrinted", text, stream });
        account?.printed({ text, stream });
        role.printed?.({ text, stream });
        if (this.#trial.isBrief && account?.linesPrinted === MOST_LINES_AT_STARTUP) {
          const last = account.lastError ?? text.slice(0, LONGEST_QUOTE);
          this.#giveUp(`${name} prints without end while it starts: ${last}`, name);
        }
      },
      exit: (code, cause) => {
        if (!context.alive) return;
        const reason = cause && secrets.mask(cause);
        state({ kind: "ApplicationExited", code, reason });
        context.exit();
        exit(code, reason);
      },
    });
  }

  #requireOneCluster(name: string, role: Role, host: string, port: number): void {
    const { module, command = [], env, args } = role;
    const texts = (): string[] => [
      ...this.secrets.reveal([...Object.values(env), ...command, ...args]),
      ...[module, ...command.slice(1), ...args].flatMap((file) => this.#runtime.source(file) ?? []),
    ];
    const why = this.#clusters.connect(name, host, port, texts);
    if (why !== null) this.#giveUp(this.secrets.mask(why), name);
  }

  #peers(): [name: string, node: number][] {
    const own = this.addresses.unique.filter(([, node]) => peerOf(node) === null);
    return own.map(([name, { id }]) => [name, id]);
  }

  /** A call to `localhost` reaches any application, as on a laptop. A call by name needs an outside address. */
  #isHidden(node: SimNode, host: string, port: number): boolean {
    const address = this.addresses.loopbackOf(node, port);
    if (address === undefined || isLoopback(host)) return false;
    this.limits.add(
      `${node.name} listens only on ${address}:${port}, so it refused connections to its host name. Listen on 0.0.0.0 to accept them`,
    );
    return true;
  }

  #listen(
    context: ProcessContext,
    { account, command }: Role,
    ...[port, accept, address]: Parameters<ApplicationHost["listen"]>
  ): (() => void) | null {
    const { world } = this.#cluster;
    if (context.acceptorOf(tcpService(port).name) !== undefined) return null;
    this.addresses.listens(world.node(context.node), port, address);
    account?.listens(port, world.now);
    const since = world.now;
    const stop = listenTcp(context, port, (socket, from) => {
      if (account !== undefined && from !== context.node && this.#own.has(from))
        account.hasClients = true;
      return accept(socket, world.node(from).name);
    });
    return () => {
      stop();
      if (command !== undefined && world.now - since < SHORTEST_SERVICE)
        account?.activity.countListener(port, -1);
    };
  }

  #connect(
    broker: SimNode,
    handler: SocketHandler,
    history: Traffic,
    context: ProcessContext,
    role: Role,
  ): VirtualSocket {
    const { account } = role;
    const listener = history.listen(context);
    const direct = this.#cluster.connect?.(context, broker, handler, listener);
    if (direct !== undefined) return direct;
    let isWriting = false;
    const session = new WireSession({
      cluster: this.#wire,
      listener,
      login: new WireLogin((mechanism) => this.#login(mechanism, role, context.name)),
      opened: handler.opened,
      unreadable: (why) => {
        if (account !== undefined) account.unreadable ??= why;
      },
      // Some responses need no broker and are ready immediately, but a real socket never responds
      // during a write.
      send: (bytes) => {
        if (isWriting) context.after(0, () => handler.received(bytes));
        else handler.received(bytes);
      },
      lost: (reason) => {
        listener.lost();
        handler.ended(reason);
      },
    });
    session.connect((frames) => context.connect(broker.id, KAFKA_SERVICE, frames));
    const end = () => {
      listener.lost();
      session.end();
    };
    return {
      write: (bytes) => {
        isWriting = true;
        session.receive(bytes);
        isWriting = false;
      },
      // Once the client stops sending, the broker closes the connection.
      finish: () => {
        end();
        handler.finished?.();
      },
      end,
      isDrained: () => session.isDrained(),
      transport: () => session.transport(),
    };
  }

  /** A command derives its keys where a trial cannot watch, so its password is looked for in its settings. */
  #login(mechanism: string, { command, env, args }: Role, name: string): Login {
    if (command === undefined) return this.#runtime.login(mechanism);
    const values = this.secrets.reveal([...Object.values(env), ...command, ...args]);
    const login = this.#runtime.login(mechanism, () => [
      ...new Set(values.flatMap((value) => [value, value.slice(value.indexOf("=") + 1)])),
    ]);
    return (message) => {
      const reply = login(message);
      if (reply === null) this.#giveUp(`${name} ${UNKNOWN_PASSWORD}`, name);
      return reply;
    };
  }

  /**
   * Finds a broker by name or by port. The first broker is at 9092, 19092 or 29092, and the others
   * follow it.
   */
  #brokerAt(host: string, port: number): SimNode | null {
    const { brokers } = this.#cluster;
    const named = brokers.find(({ name }) => name === host);
    if (named !== undefined) return port === FIRST_PORT ? named : null;
    if (this.addresses.knows(host) || !/^[1-5]?909\d$/.test(String(port))) return null;
    // An application may have taken one of these ports, unless the address is clearly a broker's.
    const isBrokers = (isLoopback(host) ? /9092$/ : /909[2-4]$/).test(String(port));
    if (!isBrokers && this.addresses.isTaken(port)) return null;
    return brokers[Math.max(0, (port % 10) - 2) % brokers.length] as SimNode;
  }
}
