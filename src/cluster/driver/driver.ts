/**
 * A typed, synchronous API for operating a cluster one step at a time. Simulated time passes only inside
 * its methods. The story commands parse text and call this class.
 *
 * The abstract methods are all that a backend implements. See `ModelDriver`, and `RealDriver` in
 * the extension. Methods throw a ClusterError if a target matches no node or a wait times out.
 */
import { type Finding, toPublic } from "../../checks/finding.ts";
import type { AppliedFault } from "../../faults/injector.ts";
import { LinkEffects } from "../../faults/link-effects.ts";
import type { Fault } from "../../faults/plan.ts";
import type { ResetTarget } from "../../model/clients/admin/reset-offsets.ts";
import type { GroupDescription, TopicPartition } from "../../model/clients/api.ts";
import type { Leadership } from "../../model/kafka/zookeeper/znodes.ts";
import type { ApiName, RequestBody, ResponseBody } from "../../protocol/apis.ts";
import { PREFERRED_ELECTION } from "../../protocol/constants.ts";
import { errorName } from "../../protocol/errors.ts";
import { newBatch } from "../../protocol/records.ts";
import { stringify } from "../../scenario/facts.ts";
import {
  ActiveRule,
  formatTime,
  type MessageRule,
  type Micros,
  SECOND,
  type SimNode,
  type World,
} from "../../sim/index.ts";
import { Cluster, ClusterError, type ClusterOptions } from "../cluster.ts";
import { notConverged } from "../convergence.ts";
import { pendingServers } from "../liveness.ts";
import { ClusterHistory, recordsOf } from "./cluster-history.ts";
import type { LiveFacts } from "./live-facts.ts";
import type * as T from "./types.ts";

/** How long a consumer group must be unchanged to count as stable. A cooperative rebalance pauses briefly. */
export const GROUP_QUIET_TIME: Micros = 2 * SECOND;

export abstract class ClusterDriver {
  readonly cluster: Cluster;
  readonly world: World;
  /** The clients that were added, by name. */
  readonly clients = new Map<string, { readonly type: string }>();
  /** Active network faults. `label` is the `of` list of a link fault, or null for a message rule. */
  networkFaults: { readonly label: string | null; readonly undo: () => void }[] = [];
  /** Every network fault so far, in the form in which a trial's explanations read them. */
  readonly appliedFaults: AppliedFault[] = [];
  /** Every check that has failed so far, in order. */
  readonly findings: readonly T.DriverFinding[];
  readonly history: ClusterHistory;
  readonly facts: LiveFacts;
  readonly #report: (finding: Finding) => void;
  readonly #links: LinkEffects;
  #isFinished = false;

  /** Creates the nodes, with the checks on. Call `boot` to start them. */
  constructor(facts: LiveFacts, options: Omit<ClusterOptions, "checks">) {
    const findings: T.DriverFinding[] = [];
    const report = (finding: Finding) => {
      findings.push({
        ...toPublic(finding),
        waiver: this.cluster.waivers?.outside(finding) ?? null,
      });
    };
    this.cluster = new Cluster({ ...options, checks: { facts: facts.facts, report } });
    this.world = this.cluster.world;
    this.findings = findings;
    this.facts = facts;
    this.#report = report;
    this.#links = new LinkEffects(this.world);
    this.history = new ClusterHistory(this.world, this.cluster.view);
  }

