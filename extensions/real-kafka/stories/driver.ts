/**
 * The `ClusterDriver` for real Kafka. It runs the backend of trials with its checks, and uses Kafka's own
 * Java clients as an independent reference. Calls to those clients take simulated time.
 */
import { join } from "node:path";
import type { ClusterSpec } from "../../../src/cluster/backend.ts";
import { ClusterError } from "../../../src/cluster/cluster.ts";
import { ClusterDriver, GROUP_QUIET_TIME, statusOf } from "../../../src/cluster/driver/driver.ts";
import { LiveFacts } from "../../../src/cluster/driver/live-facts.ts";
import type * as T from "../../../src/cluster/driver/types.ts";
import { UnsupportedError } from "../../../src/cluster/driver/types.ts";
import type { FaultObservation } from "../../../src/faults/observations.ts";
import type { Fault } from "../../../src/faults/plan.ts";
import type { ResetTarget } from "../../../src/model/clients/admin/reset-offsets.ts";
import type { GroupDescription, TopicPartition } from "../../../src/model/clients/api.ts";
import type { ApiName, RequestBody, ResponseBody } from "../../../src/protocol/apis.ts";
import { stringify } from "../../../src/scenario/facts.ts";
import {
  type MessageRule,
  MILLISECOND,
  type Micros,
  REALISTIC_DATE,
  SECOND,
  type SimNode,
} from "../../../src/sim/index.ts";
import { readPartition } from "../../../src/stories/notation.ts";
import { RealCluster } from "../../real-kafka/cluster.ts";
import { isKafkaMessage } from "../../real-kafka/network/broker-traffic.ts";
import { attempt, CLIENT, ClientJvms } from "./client-jvms.ts";
import { RealMember, RealProducer, realConsumer } from "./clients.ts";
import { fromJava, toJava, UPGRADE_KRAFT_VERSION } from "./requests.ts";
import type { StoryCode } from "./story-code.ts";

const SHUTDOWN = 10_000 * MILLISECOND;

const TOPIC_RESOURCE = 2;
const SET_CONFIG = 0;

/** A poll may cost a turn of several JVMs, so polling backs off while nothing is observed. */
const MIN_POLL: Micros = 2 * MILLISECOND;
const MAX_POLL: Micros = 256 * MILLISECOND;

const NO_REPLICA: T.ReplicaState = {
  role: "none",
  leaderEpoch: -1,
  highWatermark: 0,
  logEndOffset: -1,
};

export interface RealDriverOptions {
  readonly seed: string;
  readonly code: StoryCode;
  /** Where to keep the nodes' files after the run, or null to delete them. */
  readonly logs: string | null;
  /** If true, the quorum is upgraded to `kraft.version=1` at the end of the boot. */
  readonly hasDynamicVoters: boolean;
}

export class RealDriver extends ClusterDriver {
  /** By node: the last incarnation that was told to shut down. */
  readonly #stopped = new Map<number, number>();
  readonly #backend: RealCluster;
  readonly #jvms: ClientJvms;
  /** The ZooKeeper servers or the controllers, in the order in which a story numbers them. */
  #servers: readonly string[];
  /** The brokers that have ever had a replica, by topic. */
  readonly #hosts = new Map<string, Set<number>>();
  readonly #hasDynamicVoters: boolean;
  #hasObserved = false;

  constructor(spec: ClusterSpec, { seed, code, logs, hasDynamicVoters }: RealDriverOptions) {
    const facts = new LiveFacts(spec);
    let backend!: RealCluster;
    super(facts, {
      seed,
      startDate: REALISTIC_DATE,
      backend: (world) => {
        backend = new RealCluster(world, facts.scenario, {
          installation: code.servers,
          logs,
          observesAllProducers: true,
        });
        return backend;
      },
    });
    this.#backend = backend;
    this.#hasDynamicVoters = hasDynamicVoters;
    this.#jvms = new ClientJvms(backend, code.client);
    this.#servers = [...backend.zooKeepers, ...backend.controllers].map(({ name }) => name);
    this.world.observers.onAny(() => {
      this.#hasObserved = true;
    });
  }

