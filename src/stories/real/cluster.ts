/** Kafka's own servers and clients as JVMs in a simulated world: time passes only while a story waits. */
import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Leadership } from "../../model/kafka/zookeeper/znodes.ts";
import {
  CLIENT_PORT,
  FEW_THREADS,
  propertiesOf,
  type Settings,
} from "../../real-kafka/broker-settings.ts";
import { kafkaJvm } from "../../real-kafka/kafka-jvm.ts";
import { kafkaNetwork } from "../../real-kafka/network.ts";
import { isIndex, RealDisk } from "../../real-kafka/real-disk.ts";
import { START_DATE } from "../../real-kafka/start-date.ts";
import { STOPPED, Supervisor } from "../../real-kafka/supervisor.ts";
import {
  formatTime,
  MILLISECOND,
  type Process,
  type ProcessContext,
  type SimNode,
  World,
} from "../../sim/index.ts";
import { type ControlPlane, DATA, names, type Processes } from "./control-plane.ts";
import { Helper, QUESTIONS_PORT, type Question } from "./helper.ts";
import type { StoryCode } from "./story-code.ts";

/** What a cluster stands on. */
export interface Ground {
  readonly folder: string;
  readonly code: StoryCode;
  /** Whether what processes print is kept in their folders. */
  readonly keepsLogs: boolean;
}

export interface ClusterPlan {
  readonly seed: string;
  readonly brokers: number;
  readonly plane: ControlPlane;
  /** Broker settings; all else is Kafka's default. */
  readonly settings: Settings;
}

/** What a broker believes of a partition. */
export interface View {
  readonly role: "leader" | "follower" | "none";
  readonly epoch: number;
  readonly highWatermark: number;
  /** -1: it has no log. */
  readonly logEndOffset: number;
  readonly isr?: readonly number[];
}

/** One bare request of Kafka's protocol. */
interface Request {
  readonly api: string;
  readonly version: number;
  readonly body: object;
  readonly timeoutMs?: number;
  /** The only one of a Produce request. */
  readonly record?: object;
}

/** Producers, consumers and bare requests are one process, and one place in the network. */
export const CLIENT = "client";
/** Each look costs a turn of some JVMs: they come less often while the servers do nothing. */
const FIRST_LOOK_MS = 2;
const RAREST_LOOK_MS = 256;
/** Of a line in a server's log that tells of a change, and not of one more attempt to reach somebody. */
const NEWS = /^\w+ (logger|Partition|\w*Controller|\w*ControlManager|Group\w+) /;

export class Cluster implements Processes {
  readonly world: World;
  readonly brokers: readonly string[];
  readonly #plan: ClusterPlan;
  readonly #ground: Ground;
  /** Of the last life of each node. */
  readonly #helpers = new Map<string, Helper>();
  readonly #ownSettings = new Map<string, Settings>();
  readonly #supervisor: Supervisor;
  #hasNews = false;

  constructor(plan: ClusterPlan, ground: Ground) {
    this.#plan = plan;
    this.#ground = ground;
    this.world = new World({ seed: plan.seed, startDate: START_DATE });
    this.#supervisor = new Supervisor(this.world);
    this.brokers = names("b", plan.brokers);
    for (const name of this.servers) this.#add(name, "server");
    for (const name of this.brokers) this.#add(name, "broker");
    this.#add(CLIENT, "client");
  }

  /** Of ZooKeeper, or controllers of KRaft, as a story counts them. */
  get servers(): readonly string[] {
    return this.#plan.plane.servers;
  }

  /** Such as `4.4.0`. */
  get release(): string {
    return this.#ground.code.kafka;
  }

  get isKRaft(): boolean {
    return this.servers[0]?.startsWith("ctl") === true;
  }

  /** Starts everything, in the order of its control plane. */
  boot(): void {
    this.start(CLIENT);
    this.#plan.plane.boot(this);
    this.pass(1000);
    // ZooKeeper does not sync its first snapshot, nor Kafka 3.9 all that it formats. No cluster is so young.
    for (const { disk } of this.world.nodes) disk.writeBack();
  }

  // --- time -----------------------------------------------------------------------------------------

  get nowMs(): number {
    return this.world.now / MILLISECOND;
  }

  /** Lets time pass; less of it if `isDone`, which must ask no process. */
  pass(ms: number, isDone = () => false): void {
    this.world.runUntilCondition(isDone, this.world.now + Math.round(ms * MILLISECOND));
  }

