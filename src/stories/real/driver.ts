/**
 * The `ClusterDriver` for real Kafka. It queries the JVMs through their helpers, and uses Kafka's own Java
 * clients as an independent reference. Queries take simulated time.
 */
import { Cluster, ClusterError } from "../../cluster/cluster.ts";
import { ClusterDriver, GROUP_QUIET_TIME, statusOf } from "../../cluster/driver/driver.ts";
import type * as T from "../../cluster/driver/types.ts";
import { UnsupportedError } from "../../cluster/driver/types.ts";
import type { ResetTarget } from "../../model/clients/admin/reset-offsets.ts";
import type { GroupDescription, TopicPartition } from "../../model/clients/api.ts";
import type { ApiName, RequestBody, ResponseBody } from "../../protocol/apis.ts";
import { isKafkaMessage } from "../../real-kafka/network/broker-traffic.ts";
import { START_DATE } from "../../real-kafka/nodes/start-date.ts";
import { stringify } from "../../scenario/facts.ts";
import { type MessageRule, MILLISECOND, type Micros, type SimNode } from "../../sim/index.ts";
import { readPartition } from "../notation.ts";
import { CLIENT, type ClusterPlan, type Environment, InstrumentedBackend } from "./backend.ts";
import { RealMember, RealProducer, realConsumer } from "./clients.ts";
import { fromJava, toJava } from "./requests.ts";
import { historyOf, znodeOf } from "./zookeeper-plane.ts";

const TOPIC_RESOURCE = 2;
const SET_CONFIG = 0;

export class RealDriver extends ClusterDriver {
  readonly #backend: InstrumentedBackend;
  /** The brokers that have ever had a replica, by topic. */
  readonly #hosts = new Map<string, Set<number>>();

  constructor(plan: ClusterPlan, environment: Environment) {
    let backend!: InstrumentedBackend;
    const cluster = new Cluster({
      seed: plan.seed,
      startDate: START_DATE,
      backend: (world) => {
        backend = new InstrumentedBackend(world, plan, environment);
        return backend;
      },
    });
    super(cluster);
    this.#backend = backend;
  }

  boot(): void {
    this.#backend.boot();
  }

  waitFor(condition: () => boolean, limit: Micros): boolean {
    return this.#backend.poll(condition, limit / MILLISECOND);
  }

  nodes(target: T.Target): SimNode[] {
    return this.#names(target).map((name) => this.#backend.node(name));
  }