  /** Evaluates the checks that apply at the end of a run, and returns all findings. */
  finish(): readonly T.DriverFinding[] {
    if (this.#isFinished) return this.findings;
    this.#isFinished = true;
    this.cluster.backendChecks?.finish();
    this.cluster.invariants?.finish(this.world.now);
    return this.findings;
  }

  // --- the backend interface ----------------------------------------------------------------------

  /** Starts the servers so that b1, or ctl1 with KRaft, becomes the controller. */
  abstract boot(): void;
  /** Like `Cluster.advanceUntil`, for a condition that calls the queries below. */
  abstract waitFor(condition: () => boolean, limit: Micros): boolean;
  /** The nodes that a target matches. There is at least one. */
  abstract nodes(target: T.Target): SimNode[];
  /** Sends a raw request on a new connection, without metadata lookups or retries. */
  abstract send<A extends ApiName>(
    broker: number,
    api: A,
    body: RequestBody[A],
    timeoutMs?: number,
  ): T.Pending<ResponseBody[A]>;
  /** The wall clock of the machine that sends raw requests. */
  protected abstract wallMillis(): number;

  /** The name of the active controller, or null. */
  abstract controller(): string | null;
  /** null if the broker cannot be queried. */
  abstract replica(partition: TopicPartition, broker: number): T.ReplicaState | null;
  /** The log on every broker that has ever had a replica, including brokers that are down. */
  abstract logs(partition: TopicPartition): T.ReplicaLog[];

  abstract addProducer(name: string, config: T.Settings): T.DrivenProducer;
  abstract addConsumer(name: string, from: TopicPartition, config: T.Settings): T.DrivenConsumer;
  abstract addMember(name: string, options: T.MemberOptions): T.DrivenMember;

  /** With `wait` set to false, these two return null immediately. */
  abstract alterTopic(topic: string, config: T.Settings, wait?: boolean): T.Status;
  abstract createPartitions(topic: string, count: number, wait?: boolean): T.Status;
  /** A string is the name of an error. */
  abstract describeGroup(group: string): GroupDescription | string;
  abstract committedOffsets(
    group: string,
  ): readonly (TopicPartition & { readonly offset: number })[] | string;
  abstract deleteGroup(group: string): T.Status;
  abstract resetOffsets(group: string, to: ResetTarget): T.Status;
  /** A condition for `waitFor`: the group has had exactly these members for `GROUP_QUIET_TIME`. */
  abstract groupIsStable(group: string, members: readonly string[]): () => boolean;

  // --- committed metadata -------------------------------------------------------------------------

  controllerEpoch(): number | null {
    return this.cluster.view.controllerEpoch;
  }

  isRegistered(broker: number): boolean {
    return this.cluster.view.liveBrokers.has(broker);
  }

  /** The broker epochs of all registrations of a broker, oldest first. */
  brokerEpochs(broker: number): readonly number[] {
    return this.history.brokerEpochs.get(broker) ?? [];
  }

  /** The committed leader and ISR, or null if the partition does not exist. */
  state({ topic, partition }: TopicPartition): Leadership | null {
    return this.cluster.view.partition(topic, partition).state;
  }

  /** Every committed state of a partition, oldest first. */
  states({ topic, partition }: TopicPartition): readonly Leadership[] {
    return this.history.states.get(`${topic}-${partition}`) ?? [];
  }

  /** The data of a znode, or null if it does not exist. */
  znode(path: string): string | null {
    return this.history.znodes.get(path) ?? null;
  }

  // --- time and nodes -----------------------------------------------------------------------------

  advance(time: Micros): void {
    this.cluster.advance(time);
  }

  /** Like `waitFor`, but throws a ClusterError that names `what` on a timeout. */
  until(condition: () => boolean, limit: Micros, what: string): void {
    if (!this.waitFor(condition, limit)) throw new ClusterError(`timed out waiting for ${what}`);
  }

  /**
   * Waits until every server is ready and every partition is in sync, and returns null. After `limit`
   * it reports a Convergence finding and returns the reason.
   */
  converge(limit: Micros): string | null {
    const { world, view } = this.cluster;
    this.waitFor(() => pendingServers(world.nodes, view) === null, limit);
    const pending = pendingServers(world.nodes, view);
    if (pending !== null) this.#report(notConverged(pending, world.now, formatTime(limit)));
    return pending?.reason ?? null;
  }

  brokerId(target: T.Target): number {
    const index = this.cluster.brokers.indexOf(this.nodes(target)[0] as SimNode);
    if (index < 0) throw new ClusterError(`${target} is not a broker`);
    return index + 1;
  }

  /** The position of a KRaft controller such as `ctl2` in `cluster.controllers`, or -1. */
  controllerIndex(name: string): number {
    return this.cluster.controllers.findIndex((node) => (node.also ?? node).name === name);
  }

  /** The broker that receives admin requests: the controller, or with KRaft any running broker. */
  adminBroker(): number {
    const { brokers, controllers } = this.cluster;
    if (controllers.length === 0) return this.brokerId("controller");
    return 1 + brokers.findIndex(({ running }) => running);
  }

  protected keep<Client extends { readonly type: string }>(name: string, client: Client): Client {
    this.clients.set(name, client);
    return client;
  }

  // --- faults -------------------------------------------------------------------------------------

  start(...targets: T.Target[]): void {
    for (const node of this.#nodesOf(targets)) this.world.start(node);
  }

  /** Crashes the processes. The page cache survives. */
  kill(...targets: T.Target[]): void {
    for (const node of this.#nodesOf(targets)) this.world.kill(node);
  }

  /** Starts a graceful shutdown. */
  stop(...targets: T.Target[]): void {
    for (const node of this.#nodesOf(targets)) this.world.stop(node);
  }

  pause(...targets: T.Target[]): void {
    for (const node of this.#nodesOf(targets)) this.world.pause(node);
  }

  resume(...targets: T.Target[]): void {
    for (const node of this.#nodesOf(targets)) this.world.resume(node);
  }

  /** Flushes the page cache to disk. */
  writeBack(...targets: T.Target[]): void {
    for (const node of this.#nodesOf(targets)) node.disk.writeBack();
  }

  /** Powers the machines off and erases their disks. */
  wipe(...targets: T.Target[]): void {
    for (const node of this.#nodesOf(targets)) {
      this.world.powerOff(node);
      node.disk.wipe();
    }
  }

  /** Cuts the power. `unsynced` says what happens to unsynced data. No write is torn. */
  powerOff(targets: readonly T.Target[], unsynced: "lost" | "kept" | "random" = "lost"): void {
    for (const node of this.#nodesOf(targets)) {
      const before = { unsynced: node.disk.unsynced, tearing: node.disk.tearing };
      Object.assign(node.disk, { unsynced, tearing: false });
      this.world.powerOff(node);
      Object.assign(node.disk, before);
    }
  }

  /** Blocks all messages on the links until `heal`. */
  partition(links: T.Links): void {
    this.#breakLinks(links, "block");
  }

  /** Holds back all messages on the links until `heal`, which delivers them. */
  clog(links: T.Links): void {
    this.#breakLinks(links, "clog");
  }

  /** Adds `by` to the latency of the links until `heal`. */
  slowLinks({ of, from, direction = "both" }: T.Links, by: Micros): void {
    const [near, far] = [this.#nodesOf(of), from ? this.#nodesOf(from) : null];
    const links = this.#links.between(near, far);
    const slowed = links.change(direction, (setting) => {
      setting.minimum += by;
    });
    const peers = far && namesOf(far);
    const fault = { kind: "latency", peers, direction, by, jitter: 0 } as const;
    this.#addNetworkFault(of.join(","), near, fault, () => slowed.undo());
  }

  /** Resets the connections on the links. Messages in flight are lost. */
  resetConnections({ of, from }: Omit<T.Links, "direction">): void {
    const links = this.#links.between(this.#nodesOf(of), from ? this.#nodesOf(from) : null);
    links.eachPair((world, one, other) => world.reset(one, other));
  }

  /** Sets the wall clocks forward, or back if `by` is negative. */
  jumpClocks(targets: readonly T.Target[], by: Micros): void {
    for (const { clock } of this.#nodesOf(targets)) clock.jump(by);
  }

  /** Drops, delays or duplicates one type of message until `heal`. */
  addMessageRule(rule: Omit<MessageRule, "perMille">): void {
    const { rules } = this.world.network;
    const active = new ActiveRule({ ...rule, perMille: 1000 });
    rules.push(active);
    const undo = () => void rules.splice(rules.indexOf(active), 1);
    const { from, to, action } = rule;
    const kind = `${action.kind === "hold" ? "delay" : action.kind}-messages` as const;
    const peers = from === null ? null : this.world.node(from).name;
    const fault = { ...active.rule, by: 0, ...action, kind, peers };
    this.#addNetworkFault(
      null,
      to === null ? this.world.nodes : [this.world.node(to)],
      fault,
      undo,
    );
  }

  #addNetworkFault(
    label: string | null,
    nodes: readonly SimNode[],
    fields: Pick<Fault, "kind">,
    undo: () => void,
  ): void {
    const at = this.world.now;
    const fault = { ...fields, at, duration: null, target: namesOf(nodes) } as Fault;
    const targets = nodes.map(({ name }) => name);
    const applied = { fault, origin: fault, kind: fault.kind, at, end: null, targets, note: null };
    const index = this.appliedFaults.push(applied) - 1;
    const end = (): void => {
      this.appliedFaults[index] = { ...applied, end: this.world.now };
      undo();
    };
    this.networkFaults.push({ label, undo: end });
  }

  /** Ends all network faults, or only the link faults that were created with `of`. Starts no process. */
  heal(of?: readonly T.Target[]): void {
    const label = of?.join(",");
    const healed = this.networkFaults.filter((one) => label === undefined || one.label === label);
    if (label !== undefined && healed.length === 0) {
      throw new ClusterError(`no link of ${label} is cut or clogged`);
    }
    this.networkFaults = this.networkFaults.filter((one) => !healed.includes(one));
    for (const { undo } of healed) undo();
  }

  #breakLinks({ of, from, direction = "both" }: T.Links, verb: "block" | "clog"): void {
    const { network, nodes } = this.world;
    const near = this.#nodesOf(of);
    const far = (from ? this.#nodesOf(from) : nodes).filter((node) => !near.includes(node));
    const paths: [number, number][] = [];
    for (const a of near) {
      for (const b of far) {
        if (direction !== "in") paths.push([a.id, b.id]);
        if (direction !== "out") paths.push([b.id, a.id]);
      }
    }
    for (const path of paths) network[verb](...path);
    const undo = () => {
      for (const path of paths) network[`un${verb}`](...path);
    };
    const kind = verb === "block" ? "partition" : "clog";
    const fault = { kind, shape: "cut", peers: namesOf(far), direction } as const;
    this.#addNetworkFault(of.join(","), near, fault, undo);
  }

  #nodesOf(targets: readonly T.Target[]): SimNode[] {
    return targets.flatMap((target) => this.nodes(target));
  }

  // --- raw requests -------------------------------------------------------------------------------

  /** Sends a raw request and returns the response, or null if none arrives within `limit`. */
  request<A extends ApiName>(
    broker: number,
    api: A,
    body: RequestBody[A],
    limit: Micros = 5 * SECOND,
  ): ResponseBody[A] | null {
    const pending = this.send(broker, api, body);
    this.cluster.advanceUntil(() => pending.response !== undefined, limit);
    return pending.response ?? null;
  }

  /** Like `request`, to `adminBroker`. Without `wait` it returns null at once. */
  protected administer<A extends ApiName>(
    api: A,
    body: RequestBody[A],
    wait: boolean,
    limit?: Micros,
  ): ResponseBody[A] | null {
    if (wait) return this.request(this.adminBroker(), api, body, limit);
    this.send(this.adminBroker(), api, body);
    return null;
  }

  /** `replicas` has one list per partition, with the preferred leader first. See also `awaitReplicas`. */
  createTopic(
    name: string,
    replicas: readonly (readonly number[])[],
    config: T.Settings = {},
    wait = true,
  ): T.Status {
    // Creating a topic that exists fails, and must not replace its facts.
    if (!this.cluster.view.topics.has(name)) this.facts.addTopic(name, replicas, config);
    const assignments = replicas.map((brokerIds, partitionIndex) => ({
      partitionIndex,
      brokerIds,
    }));
    const configs = Object.entries(stringify(config)).map(([name, value]) => ({ name, value }));
    const topic = { name, numPartitions: -1, replicationFactor: -1, assignments, configs };
    const body = { topics: [topic], timeoutMs: 30_000, validateOnly: false };
    return statusOf(this.administer("CreateTopics", body, wait, 30 * SECOND)?.topics[0]);
  }

  /** Waits until one of `brokers` leads the partition and the others follow. */
  awaitReplicas(partition: TopicPartition, brokers: readonly number[]): void {
    const sorted = [...brokers].sort((a, b) => a - b);
    const isReady = () => {
      const roles = sorted.map((broker) => this.replica(partition, broker)?.role ?? "none");
      return roles.includes("leader") && !roles.includes("none");
    };
    this.until(isReady, 120 * SECOND, `the replicas of ${partition.topic}-${partition.partition}`);
  }

  deleteTopic(name: string, wait = true): T.Status {
    const body = { topics: [{ name }], timeoutMs: 30_000 };
    return statusOf(this.administer("DeleteTopics", body, wait, 35 * SECOND)?.responses[0]);
  }

  /** Sends a Produce request with one record. It does not wait for the response. */
  produce(
    { topic, partition }: TopicPartition,
    record: T.KeyValue,
    { broker, acks, timeoutMs, ...producer }: T.ProduceOptions,
  ): T.Pending<ResponseBody["Produce"]> {
    const timestamp = this.wallMillis();
    const records = newBatch({ records: [{ timestamp, ...record, headers: [] }], ...producer });
    const topicData = [{ name: topic, partitionData: [{ index: partition, records }] }];
    const body = { transactionalId: null, acks, timeoutMs, transactionVersion: 0, topicData };
    return this.send(broker, "Produce", body, timeoutMs + 10_000);
  }

  /** Sends one consumer Fetch request. Returns null if there is no response. */
  fetch(
    partition: TopicPartition,
    broker: number,
    { fetchOffset = 0, currentLeaderEpoch = -1 } = {},
  ): { status: T.Status; records: T.StoredRecord[]; highWatermark: number } | null {
    const request = consumerFetch(partition, fetchOffset, currentLeaderEpoch);
    const result = this.request(broker, "Fetch", request)?.responses[0]?.partitions[0];
    if (result === undefined) return null;
    const records = result.records.flatMap(recordsOf).filter(({ offset }) => offset >= fetchOffset);
    return { status: statusOf(result), records, highWatermark: result.highWatermark };
  }

  /** Starts a reassignment, or cancels it if `replicas` is null. Without `wait` it returns null at once. */
  reassign(
    { topic, partition }: TopicPartition,
    replicas: readonly number[] | null,
    wait = true,
  ): T.Status {
    if (replicas !== null) {
      this.facts.addOperation({ reassign: `${topic}-${partition}`, to: [...replicas] });
    }
    const partitions = [{ partitionIndex: partition, replicas }];
    const body = { topics: [{ name: topic, partitions }], timeoutMs: 10_000 };
    const response = this.administer("AlterPartitionReassignments", body, wait);
    return statusOf(response?.errorCode ? response : response?.responses[0]?.partitions[0]);
  }

  electPreferredLeader({ topic, partition }: TopicPartition): T.Status {
    const topicPartitions = [{ topic, partitions: [partition] }];
    const body = { electionType: PREFERRED_ELECTION, topicPartitions, timeoutMs: 10_000 };
    const response = this.request(this.adminBroker(), "ElectLeaders", body, 15 * SECOND);
    return statusOf(response?.replicaElectionResults[0]?.partitionResult[0]);
  }
}

function namesOf(nodes: readonly SimNode[]): string {
  return nodes.map(({ name }) => name).join(",");
}

export function statusOf(result: { readonly errorCode: number } | null | undefined): T.Status {
  return result === null || result === undefined ? null : errorName(result.errorCode);
}

/** A consumer's Fetch request that has no session and does not wait. */
export function consumerFetch(
  { topic, partition }: TopicPartition,
  fetchOffset: number = 0,
  currentLeaderEpoch: number = -1,
): RequestBody["Fetch"] {
  const position = { partition, currentLeaderEpoch, fetchOffset, lastFetchedEpoch: -1 };
  const partitions = [{ ...position, logStartOffset: -1, partitionMaxBytes: 1_000_000 }];
  return {
    replicaState: { replicaId: -1, replicaEpoch: -1 },
    maxWaitMs: 0,
    minBytes: 1,
    maxBytes: 1_000_000,
    isolationLevel: 0,
    sessionId: 0,
    sessionEpoch: -1,
    forgottenTopicsData: [],
    topics: [{ topic, topicId: "", partitions }],
  };
}
