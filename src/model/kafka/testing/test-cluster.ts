/**
 * A ZooKeeper-mode `Cluster` for unit tests. It adds a probe that sends raw frames, and records
 * every partition state that ZooKeeper commits, in the notation of [A.1].
 *
 * The invariants are on. On the unmodified model, a violation makes the call that advanced time throw.
 */

import type { Finding } from "../../../checks/finding.ts";
import { type ClusterSpec, clusterSpec } from "../../../cluster/backend.ts";
import { Cluster } from "../../../cluster/cluster.ts";
import { ClusterHistory } from "../../../cluster/driver/cluster-history.ts";
import { LiveFacts } from "../../../cluster/driver/live-facts.ts";
import { modelBackend } from "../../../cluster/model-backend.ts";
import type { ApiName, RequestBody, ResponseBody } from "../../../protocol/apis.ts";
import { PREFERRED_ELECTION } from "../../../protocol/constants.ts";
import type { CreatableTopic } from "../../../protocol/messages/admin.ts";
import { newBatch } from "../../../protocol/records.ts";
import { type ProcessContext, SECOND, type SimNode, type World } from "../../../sim/index.ts";
import { formatState } from "../../../stories/notation.ts";
import type { VariantId } from "../../variants/registry.ts";
import type { BrokerConfig } from "../config.ts";
import { InterBrokerChannel } from "../network/broker-channel.ts";
import type { KafkaObservation } from "../observations.ts";

export interface TestClusterOptions {
  readonly seed?: string;
  readonly brokers?: number;
  readonly config?: Partial<BrokerConfig>;
  /** Per-broker overrides. They are read at each start. */
  readonly brokerConfig?: { [id: number]: Partial<BrokerConfig> };
  /** Assigned to the brokers round-robin. */
  readonly racks?: readonly string[];
  readonly variant?: VariantId;
}

export interface Observed<O> {
  readonly fact: O;
  readonly at: number;
}

type Servers = Partial<ClusterSpec["cluster"]>;

export class TestCluster {
  readonly world: World;
  readonly zooKeepers: readonly SimNode[];
  readonly brokers: readonly SimNode[];
  readonly facts: Observed<KafkaObservation>[] = [];
  /** The committed znodes, by path. */
  readonly znodes: ReadonlyMap<string, string>;
  /** The findings that no waiver covers. */
  readonly violations: Finding[] = [];
  readonly #cluster: Cluster;
  readonly #liveFacts: LiveFacts;
  readonly #hasVariant: boolean;
  readonly #allowed = new Set<string>();
  readonly #history: ClusterHistory;
  #probe: ProcessContext | null = null;
  readonly #connections = new Map<number, InterBrokerChannel>();