  #names(target: T.Target): readonly string[] {
    const { brokerNames, plane } = this.#backend;
    const [, role, argument = ""] = /^(leader|coordinator)\((.+)\)$/.exec(target) ?? [];
    const server = plane.servers[Number(/^(?:zk|ctl)(\d+)$/.exec(target)?.[1]) - 1];
    const client = this.clients.get(target);
    if (brokerNames.includes(target) || client?.type === "member") return [target];
    if (server !== undefined) return [server];
    if (client !== undefined) return [CLIENT];
    if (role === "coordinator") return [`b${this.describeGroup(argument).coordinator}`];
    if (role === "leader") return [`b${this.state(readPartition(argument))?.leader}`];
    if (target === "brokers") return brokerNames;
    if (target === "zookeeper" || target === "controllers") return plane.servers;
    if (target === "clients") return this.world.nodesOf("client").map(({ name }) => name);
    if (target === "controller" || target === "controller-leader") {
      return [plane.controller(this.#backend) ?? target];
    }
    throw new UnsupportedError(`the target ${target} is not supported on real Kafka`);
  }

  override adminBroker(): number {
    const { brokers } = this.cluster;
    const controller = this.controller();
    const index = brokers.findIndex(({ name }) => name === controller);
    return 1 + (index >= 0 ? index : brokers.findIndex((node) => node.running && !node.paused));
  }

  override start(...targets: T.Target[]): void {
    for (const node of targets.flatMap((target) => this.nodes(target))) {
      if (node.running) continue;
      this.world.start(node);
      const client = this.clients.get(node.name);
      if (client instanceof RealMember) client.join();
    }
  }

  override powerOff(targets: readonly T.Target[], unsynced: "lost" | "kept" | "random" = "lost") {
    if (unsynced === "random") throw new UnsupportedError("random losses differ on real files");
    super.powerOff(targets, unsynced);
  }

  override addMessageRule(rule: Omit<MessageRule, "perMille">): void {
    if (isKafkaMessage(rule.type)) super.addMessageRule(rule);
    else throw new UnsupportedError(`${rule.type} cannot be intercepted between real processes`);
  }

  send<A extends ApiName>(broker: number, api: A, body: RequestBody[A], timeoutMs?: number) {
    const request = toJava(api, body, this.#backend.real, timeoutMs);
    const call = this.#backend.send(`b${broker}`, request);
    return {
      get response() {
        if (call.result === null) return undefined;
        if (call.result.error !== undefined) throw new ClusterError(call.result.error);
        return fromJava(api, call.result.value);
      },
    };
  }

  /** The Java client enforces its own timeout, so the caller's limit does not apply. */
  override request<A extends ApiName>(broker: number, api: A, body: RequestBody[A]) {
    return super.request(broker, api, body, 45_000 * MILLISECOND) as ResponseBody[A] | null;
  }

  /** The Java client sets the timestamps of records. */
  protected wallMillis(): number {
    return 0;
  }

  /** With KRaft, a story calls the first elected controller ctl1, whichever node that is. */
  controller(): string | null {
    const { plane } = this.#backend;
    const name = plane.controller(this.#backend);
    const index = plane.servers.indexOf(name ?? "");
    return index < 0 ? name : `ctl${index + 1}`;
  }

  controllerEpoch(): number | null {
    const epoch = this.znode("/controller_epoch");
    return epoch === null ? null : Number(epoch);
  }

  isRegistered(broker: number): boolean {
    return this.#backend.plane.isRegistered(this.#backend, `b${broker}`);
  }

  brokerEpochs(broker: number): number[] {
    // Each registration is written twice: the znode is created, then filled.
    const writes = historyOf(this.#backend, `/brokers/ids/${broker}`);
    return [...new Set(writes.map(({ created }) => created))];
  }

  state(partition: TopicPartition) {
    return this.states(partition).at(-1) ?? null;
  }

  states({ topic, partition }: TopicPartition) {
    return this.#backend.plane.states(this.#backend, topic, partition);
  }

  replica({ topic, partition }: TopicPartition, broker: number): T.ReplicaState | null {
    type View = T.ReplicaState & { readonly epoch: number };
    const view = this.#backend.query(`b${broker}`, "view", { topic, partition }) as View | null;
    return view && { ...view, leaderEpoch: view.epoch };
  }

  logs(partition: TopicPartition): T.ReplicaLog[] {
    const brokers = [...(this.#hosts.get(partition.topic) ?? [])].sort((a, b) => a - b);
    // All brokers are queried before any file is read, so their states are from nearly the same moment.
    const states = brokers.map((broker) => this.replica(partition, broker));
    const read = (folder: string) => this.#backend.client("log", { folder }) as T.StoredRecord[];
    return brokers.map((broker, i) => {
      const records = this.#backend.logFolders(`b${broker}`, partition).flatMap(read);
      return { broker, state: states[i] ?? null, records };
    });
  }

  znode(path: string): string | null {
    return znodeOf(this.#backend, path)?.data ?? null;
  }

  addProducer(name: string, config: T.Settings): T.DrivenProducer {
    return this.keep(name, new RealProducer(this.#backend, name, config));
  }

  addConsumer(name: string, from: TopicPartition, config: T.Settings): T.DrivenConsumer {
    return this.keep(name, realConsumer(this.#backend, name, from, config));
  }

  addMember(name: string, options: T.MemberOptions): T.DrivenMember {
    return this.keep(name, new RealMember(this.#backend, name, options));
  }

  override createTopic(name: string, replicas: readonly (readonly number[])[], config = {}) {
    const status = super.createTopic(name, replicas, config);
    if (status === "NONE") this.#hosts.set(name, new Set(replicas.flat()));
    return status;
  }

  override reassign(partition: TopicPartition, replicas: readonly number[] | null, wait = true) {
    for (const broker of replicas ?? []) this.#hosts.get(partition.topic)?.add(broker);
    return super.reassign(partition, replicas, wait);
  }

  alterTopic(resourceName: string, config: T.Settings, wait = true): T.Status {
    const configs = Object.entries(stringify(config)).map(([name, value]) => {
      return { name, configOperation: SET_CONFIG, value };
    });
    const resources = [{ resourceType: TOPIC_RESOURCE, resourceName, configs }];
    const body = { resources, validateOnly: false };
    const broker = this.adminBroker();
    if (wait) return statusOf(this.request(broker, "IncrementalAlterConfigs", body)?.responses[0]);
    this.send(broker, "IncrementalAlterConfigs", body);
    return null;
  }

  createPartitions(): never {
    throw new UnsupportedError("partitions is not supported on real Kafka");
  }

  describeGroup(group: string): GroupDescription {
    try {
      return this.#backend.client("group", { group }) as GroupDescription;
    } catch (error) {
      // Kafka 4 throws this where earlier releases report the state Dead (KIP-1043).
      if (!String(error).includes("GroupIdNotFoundException")) throw error;
      return { group, state: "Dead", assignor: "", coordinator: -1, members: [] };
    }
  }

  committedOffsets(group: string) {
    return this.#backend.client("offsets", { group }) as (TopicPartition & { offset: number })[];
  }

  deleteGroup(group: string): T.Status {
    return this.#changeGroup("deleteGroup", { group });
  }

  resetOffsets(group: string, to: ResetTarget): T.Status {
    const position = to.kind === "offset" ? String(to.offset) : to.kind;
    return this.#changeGroup("resetOffsets", { group, to: position });
  }

  #changeGroup(operation: string, fields: object): T.Status {
    const result = this.#backend.client(operation, fields) as string;
    return result === "done" ? "NONE" : result;
  }

  groupIsStable(group: string, members: readonly string[]): () => boolean {
    const wanted = `${members.length === 0 ? "Empty" : "Stable"} ${[...members].sort()}`;
    let since = 0;
    let previous = "";
    return () => {
      // The group cannot be described while its coordinator fails over.
      const found = this.#backend.attempt(() => this.describeGroup(group));
      const current = JSON.stringify(found ?? null);
      if (current !== previous) since = this.world.now;
      previous = current;
      const actual = `${found?.state} ${found?.members.map(({ clientId }) => clientId).sort()}`;
      return actual === wanted && this.world.now - since >= GROUP_QUIET_TIME;
    };
  }
}
