/** A cluster that a test operates step by step, for model-based tests with `fc.commands`. */

import { ModelDriver } from "../../cluster/driver/model-driver.ts";
import type { DrivenProducer, DriverFinding, Settings } from "../../cluster/driver/types.ts";
import { pendingServers } from "../../cluster/liveness.ts";
import type { TopicPartition } from "../../model/clients/api.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { untestedSettings } from "../../scenario/settings/setting-requirements.ts";
import { formatTime, type Micros, SECOND, type SimNode } from "../../sim/index.ts";
import { firstLineOf } from "../../util/first-line.ts";
import { checkVariant } from "../test-options.ts";
import { callerFrames, withUserStack } from "../user-stack.ts";
import { type Call, type Method, saveCalls } from "./call-file.ts";
import { ClusterRecords, type RecordCounts } from "./cluster-records.ts";
import { CLUSTER_FIELDS, prepareGenerated } from "./generated-scenario.ts";
import type { ClusterShape, KafkaSettings } from "./generators.ts";
import { checkOptions, readDuration } from "./options.ts";
import { unmetByVariant } from "./unused-settings.ts";

/** The options of a `SimulatedCluster`. */
export interface SimulatedClusterOptions extends Partial<ClusterShape> {
  /** Settings of the brokers, the topic and the clients, under Kafka's names. */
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

/** A record that `SimulatedCluster.consume` has read. */
export interface ConsumedRecord {
  readonly offset: number;
  readonly key: string | null;
  readonly value: string | null;
}

const PRODUCE_WAIT: Micros = 5 * SECOND;
const RECOVERY_LIMIT: Micros = 300 * SECOND;
const AFTER_FINISH: readonly Method[] = ["consume", "advance", "heal", "finish"];

const isRunning = (node: SimNode): boolean => node.running;
const isActive = (node: SimNode): boolean => node.running && !node.paused;

function checkTargets(
  method: Method,
  targets: readonly unknown[],
  extra: readonly unknown[],
): void {
  if (extra.length === 0 && targets.every((target) => typeof target === "string")) return;
  throw new TypeError(
    `${method}: expected a target. Put several nodes in one string, as in "b1, b2"`,
  );
}

/**
 * A synchronous handle to a simulated cluster with one topic, `orders`. Simulated time only passes inside
 * its methods. The invariants are always on: a method throws as soon as one of them is violated.
 *
 * Methods that take a `target` accept a node name or any fault target, such as `"leader(orders-0)"`. They
 * throw if it matches no node, and return false if they changed nothing.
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
  readonly #options: SimulatedClusterOptions;
  readonly #calls: Call[] = [];
  readonly #values = new Set<string>();
  /** The links that are cut, each as its two nodes in alphabetical order. */
  readonly #cuts = new Set<string>();
  readonly #records: ClusterRecords;
  /** Null until `finish` has been called. */
  #outcome: RecordCounts | null = null;

  /** Boots the cluster and creates the topic. Defaults to Kafka 4.4 with 3 brokers and 1 partition. */
  constructor(options: SimulatedClusterOptions = {}) {
    checkOptions("cluster option", options, [...CLUSTER_FIELDS, "settings", "seed", "variant"]);
    this.#options = { ...options };
    const { seed = 1, variant } = options;
    checkVariant(variant);
    const scenario = scenarioOf(options);
    const needs = unmetByVariantOf(options);
    if (needs !== null)
      throw new RangeError(`variant: ${variant} has no effect on this cluster. It needs ${needs}`);
    const [topic] = scenario.topics as [Scenario["topics"][number]];
    this.#driver = new ModelDriver(scenario, { seed: String(seed), variant: variant ?? null });
    this.#records = new ClusterRecords(this.#driver, scenario);
    this.#driver.boot();
    const { brokers } = scenario.cluster;
    const replicas = Array.from({ length: topic.partitions }, (_, first) =>
      Array.from({ length: topic.replicationFactor }, (_, i) => 1 + ((first + i) % brokers)),
    );
    const status = this.#driver.createTopic("orders", replicas, topic.config);
    if (status !== "NONE") throw new Error(`the topic could not be created: ${status}`);
    this.#partitions = topic.partitions;
    this.#producer = this.#driver.addProducer("p1", scenario.producers[0]?.config as Settings);
    this.#records.follow(this.#driver.nodes("p1")[0] as SimNode);
    this.#heal();
  }