  constructor(options: TestClusterOptions = {}) {
    const { seed = "1", variant, brokers: count = 3, config = {}, brokerConfig = {} } = options;
    const racks = [...(options.racks ?? [])];
    const spec = clusterSpec({ brokers: count, config, brokerConfig, racks } as Servers);
    this.#hasVariant = variant !== undefined;
    this.#liveFacts = new LiveFacts(spec);
    const report = (finding: Finding) => {
      if (this.#allowed.has(finding.check)) return;
      if (this.#cluster.waivers?.outside(finding) == null) this.violations.push(finding);
    };
    this.#cluster = new Cluster({
      seed,
      variant,
      checked: true,
      backend: (world, replaced) => modelBackend(world, spec, replaced),
      checks: { facts: this.#liveFacts.facts, report },
    });
    const { world, zooKeepers, brokers, addresses } = this.#cluster;
    this.world = world;
    this.zooKeepers = zooKeepers;
    this.brokers = brokers;
    this.#history = new ClusterHistory(world, this.#cluster.view);
    this.znodes = this.#history.znodes;
    world.observers.onAny((fact, _node, at) => {
      if (!fact.kind.startsWith("Zk")) this.facts.push({ fact: fact as KafkaObservation, at });
    });
    const probe = world.addNode({
      name: "probe",
      group: "client",
      factory: (context) => {
        this.#probe = context;
        for (let id = 1; id <= count; id++) {
          this.#connections.set(id, new InterBrokerChannel(context, addresses, id, "probe"));
        }
        return {};
      },
    });
    for (const node of this.zooKeepers) world.start(node);
    world.start(probe);
  }

  /** Starts the brokers in the given order and waits until the first one is the controller. */
  boot(order: readonly number[] = this.brokers.map((_, index) => index + 1)): void {
    for (const id of order) {
      this.world.start(this.broker(id));
      this.until(() => this.registered(id), 60);
    }
    this.until(() => this.controller() !== null, 60);
    this.run(1);
  }

  broker(id: number): SimNode {
    return this.brokers[id - 1] as SimNode;
  }

  run(seconds: number): void {
    this.#cluster.advance(Math.floor(seconds * SECOND));
    this.#throwIfViolated();
  }

  /** Runs until `condition` holds; throws if that takes more than `limit` seconds. */
  until(condition: () => boolean, limit: number): void {
    this.#cluster.until(condition, limit * SECOND, String(condition));
    this.#throwIfViolated();
  }

  /** Stops reporting a check whose premise the test itself breaks. */
  allow(check: string): void {
    this.#allowed.add(check);
  }

  #throwIfViolated(): void {
    const [first] = this.violations;
    if (first === undefined || this.#hasVariant) return;
    throw new Error(`${first.check} was violated: ${first.observed}`);
  }

  // --- queries ----------------------------------------------------------------------------------

  of<K extends KafkaObservation["kind"]>(kind: K): (KafkaObservation & { readonly kind: K })[] {
    return this.facts
      .map(({ fact }) => fact)
      .filter((fact): fact is KafkaObservation & { readonly kind: K } => fact.kind === kind);
  }

  registered(id: number): boolean {
    return this.znodes.has(`/brokers/ids/${id}`);
  }

  /** The broker id in `/controller`, or null. */
  controller(): number | null {
    const text = this.znodes.get("/controller");
    return text === undefined ? null : (JSON.parse(text) as { brokerid: number }).brokerid;
  }

  /** Every committed state, as `leader/leaderEpoch/partitionEpoch [isr]`. */
  history(partition: string): readonly string[] {
    return this.#history.states.get(partition)?.map(formatState) ?? [];
  }

  /** The last state written. */
  state(partition: string): string {
    return this.history(partition).at(-1) ?? "none";
  }

  // --- faults -----------------------------------------------------------------------------------

  /** Partitions a node from others. Returns a function that heals the partition. */
  isolate(node: SimNode, others: readonly SimNode[]): () => void {
    const { network } = this.world;
    for (const { id } of others) {
      network.block(node.id, id);
      network.block(id, node.id);
    }
    return () => {
      for (const { id } of others) {
        network.unblock(node.id, id);
        network.unblock(id, node.id);
      }
    };
  }

  // --- requests ---------------------------------------------------------------------------------

  /**
   * Sends a raw frame. `response` is undefined until it arrives, and null if the connection was
   * lost.
   */
  send<A extends ApiName>(
    broker: number,
    api: A,
    body: RequestBody[A],
    timeoutMs = 60_000,
  ): { response: ResponseBody[A] | null | undefined } {
    const outcome: { response: ResponseBody[A] | null | undefined } = { response: undefined };
    this.#noteRequest(api, body);
    this.#probe?.enter(() => {
      this.#connections.get(broker)?.send(api, body, timeoutMs, (response) => {
        outcome.response = response;
      });
    });
    return outcome;
  }

  /** The invariants need the topics' settings and the admin operations to know what is promised. */
  #noteRequest(api: ApiName, body: RequestBody[ApiName]): void {
    if (api === "CreateTopics") this.#addTopicFacts(body as RequestBody[typeof api]);
    // The test speaks for the leader, which has proposed nothing itself.
    else if (api === "AlterPartition") this.allow("IsrChangesAuthorized");
    else if (api === "ElectLeaders") {
      const { electionType } = body as RequestBody[typeof api];
      if (electionType !== PREFERRED_ELECTION) this.#liveFacts.addOperation({ elect: "unclean" });
    } else if (api === "IncrementalAlterConfigs") {
      for (const { resourceName, configs } of (body as RequestBody[typeof api]).resources) {
        this.#liveFacts.addOperation({ configure: resourceName, set: settingsOf(configs) });
      }
    }
  }

  #addTopicFacts({ topics }: RequestBody["CreateTopics"]): void {
    const { config, view } = this.#cluster;
    for (const { name, assignments, configs, numPartitions, replicationFactor } of topics) {
      if (view.topics.has(name)) continue;
      const length = numPartitions > 0 ? numPartitions : config["num.partitions"];
      const copies =
        replicationFactor > 0 ? replicationFactor : config["default.replication.factor"];
      const assigned = assignments.map(({ brokerIds }) => brokerIds);
      const replicas =
        assigned.length > 0 ? assigned : Array.from({ length }, () => ({ length: copies }));
      this.#liveFacts.addTopic(name, replicas, settingsOf(configs));
    }
  }

  /** Sends a request and runs the world until the response arrives. */
  ask<A extends ApiName>(broker: number, api: A, body: RequestBody[A]): ResponseBody[A] {
    const outcome = this.send(broker, api, body);
    this.until(() => outcome.response !== undefined, 120);
    if (outcome.response === null || outcome.response === undefined) {
      throw new Error(`no response to ${api} from broker ${broker}`);
    }
    return outcome.response;
  }

  /** Asks the current controller to create a topic, and returns the error code. */
  createTopic(topic: Partial<CreatableTopic> & { readonly name: string }): number {
    const full = {
      numPartitions: -1,
      replicationFactor: -1,
      assignments: [],
      configs: [],
      ...topic,
    };
    const request = { topics: [full], timeoutMs: 30_000, validateOnly: false };
    const response = this.ask(this.controller() as number, "CreateTopics", request);
    return response.topics[0]?.errorCode ?? -1;
  }

  /** A topic with one partition and a given replica list. */
  createAssigned(name: string, brokerIds: readonly number[]): number {
    return this.createTopic({ name, assignments: [{ partitionIndex: 0, brokerIds }] });
  }

  /** Sends a Produce request with one record, without waiting for the response. */
  produce(broker: number, topic: string, value: string, acks = -1, timeoutMs = 30_000) {
    const timestamp = 0;
    const records = newBatch({ records: [{ timestamp, key: null, value, headers: [] }] });
    return this.send(broker, "Produce", {
      transactionalId: null,
      acks,
      timeoutMs,
      transactionVersion: 0,
      topicData: [{ name: topic, partitionData: [{ index: 0, records }] }],
    });
  }

  /** Like `produce`, but waits for the response and returns its error code. */
  append(broker: number, topic: string, value: string, acks = -1): number {
    const outcome = this.produce(broker, topic, value, acks);
    this.until(() => outcome.response !== undefined, 60);
    return outcome.response?.responses[0]?.partitionResponses[0]?.errorCode ?? -1;
  }
}

function settingsOf(configs: readonly { readonly name: string; readonly value: string | null }[]) {
  return Object.fromEntries(
    configs.flatMap(({ name, value }) => (value === null ? [] : [[name, value]])),
  );
}
