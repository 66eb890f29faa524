/**
 * A served cluster for other people's tests: `const cluster = await startCluster()`, then clients connect to
 * `cluster.bootstrapServers`, and the test breaks what it wants to see broken.
 */
import { setTimeout as pause } from "node:timers/promises";
import { findScenario, parseSource } from "../../campaign/library.ts";
import { javaHash, OFFSETS_TOPIC } from "../../model/protocol/internal-topics.ts";
import type { ErrorCode } from "../../protocol/errors.ts";
import type { Mode } from "../../scenario/mode.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import type { TrialResult } from "../../trial/result.ts";
import { KafkaClient } from "../client/client.ts";
import { electLeaders, reassign } from "../client/placement.ts";
import { describeTopic } from "../client/topics.ts";
import { developmentScenario, replicasFor } from "./development.ts";
import { checkedFault, FaultTextError, readFaultText } from "./fault-text.ts";
import { readRefusal } from "./refusal-text.ts";
import { ServedCluster } from "./served-cluster.ts";

/** In which another broker takes a group over, with all alive. */
const MOVED_WITHIN_MS = 10_000;

export interface StartClusterOptions {
  /** A shipped scenario, a path, or the text of one; none: three brokers and no faults. */
  readonly scenario?: string;
  readonly seed?: string | number;
  /** Who stands behind the brokers, whatever the scenario has: controllers of KRaft, or ZooKeeper. */
  readonly mode?: Mode;
  /** As `--set key=value` on the command line. */
  readonly set?: { readonly [key: string]: string };
  /** Of the first broker; default: any that are free. */
  readonly port?: number;
  /** Names and passwords for SASL: PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512. */
  readonly users?: { readonly [name: string]: string };
}

/** Ready for clients when it is done. Throws ScenarioError or UsageError. */
export async function startCluster(options: StartClusterOptions = {}): Promise<TestCluster> {
  const { scenario, seed = "1", mode, set = {}, port = 0, users } = options;
  const overrides = Object.entries(set).map(([key, value]) => ({ key, value }));
  if (mode !== undefined) overrides.push({ key: "mode", value: mode });
  const fitting = scenario === undefined ? replicasFor(overrides) : [];
  const resolved = resolveScenario(fileOf(scenario), `${seed}`, [...fitting, ...overrides]);
  const started = { scenario: resolved, seed: `${seed}`, host: "127.0.0.1", port };
  const known = users === undefined ? {} : { users: new Map(Object.entries(users)) };
  return new TestCluster(await ServedCluster.start({ ...started, ...known }));
}

function fileOf(scenario: string | undefined) {
  if (scenario === undefined) return developmentScenario();
  if (scenario.includes("\n")) return parseScenarioFile(scenario, "(scenario)");
  return parseSource(findScenario(scenario, process.cwd()));
}

/** Targets and durations are those of faults in scenarios: `leader(orders-0)`, `10s`. */
export class TestCluster {
  readonly #served: ServedCluster;

  constructor(served: ServedCluster) {
    this.#served = served;
  }

  get bootstrapServers(): string {
    return this.#served.bootstrapServers;
  }

  /** Name of the broker that leads a partition, such as `b2`; null: none does. */
  leader(topic: string, partition: number): string | null {
    return this.#served.trial.roles.leader(topic, partition)?.name ?? null;
  }

  /** Name of the active controller, such as `b1` or, in KRaft mode, `ctl1`; null: there is none. */
  get controller(): string | null {
    return this.#served.trial.roles.controller()?.name ?? null;
  }

  /** Any fault: `partition b1`, or with all its fields. Throws FaultTextError. */
  fault(fault: string | object, duration?: string): void {
    this.#served.inject(
      typeof fault === "string" ? readFaultText(fault, duration) : checkedFault(fault, duration),
    );
  }

  /** The process dies, and starts again after the duration. */
  kill(target: string, duration?: string): void {
    this.fault({ kill: target }, duration);
  }

  powerOff(target: string, duration?: string): void {
    this.fault({ "power-off": target }, duration);
  }

  /** Stands still, as in a long garbage collection. */
  pause(target: string, duration?: string): void {
    this.fault({ pause: target }, duration);
  }

  /** Cut off from all others. */
  partition(target: string, duration?: string): void {
    this.fault({ partition: target }, duration);
  }

  /** What a request and its answer take longer between clients and the target, for the duration. */
  roundTrip(time: string, duration: string, target = "brokers"): void {
    const match = /^(\d+(?:\.\d+)?)(us|ms|s)$/.exec(time);
    if (match === null) throw new FaultTextError(`expected a time such as 50ms, found "${time}"`);
    const micros = { us: 1, ms: 1_000, s: 1_000_000 }[match[2] as "us" | "ms" | "s"];
    const oneWay = Math.round((Number(match[1]) * micros) / 2);
    this.fault({ latency: target, peers: "clients", by: `${oneWay}us` }, duration);
  }

  /** The next requests of an API get an error, such as `refuse("produce", "NOT_ENOUGH_REPLICAS", 3)`. */
  refuse(api: string, error: keyof typeof ErrorCode, times = 1): void {
    this.#served.refuse(readRefusal(api, error, times));
  }

  /** The next request of an API, such as `Fetch`, reaches its broker so much later. */
  hold(api: string, duration: string): void {
    this.fault({
      "delay-messages": "brokers",
      peers: "clients",
      type: `${api}.request`,
      by: duration,
      times: 1,
      for: "60s",
    });
  }

  /** Another broker coordinates the group from now on; its id. Members notice by themselves. */
  async moveCoordinator(group: string): Promise<number> {
    const client = new KafkaClient({ bootstrapServers: this.bootstrapServers });
    try {
      const before = await client.retrying(() => client.findCoordinator(group));
      const { partitions: places } = await describeTopic(client, OFFSETS_TOPIC);
      const partition = javaHash(group) % places.length;
      const { replicas = [] } = places[partition] ?? {};
      const next = replicas.find((broker) => broker !== before);
      if (next === undefined) throw new Error(`${OFFSETS_TOPIC} has one replica only`);
      const order = [next, ...replicas.filter((broker) => broker !== next)];
      const place = { topic: OFFSETS_TOPIC, partition };
      await reassign(client, [{ ...place, replicas: order }]);
      // The new order has to be stored before somebody can be elected by it, and brokers hear of the leader
      // one after the other.
      const asked = performance.now();
      while ((await client.retrying(() => client.findCoordinator(group))) !== next) {
        if (performance.now() - asked > MOVED_WITHIN_MS) throw new Error(`b${next} does not lead`);
        await electLeaders(client, "preferred", [place]);
        await pause(50);
      }
      return next;
    } finally {
      await client.close();
    }
  }

  /** Ends all connections, heals the cluster, and judges what it did, as a trial. */
  stop(): Promise<TrialResult> {
    return this.#served.finish();
  }
}
