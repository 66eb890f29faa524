/** A cluster that a test operates step by step, for model-based tests with `fc.commands`. */
import { ModelDriver } from "../../cluster/driver/model-driver.ts";
import type { DrivenProducer, DriverFinding, Settings } from "../../cluster/driver/types.ts";
import type { TopicPartition } from "../../model/clients/api.ts";
import { resolveScenario, type Scenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { formatTime, type Micros, SECOND } from "../../sim/index.ts";
import { checkVariant } from "../test-options.ts";
import { checkNames, readDuration } from "./choices.ts";
import { scenarioTextOf } from "./generated-scenario.ts";
import type { ClusterShape, KafkaSettings } from "./generators.ts";

export interface SimulatedClusterOptions extends Partial<ClusterShape> {
  readonly settings?: KafkaSettings;
  /** Decides network delays and other timing. Defaults to 1. */
  readonly seed?: string | number;
  /** Plant a known bug in the model. */
  readonly variant?: string;
}

/** `pending` means that the producer is still retrying, so the record may or may not be written later. */
export type ProduceResult =
  | { readonly status: "acknowledged"; readonly offset: number }
  | { readonly status: "failed"; readonly error: string }
  | { readonly status: "pending" };

export interface ConsumedRecord {
  readonly offset: number;
  readonly key: string | null;
  readonly value: string | null;
}

const PRODUCE_WAIT: Micros = 5 * SECOND;
const RECOVERY_LIMIT: Micros = 300 * SECOND;

/**
 * A synchronous handle to a simulated cluster with one topic, `orders`. Simulated time only passes inside
 * its methods. The invariants are always on: a method throws as soon as one of them is violated.
 *
 * Methods that take a `target` accept a node name or any fault target, such as `"leader(orders-0)"`. They
 * throw if it matches no node.
 *
 * @example
 * const cluster = new SimulatedCluster({ kafka: "4.4", settings: { "min.insync.replicas": 2 } });
 * cluster.produce("a");
 * cluster.kill("leader(orders-0)");
 * cluster.heal();
 * expect(cluster.consume()?.map(({ value }) => value)).toEqual(["a"]);
 * cluster.finish();
 */
export class SimulatedCluster {
  readonly #driver: ModelDriver;
  readonly #producer: DrivenProducer;
  readonly #partitions: number;

  /** Boots the cluster and creates the topic. Defaults to Kafka 4.4 with 3 brokers and 1 partition. */
  constructor(options: SimulatedClusterOptions = {}) {
    const { settings = {}, seed = 1, variant, ...shape } = options;
    checkVariant(variant);
    const scenario = scenarioOf(shape, settings, String(seed));
    const [topic] = scenario.topics as [Scenario["topics"][number]];
    this.#driver = new ModelDriver(scenario, { seed: String(seed), variant: variant ?? null });
    this.#driver.boot();
    const { brokers } = scenario.cluster;
    const replicas = Array.from({ length: topic.partitions }, (_, first) =>
      Array.from({ length: topic.replicationFactor }, (_, i) => 1 + ((first + i) % brokers)),
    );
    const status = this.#driver.createTopic("orders", replicas, topic.config);
    if (status !== "NONE") throw new Error(`the topic could not be created: ${status}`);
    this.#partitions = topic.partitions;
    this.#producer = this.#driver.addProducer("p1", scenario.producers[0]?.config as Settings);
    this.heal();
  }

  /** The failed invariants that a waiver covers, such as losses after an unclean election. */
  get waived(): readonly DriverFinding[] {
    return this.#driver.findings.filter(({ waiver }) => waiver !== null);
  }

  /** A digest of every event so far. The same calls with the same seed give the same fingerprint. */
  get fingerprint(): string {
    return this.#driver.world.fingerprint.toString();
  }

  /** Returns the partition's leader, such as `"b1"`, or null if it has none. */
  leader(partition = 0): string | null {
    const leader = this.#driver.state(this.#partition(partition))?.leader ?? -1;
    return leader < 0 ? null : `b${leader}`;
  }

  /** Returns the brokers in the partition's ISR. */
  isr(partition = 0): string[] {
    return (this.#driver.state(this.#partition(partition))?.isr ?? []).map((id) => `b${id}`);
  }

  /** Sends one record, and waits up to 5 simulated seconds for the result. Values must be unique. */
  produce(
    value: string,
    { key = null, partition = 0 }: { key?: string | null; partition?: number } = {},
  ): ProduceResult {
    this.#producer.send([{ ...this.#partition(partition), key, value }]);
    this.#checked(this.#driver.waitFor(() => this.#producer.isIdle(), PRODUCE_WAIT));
    const outcome = this.#producer
      .takeOutcomes()
      .settled.find(({ record }) => record.value === value);
    if (outcome === undefined) return { status: "pending" };
    const { error, offset } = outcome;
    return error === null ? { status: "acknowledged", offset } : { status: "failed", error };
  }

  /** Reads the partition up to its high watermark. Returns null if no leader responds. */
  consume(partition = 0): ConsumedRecord[] | null {
    const id = this.#partition(partition);
    const leader = this.#driver.state(id)?.leader ?? -1;
    if (leader < 0) return null;
    const records: ConsumedRecord[] = [];
    for (;;) {
      const fetchOffset = (records.at(-1)?.offset ?? -1) + 1;
      const response = this.#checked(this.#driver.fetch(id, leader, { fetchOffset }));
      if (response?.status !== "NONE") return null;
      if (response.records.length === 0) return records;
      records.push(...response.records.map(({ offset, key, value }) => ({ offset, key, value })));
    }
  }

  /** Crashes the process. The page cache survives. */
  kill(target: string): void {
    this.#checked(this.#driver.kill(target));
  }

  /** Cuts the machine's power, which loses all unsynced data. */
  powerOff(target: string): void {
    this.#checked(this.#driver.powerOff([target]));
  }

  /** Starts a graceful shutdown. */
  stop(target: string): void {
    this.#checked(this.#driver.stop(target));
  }

  /** Freezes the process, like a long garbage collection pause. */
  pause(target: string): void {
    this.#checked(this.#driver.pause(target));
  }

  /** Starts a process that is down, or resumes one that is paused. */
  start(target: string): void {
    this.#driver.resume(target);
    this.#checked(this.#driver.start(target));
  }

  /** Cuts the network between `target` and `peers`, which default to all other nodes. */
  partition(target: string, peers?: string): void {
    this.#driver.partition({ of: [target], from: peers === undefined ? undefined : [peers] });
  }

  /** Starts a reassignment. Returns false if the cluster rejected the request or did not respond. */
  reassign(replicas: readonly number[], partition = 0): boolean {
    const { cluster } = this.#driver;
    const canBeAsked =
      this.#driver.controller() !== null && cluster.brokers.some(({ running }) => running);
    return (
      canBeAsked &&
      this.#checked(this.#driver.reassign(this.#partition(partition), replicas)) === "NONE"
    );
  }

  /** Lets simulated time pass, such as `"5s"`. */
  advance(duration: string): void {
    this.#checked(this.#driver.advance(readDuration("advance", duration)));
  }

  /**
   * Ends all faults and waits until every partition is fully replicated and no send is pending.
   *
   * @throws If the cluster does not recover within 5 simulated minutes.
   */
  heal(): void {
    const driver = this.#driver;
    const partitions = Array.from({ length: this.#partitions }, (_, i) => this.#partition(i));
    const isRecovered = () => {
      // A graceful shutdown that was in progress ends with the process down.
      for (const node of driver.world.nodes)
        if (!node.running || node.paused) this.start(node.name);
      return this.#producer.isIdle() && partitions.every((id) => this.#isReplicated(id));
    };
    driver.heal();
    const deadline = driver.world.now + RECOVERY_LIMIT;
    // The state must hold for a while, because a failure that just happened may not have been noticed yet.
    for (let stable = 0; stable < 3; stable = isRecovered() ? stable + 1 : 0) {
      if (driver.world.now > deadline) throw new Error("the cluster did not recover after healing");
      this.#checked(driver.advance(SECOND / 2));
    }
  }

  /** Heals the cluster and evaluates the invariants that apply at the end of a run. Call it last. */
  finish(): void {
    this.heal();
    this.#checked(this.#driver.finish());
  }

  #isReplicated(id: TopicPartition): boolean {
    const { leader = -1, isr = [] } = this.#driver.state(id) ?? {};
    if (leader < 0) return false;
    const { replicas } = this.#driver.cluster.view.partition(id.topic, id.partition).assignment ?? {
      replicas: [],
    };
    const end = this.#driver.replica(id, leader).logEndOffset;
    return (
      this.#driver.replica(id, leader).role === "leader" &&
      replicas.every(
        (broker) => isr.includes(broker) && this.#driver.replica(id, broker).highWatermark === end,
      )
    );
  }

  #partition(partition: number): TopicPartition {
    if (Number.isInteger(partition) && partition >= 0 && partition < this.#partitions) {
      return { topic: "orders", partition };
    }
    throw new RangeError(`partition ${partition}: expected 0 to ${this.#partitions - 1}`);
  }

  /** Passes `value` through, unless an invariant has been violated. */
  #checked<T>(value: T): T {
    const violation = this.#driver.findings.find(({ waiver }) => waiver === null);
    if (violation === undefined) return value;
    const { check, at, description, observed } = violation;
    throw new Error(`${check} failed at ${formatTime(at)}: ${observed}\nGuarantee: ${description}`);
  }
}

/** Resolves a scenario for the cluster, which validates the options and applies the release's defaults. */
function scenarioOf(shape: Partial<ClusterShape>, settings: KafkaSettings, seed: string): Scenario {
  const kafka = shape.kafka ?? (shape.mode === "zookeeper" ? "3.9" : "4.4");
  const mode = Number.parseFloat(kafka) < 4 ? "zookeeper" : "kraft";
  const defaults: ClusterShape = {
    kafka,
    mode,
    brokers: 3,
    quorum: 3,
    partitions: 1,
    replicationFactor: 3,
  };
  checkNames("cluster option", Object.keys(shape), [
    ...Object.keys(defaults),
    "settings",
    "seed",
    "variant",
  ]);
  const cluster = { ...defaults, ...shape };
  const text = scenarioTextOf({
    cluster,
    settings,
    workload: { producers: [{}] },
    faults: [],
    actions: [],
    seed,
  });
  return resolveScenario(parseScenarioFile(text, "cluster options"), seed).scenario;
}
