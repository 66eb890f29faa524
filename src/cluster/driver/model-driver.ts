/**
 * The `ClusterDriver` for the model. The invariants are always on, and messages are deep-frozen.
 *
 *     const driver = new ModelDriver(clusterSpec({ brokers: 3 }), { seed: "1" });
 *     driver.boot();
 *     driver.createTopic("orders", [[1, 2, 3]], { "min.insync.replicas": 2 });
 *     driver.addProducer("p1", {}).send([{ topic: "orders", partition: 0, key: null, value: "a" }]);
 *     driver.kill("b1");
 *     driver.advance(30 * SECOND);
 *     const violations = driver.finish().filter(({ waiver }) => waiver === null);
 */
import { parseTarget, resolveTarget, TargetError } from "../../faults/targets.ts";
import { createAdmin } from "../../model/clients/admin/admin.ts";
import { type ResetTarget, resetOffsets } from "../../model/clients/admin/reset-offsets.ts";
import type { Admin, TopicPartition } from "../../model/clients/api.ts";
import { InterBrokerChannel } from "../../model/kafka/network/broker-channel.ts";
import type { ApiName, RequestBody, ResponseBody } from "../../protocol/apis.ts";
import { stringify } from "../../scenario/facts.ts";
import { type Flow, type Micros, type ProcessContext, SECOND } from "../../sim/index.ts";
import type { ClusterSpec } from "../backend.ts";
import { ClusterError } from "../cluster.ts";
import { modelBackend } from "../model-backend.ts";
import { ClusterDriver, GROUP_QUIET_TIME, statusOf } from "./driver.ts";
import { LiveFacts } from "./live-facts.ts";
import {
  errorCodeOf,
  ModelConsumer,
  ModelMember,
  ModelProducer,
  startClient,
} from "./model-clients.ts";
import type * as T from "./types.ts";

const ADMIN_LIMIT: Micros = 60 * SECOND;

export class ModelDriver extends ClusterDriver {
  onSend: T.SendListener = () => undefined;
  /** The process that sends raw requests. It exists once a cluster with brokers has booted. */
  #probe: ProcessContext | null = null;

  /** Creates the nodes. Call `boot` to start them. */
  constructor(
    spec: ClusterSpec,
    options: { seed: string; variant?: string | null; startDate?: number },
  ) {
    super(new LiveFacts(spec), {
      ...options,
      checked: true,
      backend: (world, replaced) => modelBackend(world, spec, replaced),
    });
  }

  boot(): void {
    this.cluster.bootInOrder();
    if (this.cluster.brokers.length === 0) return;
    startClient(this.cluster, "probe", (context) => {
      this.#probe = context;
    });
  }

  waitFor(condition: () => boolean, limit: Micros): boolean {
    return this.cluster.advanceUntil(condition, limit);
  }

  nodes(target: T.Target) {
    const { world, roles } = this.cluster;
    const named = world.nodeNamed(target);
    if (named !== undefined) return [named];
    try {
      const nodes = resolveTarget(parseTarget(target), world, roles, world.random.stream("story"));
      if (nodes.length === 0) throw new ClusterError(`no node matches ${target}`, target);
      return nodes;
    } catch (error) {
      throw error instanceof TargetError ? new ClusterError(error.message, target) : error;
    }
  }

  send<A extends ApiName>(broker: number, api: A, body: RequestBody[A], timeoutMs = 60_000) {
    const pending: { response: ResponseBody[A] | null | undefined } = { response: undefined };
    const probe = this.#requireProbe();
    // A request that waits blocks later ones on its connection, so each gets a new one. [MOD-5]
    const channel = new InterBrokerChannel(probe, this.cluster.addresses, broker, "probe");
    probe.enter(() => {
      channel.send(api, body, timeoutMs, (response) => {
        pending.response = response;
      });
    });
    return pending;
  }

  override produce(to: TopicPartition, content: T.KeyValue, options: T.ProduceOptions) {
    const { topic, partition } = to;
    const { acks } = options;
    const outcome: T.Send["outcome"] = () => {
      if (acks === 0) return { error: null, partition, offset: -1 };
      if (pending.response === undefined) return null;
      const result = pending.response?.responses[0]?.partitionResponses[0];
      const status = statusOf(result) ?? "NETWORK_EXCEPTION";
      if (status !== "NONE") return { error: status, partition, offset: -1 };
      return { error: null, partition, offset: result?.baseOffset ?? -1 };
    };
    const record = { topic, partition, ...content };
    const alias = this.onSend({ client: "probe", record, acks, kind: "raw", outcome });
    const aliased = alias === undefined ? content : { ...content, alias };
    const pending = super.produce(to, aliased, options);
    return pending;
  }