  /** Every call so far that could change the cluster, with its result. */
  get calls(): readonly Call[] {
    return this.#calls;
  }

  /**
   * Saves the calls so far as a failure file in `store/` under `cwd`, which `trial replay` and `trial view`
   * open. `clusterProperty` calls this for you.
   *
   * @param error Why the test failed.
   * @returns A report with the calls and the commands that repeat them.
   */
  saveFailure(error: unknown, { cwd = process.cwd(), folder = this.fingerprint } = {}): string {
    const { calls, fingerprint } = this;
    return saveCalls(
      { options: this.#options, calls, fingerprint, message: firstLineOf(error) },
      cwd,
      folder,
    );
  }

  /** The failed invariants that a waiver covers, such as losses after an unclean election. */
  get waived(): readonly DriverFinding[] {
    return this.#driver.findings.filter(({ waiver }) => waiver !== null);
  }

  /**
   * How many records were acknowledged, and how many were lost, deleted, duplicated or reordered.
   *
   * @throws If `finish` has not been called, because records are counted once the cluster has recovered.
   */
  get outcome(): RecordCounts {
    if (this.#outcome === null) throw new Error("outcome: records are not counted until finish()");
    return this.#outcome;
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

  /**
   * Sends one record, and waits up to 5 simulated seconds for the result. It goes to `partition`, or else to
   * partition 0, whatever its key.
   *
   * @throws RangeError if the value has been sent before, because values identify records.
   */
  produce(value: string, options: { key?: string | null; partition?: number } = {}): ProduceResult {
    checkOptions("produce option", options, ["key", "partition"]);
    const { key = null, partition = 0 } = options;
    const record = { ...this.#partition(partition), key, value };
    if (typeof value !== "string" || this.#values.has(value)) {
      throw new RangeError(
        `produce: expected a string that has not been sent yet, not ${JSON.stringify(value)}`,
      );
    }
    return this.#call(
      "produce",
      Object.keys(options).length > 0 ? [value, options] : [value],
      () => {
        if (!this.#driver.nodes("p1")[0]?.running)
          throw new Error("produce: the producer p1 is down");
        this.#values.add(value);
        this.#records.sent(record);
        this.#producer.send([record]);
        this.#driver.waitFor(() => this.#producer.isIdle(), PRODUCE_WAIT);
        const outcome = this.#producer
          .takeOutcomes()
          .settled.find((one) => one.record.value === value);
        if (outcome === undefined) return { status: "pending" };
        const { error, offset } = outcome;
        return error === null ? { status: "acknowledged", offset } : { status: "failed", error };
      },
    );
  }

  /** Reads the partition from its log start up to its high watermark. Returns null if no leader responds. */
  consume(partition = 0): ConsumedRecord[] | null {
    const id = this.#partition(partition);
    return this.#call("consume", [partition], () => {
      const leader = this.#driver.state(id)?.leader ?? -1;
      if (leader < 0) return null;
      const records: ConsumedRecord[] = [];
      for (;;) {
        const fetchOffset = Math.max(
          this.#firstOffset(id, leader),
          (records.at(-1)?.offset ?? -1) + 1,
        );
        const response = this.#driver.fetch(id, leader, { fetchOffset });
        if (response?.status !== "NONE") return null;
        if (response.records.length === 0) return records;
        this.#records.read(id, response.records);
        records.push(...response.records.map(({ offset, key, value }) => ({ offset, key, value })));
      }
    });
  }

  /** Crashes the process. The page cache survives. Returns false if it was down already. */
  kill(target: string, ...extra: never[]): boolean {
    return this.#onNodes("kill", target, extra, isRunning, (name) => this.#driver.kill(name));
  }

  /** Cuts the machine's power, which loses all unsynced data. Returns false if it was off already. */
  powerOff(target: string, ...extra: never[]): boolean {
    const isOn = ({ powered }: SimNode) => powered;
    return this.#onNodes("powerOff", target, extra, isOn, (name) => this.#driver.powerOff([name]));
  }

  /** Starts a graceful shutdown. Returns false if the process was down already. */
  stop(target: string, ...extra: never[]): boolean {
    return this.#onNodes("stop", target, extra, isRunning, (name) => this.#driver.stop(name));
  }

  /** Freezes the process, like a long garbage collection pause. Returns false if it was down or paused. */
  pause(target: string, ...extra: never[]): boolean {
    return this.#onNodes("pause", target, extra, isActive, (name) => this.#driver.pause(name));
  }

  /** Starts a process that is down, or resumes one that is paused. Returns false if it was neither. */
  start(target: string, ...extra: never[]): boolean {
    const isIdle = (node: SimNode) => !isActive(node);
    return this.#onNodes("start", target, extra, isIdle, (name) => this.#start(name));
  }

  /**
   * Cuts the network between `target` and `peers`, which default to all other nodes. Returns false if there
   * was no link left to cut.
   */
  partition(target: string, peers?: string, ...extra: never[]): boolean {
    checkTargets("partition", [target, peers ?? ""], extra);
    return this.#call("partition", peers === undefined ? [target] : [target, peers], () => {
      const driver = this.#driver;
      const of = driver.nodes(target).map(({ name }) => name);
      const others = peers === undefined ? driver.world.nodes : driver.nodes(peers);
      const from = others.map(({ name }) => name).filter((name) => !of.includes(name));
      const { size } = this.#cuts;
      driver.partition({ of, from });
      for (const one of of) for (const other of from) this.#cuts.add([one, other].sort().join(" "));
      return this.#cuts.size > size;
    });
  }