  boot(): void {
    this.#jvms.add(CLIENT);
    this.cluster.bootInOrder();
    // Kafka 3.9 does not sync everything that it writes at its first start. In a real cluster these
    // files would have reached the disk long ago.
    for (const { disk } of this.world.nodes) disk.writeBack();
    // A story calls the first elected controller ctl1, whichever node that is.
    const first = this.cluster.roles.controller()?.name;
    this.#servers = this.#servers.toSorted((a, b) => Number(b === first) - Number(a === first));
    if (!this.#hasDynamicVoters) return;
    const upgrade = this.#jvms.send(`b${this.adminBroker()}`, UPGRADE_KRAFT_VERSION);
    const isDynamic = () => upgrade.result !== null && this.cluster.view.quorum.voterIds.length > 0;
    this.until(isDynamic, 30 * SECOND, "the upgrade to kraft.version=1");
    this.advance(SECOND);
  }

  /** Polls `condition`, because one that calls a client cannot run between two events. */
  waitFor(condition: () => boolean, limit: Micros): boolean {
    const { world } = this;
    const end = world.now + limit;
    for (let gap = MIN_POLL; !condition(); ) {
      if (world.now >= end) return false;
      this.#hasObserved = false;
      this.advance(MIN_POLL);
      this.cluster.advanceUntil(
        () => this.#hasObserved,
        Math.max(0, Math.min(gap, end - world.now)),
      );
      gap = this.#hasObserved ? MIN_POLL : Math.min(2 * gap, MAX_POLL);
    }
    return true;
  }

  nodes(target: T.Target): SimNode[] {
    return this.#names(target).map((name) => {
      const node = this.world.nodeNamed(name);
      if (node === undefined) throw new ClusterError(`no node matches ${name}`);
      return node;
    });
  }

  #names(target: T.Target): readonly string[] {
    const brokerNames = this.cluster.brokers.map(({ name }) => name);
    const [, role, argument = ""] = /^(leader|coordinator)\((.+)\)$/.exec(target) ?? [];
    const server = this.#servers[Number(/^(?:zk|ctl)(\d+)$/.exec(target)?.[1]) - 1];
    const client = this.clients.get(target);
    if (brokerNames.includes(target) || client?.type === "member") return [target];
    if (server !== undefined) return [server];
    if (client !== undefined) return [CLIENT];
    if (role === "coordinator") return [`b${this.describeGroup(argument).coordinator}`];
    if (role === "leader") return [`b${this.state(readPartition(argument))?.leader}`];
    if (target === "brokers") return brokerNames;
    if (target === "zookeeper" || target === "controllers") return this.#servers;
    if (target === "clients") return this.world.nodesOf("client").map(({ name }) => name);
    if (target === "controller" || target === "controller-leader") {
      return [this.cluster.roles.controller()?.name ?? target];
    }
    throw new UnsupportedError(`the target ${target} is not supported on real Kafka`);
  }

  override controllerIndex(name: string): number {
    return super.controllerIndex(this.#names(name)[0] ?? name);
  }

  override adminBroker(): number {
    const { brokers } = this.cluster;
    const controller = this.controller();
    const index = brokers.findIndex(({ name }) => name === controller);
    return 1 + (index >= 0 ? index : brokers.findIndex((node) => node.running && !node.paused));
  }

  override start(...targets: T.Target[]): void {
    for (const node of targets.flatMap((target) => this.nodes(target))) {
      // An older broker takes several seconds to exit after it has unregistered.
      if (
        node.running &&
        node.group === "broker" &&
        this.#stopped.get(node.id) === node.incarnation
      )
        this.waitFor(() => !node.running, SHUTDOWN);
      if (node.running) continue;
      this.world.start(node);
      const client = this.clients.get(node.name);
      if (client instanceof RealMember) client.join();
    }
  }

  override kill(...targets: T.Target[]): void {
    super.kill(...this.#reportFault("kill", targets));
  }

  override stop(...targets: T.Target[]): void {
    for (const { id, incarnation } of targets.flatMap((target) => this.nodes(target)))
      this.#stopped.set(id, incarnation);
    super.stop(...this.#reportFault("stop", targets));
  }

  override wipe(...targets: T.Target[]): void {
    super.wipe(...this.#reportFault("wipe-disk", targets));
  }

  override powerOff(targets: readonly T.Target[], unsynced: "lost" | "kept" | "random" = "lost") {
    if (unsynced === "random") throw new UnsupportedError("random losses differ on real files");
    super.powerOff(this.#reportFault("power-off", targets), unsynced);
  }

  override jumpClocks(targets: readonly T.Target[], by: Micros): void {
    super.jumpClocks(this.#reportFault("clock-jump", targets), by);
  }

  /** `KafkaStaysUp` accepts some failed starts only after a fault. Returns `targets`. */
  #reportFault(kind: Fault["kind"], targets: readonly T.Target[]): readonly T.Target[] {
    const nodes = targets.flatMap((target) => this.nodes(target));
    const fault = { kind, at: this.world.now, duration: 0 } as Fault;
    const started: FaultObservation = {
      kind: "FaultStarted",
      fault,
      targets: nodes.map(({ name }) => name),
    };
    this.world.observe(started, -1);
    return targets;
  }

  override addMessageRule(rule: Omit<MessageRule, "perMille">): void {
    if (rule.type === null || isKafkaMessage(rule.type)) super.addMessageRule(rule);
    else throw new UnsupportedError(`${rule.type} cannot be intercepted between real processes`);
  }

  send<A extends ApiName>(broker: number, api: A, body: RequestBody[A], timeoutMs?: number) {
    const request = toJava(api, body, this.#backend.real, timeoutMs);
    const call = this.#jvms.send(`b${broker}`, request);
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

  controller(): string | null {
    const name = this.cluster.roles.controller()?.name ?? null;
    const index = this.#servers.indexOf(name ?? "");
    return index < 0 ? name : `ctl${index + 1}`;
  }

  replica({ topic, partition }: TopicPartition, broker: number): T.ReplicaState | null {
    const node = this.cluster.brokers[broker - 1];
    if (node?.running !== true || node.paused) return null;
    const state = this.#backend.replicaState(broker, `${topic}-${partition}`);
    if (state === null) return NO_REPLICA;
    if (state.leader === null) return { ...state, role: "none" };
    if (state.leader !== broker) return { ...state, role: "follower" };
    // A starting broker assumes the leaderships of its previous incarnation, but does not serve them yet.
    const { role } = this.cluster.view.partition(topic, partition).replica(broker);
    return role === "leader" ? { ...state, role } : { ...state, role: "none", isr: [] };
  }

  logs(partition: TopicPartition): T.ReplicaLog[] {
    const brokers = [...(this.#hosts.get(partition.topic) ?? [])].sort((a, b) => a - b);
    // Reading a file takes simulated time, so all states are taken first.
    const states = brokers.map((broker) => this.replica(partition, broker));
    const name = `${partition.topic}-${partition.partition}`;
    const read = (directory: string) =>
      this.#jvms.readLog(join(directory, name)) as T.StoredRecord[];
    return brokers.map((broker, i) => {
      const records = this.#backend.logDirectories(broker).flatMap(read);
      return { broker, state: states[i] ?? null, records };
    });
  }

  addProducer(name: string, config: T.Settings): T.DrivenProducer {
    this.facts.setProducer(name, config);
    return this.keep(name, new RealProducer(this.#jvms, name, config));
  }

  addConsumer(name: string, from: TopicPartition, config: T.Settings): T.DrivenConsumer {
    return this.keep(name, realConsumer(this.#jvms, name, from, config));
  }

  addMember(name: string, options: T.MemberOptions): T.DrivenMember {
    return this.keep(name, new RealMember(this.#jvms, name, options));
  }

  override createTopic(
    name: string,
    replicas: readonly (readonly number[])[],
    config = {},
    wait = true,
  ) {
    const status = super.createTopic(name, replicas, config, wait);
    if (status === "NONE" || !wait) this.#hosts.set(name, new Set(replicas.flat()));
    return status;
  }

  override reassign(partition: TopicPartition, replicas: readonly number[] | null, wait = true) {
    for (const broker of replicas ?? []) this.#hosts.get(partition.topic)?.add(broker);
    return super.reassign(partition, replicas, wait);
  }

  alterTopic(resourceName: string, config: T.Settings, wait = true): T.Status {
    this.facts.addOperation({ configure: resourceName, set: config as never });
    const configs = Object.entries(stringify(config)).map(([name, value]) => {
      return { name, configOperation: SET_CONFIG, value };
    });
    const resources = [{ resourceType: TOPIC_RESOURCE, resourceName, configs }];
    const body = { resources, validateOnly: false };
    return statusOf(this.administer("IncrementalAlterConfigs", body, wait)?.responses[0]);
  }

  createPartitions(name: string, count: number, wait = true): T.Status {
    const topics = [{ name, count, assignments: null }];
    const body = { topics, timeoutMs: 10_000, validateOnly: false };
    return statusOf(this.administer("CreatePartitions", body, wait)?.results[0]);
  }

  describeGroup(group: string): GroupDescription {
    try {
      return this.#jvms.call("group", { group }) as GroupDescription;
    } catch (error) {
      // Kafka 4 throws this where earlier releases report the state Dead (KIP-1043).
      if (!String(error).includes("GroupIdNotFoundException")) throw error;
      return { group, state: "Dead", assignor: "", coordinator: -1, members: [] };
    }
  }

  committedOffsets(group: string) {
    return this.#jvms.call("offsets", { group }) as (TopicPartition & { offset: number })[];
  }

  deleteGroup(group: string): T.Status {
    return this.#changeGroup("deleteGroup", { group });
  }

  resetOffsets(group: string, to: ResetTarget): T.Status {
    const position = to.kind === "offset" ? String(to.offset) : to.kind;
    return this.#changeGroup("resetOffsets", { group, to: position });
  }

  #changeGroup(operation: string, fields: object): T.Status {
    const result = this.#jvms.call(operation, fields) as string;
    return result === "done" ? "NONE" : result;
  }

  groupIsStable(group: string, members: readonly string[]): () => boolean {
    const wanted = `${members.length === 0 ? "Empty" : "Stable"} ${[...members].sort()}`;
    let since = 0;
    let previous = "";
    return () => {
      // The group cannot be described while its coordinator fails over.
      const found = attempt(() => this.describeGroup(group));
      const current = JSON.stringify(found ?? null);
      if (current !== previous) since = this.world.now;
      previous = current;
      const actual = `${found?.state} ${found?.members.map(({ clientId }) => clientId).sort()}`;
      return actual === wanted && this.world.now - since >= GROUP_QUIET_TIME;
    };
  }
}