  /** Whether `test`, which may ask processes, comes true in time. */
  comesTrue(test: () => boolean, limitMs: number): boolean {
    const end = this.nowMs + limitMs;
    for (let gap = FIRST_LOOK_MS; !test(); ) {
      if (this.nowMs >= end) return false;
      this.pass(FIRST_LOOK_MS);
      this.pass(Math.min(gap, end - this.nowMs), () => this.#hasNews);
      gap = this.#hasNews ? FIRST_LOOK_MS : Math.min(2 * gap, RAREST_LOOK_MS);
      this.#hasNews = false;
    }
    return true;
  }

  /** Throws when it does not come to pass. */
  until(what: string, test: () => boolean, limitMs: number): void {
    if (!this.comesTrue(test, limitMs)) throw new Error(`it did not come to pass: ${what}`);
  }

  // --- processes ------------------------------------------------------------------------------------

  node(name: string): SimNode {
    const node = this.world.nodeNamed(name);
    if (node === undefined) throw new Error(`no process ${name}`);
    return node;
  }

  start(name: string): void {
    this.world.start(this.node(name));
  }

  condition(name: string): "up" | "paused" | "down" {
    const { running, paused } = this.node(name);
    return !running ? "down" : paused ? "paused" : "up";
  }

  /** One more machine of clients, to be broken by itself. */
  addMember(name: string): void {
    this.#add(name, "client");
    this.start(name);
  }

  /** Counts from the broker's next start. */
  reconfigure(broker: string, settings: Settings): void {
    this.#ownSettings.set(broker, { ...this.#ownSettings.get(broker), ...settings });
  }

  // --- questions ------------------------------------------------------------------------------------

  /** An operation of a process. Throws when it fails, or has no answer in time. */
  call(name: string, op: string, fields: object, limitMs = 60_000): unknown {
    return this.#answerTo(this.#helper(name).ask(op, fields), limitMs);
  }

  /** An operation of the clients' process. */
  client(op: string, fields: object, limitMs?: number): unknown {
    return this.call(CLIENT, op, fields, limitMs);
  }

  /** An operation of a server's own process; null when it does not answer. */
  believes(name: string, op: string, fields: object = {}): unknown {
    if (this.condition(name) !== "up") return null;
    const question = this.#helper(name).ask(op, fields);
    this.pass(2000, () => question.answer !== null || !this.node(name).running);
    return question.answer?.value ?? null;
  }

  /** One request to a broker, on a connection of its own; its value is null when that was lost. */
  send(broker: string, request: Request): Question {
    const where = { host: broker, port: CLIENT_PORT, timeoutMs: 15_000 };
    return this.#helper(CLIENT).ask("ask", { ...where, ...request });
  }

  /** Sends a request, and waits for its answer. */
  ask(broker: string, api: string, version: number, body: object, timeoutMs = 15_000): unknown {
    return this.#answerTo(this.send(broker, { api, version, body, timeoutMs }), timeoutMs + 5000);
  }

  /** null: it does not answer. */
  view(broker: string, topic: string, partition: number): View | null {
    return this.believes(broker, "view", { topic, partition }) as View | null;
  }

  controller(): string | null {
    return this.#plan.plane.controller(this);
  }

  states(topic: string, partition: number): Leadership[] {
    return this.#plan.plane.states(this, topic, partition);
  }

  isRegistered(broker: string): boolean {
    return this.#plan.plane.isRegistered(this, broker);
  }

  /** Where the clients' process may find the files of a replica. */
  logFolders(broker: string, topic: string, partition: number): string[] {
    const directories = String(this.#brokerSettings(broker)["log.dirs"]).split(",");
    return directories.map((one) => onDiskOf(broker, join(one, `${topic}-${partition}`)));
  }

  // --- inside ---------------------------------------------------------------------------------------

  #helper(name: string): Helper {
    return this.#helpers.get(name) as Helper;
  }

  #answerTo(question: Question, limitMs: number): unknown {
    this.pass(limitMs, () => question.answer !== null);
    const { value, error } = question.answer ?? { error: `no answer within ${limitMs} ms` };
    if (error !== undefined) throw new Error(error);
    return value;
  }

  #add(name: string, group: "server" | "broker" | "client"): void {
    const files = join(this.#ground.folder, name, "disk");
    mkdirSync(files, { recursive: true });
    const disk = new RealDisk(files, isIndex);
    this.world.addNode({ name, group, disk, factory: (context) => this.#launch(context, disk) });
  }

  #launch(context: ProcessContext, disk: RealDisk): Process {
    const { world } = this;
    const { code, keepsLogs } = this.#ground;
    const node = world.node(context.node);
    const folder = join(this.#ground.folder, node.name);
    const helper = new Helper(context);
    this.#helpers.set(node.name, helper);
    const network = kafkaNetwork(world, context);
    const printed = (line: string) => {
      this.#hasNews ||= NEWS.test(line);
      if (!keepsLogs) return;
      appendFileSync(join(folder, "server.log"), `${formatTime(world.now, 6)} ${line}\n`);
    };
    return kafkaJvm(world, code, {
      ...{ context, folder, disk, printed },
      words: this.#program(node, join(folder, "disk")),
      network: {
        ...network,
        connect: (host, port, socket) =>
          port === QUESTIONS_PORT ? helper.connect(socket) : network.connect(host, port, socket),
      },
      exited: (exitCode, reason) => {
        context.exit();
        if (reason !== null) printed(reason);
        if (exitCode !== STOPPED) this.#supervisor.restart(node);
      },
    });
  }

  #program({ name, group }: SimNode, disk: string): readonly string[] {
    if (group === "client") {
      const brokers = this.brokers.map((broker) => `${broker}:${CLIENT_PORT}`).join(",");
      return ["Client", brokers, ...this.servers.map((server) => onDiskOf(server, DATA))];
    }
    const { plane } = this.#plan;
    const settings = group === "server" ? plane.server(name, disk) : this.#brokerSettings(name);
    writeFileSync(join(disk, "server.properties"), propertiesOf(settings));
    return plane.program(name, "./server.properties");
  }

  #brokerSettings(name: string): Settings {
    return {
      ...FEW_THREADS,
      ...this.#plan.plane.broker(name),
      listeners: `PLAINTEXT://${name}:${CLIENT_PORT}`,
      "log.dirs": DATA,
      ...this.#plan.settings,
      ...this.#ownSettings.get(name),
    };
  }
}

/** As seen from the disk of another machine: the same words wherever the cluster's folder is. */
function onDiskOf(machine: string, path: string): string {
  return join("..", "..", machine, "disk", path);
}