  /** Starts a reassignment. Returns false if the cluster rejected the request or did not respond. */
  reassign(replicas: readonly number[], partition = 0): boolean {
    const id = this.#partition(partition);
    if (!Array.isArray(replicas) || !replicas.every(Number.isInteger)) {
      throw new TypeError("reassign: expected a list of broker IDs, such as [1, 2, 3]");
    }
    return this.#call("reassign", [[...replicas], partition], () => {
      const driver = this.#driver;
      const isReachable = driver.controller() !== null && driver.cluster.brokers.some(isRunning);
      return isReachable && driver.reassign(id, replicas) === "NONE";
    });
  }

  /** Lets simulated time pass, such as `"5s"`. */
  advance(duration: string): void {
    const time = readDuration("advance", duration);
    this.#call("advance", [duration], () => this.#driver.advance(time));
  }

  /**
   * Ends all faults and waits until every server is ready, every partition is fully replicated and no send is
   * pending.
   *
   * @throws If the cluster does not recover within 5 simulated minutes.
   */
  heal(...extra: never[]): void {
    if (extra.length > 0) throw new TypeError("heal: ends all faults, so it takes no target");
    this.#call("heal", [], () => this.#heal());
  }

  /** Heals the cluster and evaluates the invariants that apply at the end of a run. Only reads may follow. */
  finish(): void {
    this.#call("finish", [], () => {
      this.#heal();
      this.#driver.finish();
      this.#outcome ??= this.#records.count(this.#allPartitions());
    });
  }

  #heal(): void {
    const driver = this.#driver;
    const partitions = this.#allPartitions();
    const isRecovered = () => {
      // A graceful shutdown that was in progress ends with the process down.
      for (const node of driver.world.nodes) if (!isActive(node)) this.#start(node.name);
      if (driver.world.network.isInTransit("Produce.request")) return false;
      if (pendingServers(driver.world.nodes, driver.cluster.view) !== null) return false;
      return this.#producer.isIdle() && partitions.every((id) => this.#isReplicated(id));
    };
    driver.heal();
    this.#cuts.clear();
    const deadline = driver.world.now + RECOVERY_LIMIT;
    // The state must hold for a while, because a failure that just happened may not have been noticed yet.
    for (let stable = 0; stable < 3; stable = isRecovered() ? stable + 1 : 0) {
      if (driver.world.now > deadline) throw new Error("the cluster did not recover after healing");
      driver.advance(SECOND / 2);
      this.#checkInvariants();
    }
  }

  #start(name: string): void {
    this.#driver.resume(name);
    this.#driver.start(name);
  }

  /** Applies `action` to the target's nodes that `canChange` accepts, and returns true if there were any. */
  #onNodes(
    method: Method,
    target: string,
    extra: readonly unknown[],
    canChange: (node: SimNode) => boolean,
    action: (name: string) => void,
  ): boolean {
    checkTargets(method, [target], extra);
    return this.#call(method, [target], () => {
      const nodes = this.#driver.nodes(target).filter(canChange);
      for (const { name } of nodes) action(name);
      return nodes.length > 0;
    });
  }

  /** Runs and records one public call. Throws if an invariant has been violated. */
  #call<Result>(method: Method, args: readonly unknown[], body: () => Result): Result {
    if (this.#outcome !== null && !AFTER_FINISH.includes(method)) {
      throw new Error(`${method}: the final invariants have been evaluated. Call finish() last`);
    }
    const at = this.#driver.world.now;
    const record = (outcome: Pick<Call, "result" | "error">) => {
      const states = Array.from({ length: this.#partitions }, (_, i) => ({
        leader: this.leader(i),
        isr: this.isr(i),
      }));
      this.#calls.push({ at, method, args, ...outcome, states });
    };
    try {
      const result = body();
      this.#checkInvariants();
      record({ result });
      return result;
    } catch (error) {
      record({ error: firstLineOf(error) });
      throw withUserStack(error, callerFrames());
    }
  }

  #firstOffset({ topic, partition }: TopicPartition, broker: number): number {
    const { replicas } = this.#driver.cluster.view.partition(topic, partition);
    return replicas.find((replica) => replica?.broker === broker)?.logStartOffset ?? 0;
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

  #allPartitions(): TopicPartition[] {
    return Array.from({ length: this.#partitions }, (_, i) => this.#partition(i));
  }

  #partition(partition: number): TopicPartition {
    if (Number.isInteger(partition) && partition >= 0 && partition < this.#partitions) {
      return { topic: "orders", partition };
    }
    throw new RangeError(`partition ${partition}: expected 0 to ${this.#partitions - 1}`);
  }

  #checkInvariants(): void {
    const violation = this.#driver.findings.find(({ waiver }) => waiver === null);
    if (violation === undefined) return;
    const { check, at, description, observed } = violation;
    throw new Error(`${check} failed at ${formatTime(at)}: ${observed}\nGuarantee: ${description}`);
  }
}

/** Returns what the options' variant needs and their cluster lacks, or null if it can take effect. */
export function unmetByVariantOf(options: SimulatedClusterOptions): string | null {
  return options.variant === undefined ? null : unmetByVariant(options.variant, partsOf(options));
}

/** Resolves a scenario for the cluster, which validates the options and applies the release's defaults. */
function scenarioOf(options: SimulatedClusterOptions): Scenario {
  const trial = partsOf(options);
  checkOptions("settings", trial.settings);
  const { trialFor } = prepareGenerated(trial, {}, {}, "cluster options");
  const { scenario, notes = [] } = trialFor(String(trial.seed)).scenario;
  // A test of such a cluster can assert anything, so every setting bears on it.
  const [lacking] = untestedSettings(notes);
  if (lacking !== undefined) throw new RangeError(`settings: ${lacking.reason}. ${lacking.remedy}`);
  return scenario;
}

function partsOf({ settings = {}, seed = 1, variant: _, ...shape }: SimulatedClusterOptions) {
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
  const cluster = { ...defaults, ...shape };
  return { cluster, settings, workload: { producers: [{}] }, faults: [], actions: [], seed };
}