  protected wallMillis(): number {
    return this.#requireProbe().wallMillis();
  }

  #requireProbe(): ProcessContext {
    if (this.#probe === null) throw new ClusterError("the cluster has no brokers");
    return this.#probe;
  }

  controller() {
    return this.cluster.roles.controller()?.name ?? null;
  }

  replica({ topic, partition }: TopicPartition, broker: number) {
    return this.history.replica({ topic, partition, broker });
  }

  logs({ topic, partition }: TopicPartition): T.ReplicaLog[] {
    const { replicas } = this.cluster.view.partition(topic, partition);
    return replicas.flatMap((replica) => {
      if (replica === undefined) return [];
      const id = { topic, partition, broker: replica.broker };
      const state = this.history.replica(id);
      const isDeleted = state.leaderEpoch < 0 && state.logEndOffset === 0;
      return {
        broker: replica.broker,
        state: isDeleted ? { ...state, logEndOffset: -1 } : state,
        records: this.history.records(id).filter(({ offset }) => offset >= replica.logStartOffset),
      };
    });
  }

  addProducer(name: string, config: T.Settings): T.DrivenProducer {
    return this.keep(
      name,
      new ModelProducer(this.cluster, name, config, this.facts, (send) => this.onSend(send)),
    );
  }

  addConsumer(name: string, from: TopicPartition, config: T.Settings): T.DrivenConsumer {
    return this.keep(name, new ModelConsumer(this.cluster, name, from, config));
  }

  addMember(name: string, options: T.MemberOptions): T.DrivenMember {
    return this.keep(name, new ModelMember(this.cluster, name, options));
  }

  alterTopic(topic: string, config: T.Settings, wait = true) {
    this.facts.addOperation({ configure: topic, set: config as never });
    return this.#change((admin) => admin.alterTopicConfig(topic, stringify(config)), wait);
  }

  createPartitions(topic: string, count: number, wait = true) {
    return this.#change((admin) => admin.createPartitions(topic, count), wait);
  }

  describeGroup(group: string) {
    return this.#query((admin) => admin.groups.describe(group));
  }

  committedOffsets(group: string) {
    return this.#query((admin) => admin.groups.committed(group));
  }

  deleteGroup(group: string) {
    return this.#change((admin) => admin.groups.delete(group));
  }

  resetOffsets(group: string, to: ResetTarget) {
    return this.#change((admin) => resetOffsets(admin, group, null, to));
  }

  groupIsStable(group: string, members: readonly string[]) {
    const wanted = [...members].sort().join(",");
    return () =>
      this.cluster.view.groups.coordinators.members(group)?.join(",") === wanted &&
      this.world.now - this.cluster.view.groups.coordinators.since(group) >= GROUP_QUIET_TIME;
  }

  #change(call: (admin: Admin) => Flow<void>, wait = true): T.Status {
    if (wait) return this.#query(call) ?? "NONE";
    this.#startAdmin(call, () => {});
    return null;
  }

  /** Returns the result of an admin client call, or the name of its error. */
  #query<Result>(call: (admin: Admin) => Flow<Result>): Result | string {
    const results: (Result | string)[] = [];
    this.#startAdmin(call, (result) => results.push(result));
    this.until(() => results.length > 0, ADMIN_LIMIT, "the admin client");
    return results[0] as Result | string;
  }

  #startAdmin<Result>(call: (admin: Admin) => Flow<Result>, done: (of: Result | string) => void) {
    const clientId = `operator${this.world.nodes.length}`;
    startClient(this.cluster, clientId, (context) => {
      const admin = createAdmin({ context, clientId, addresses: this.cluster.addresses });
      const run = function* (): Flow<void> {
        try {
          done(yield* call(admin));
        } catch (error) {
          done(errorCodeOf(error));
        }
        context.exit();
      };
      context.spawn(clientId, run());
    });
  }
}
