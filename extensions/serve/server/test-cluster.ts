/**
 * A simulated cluster for use in your own tests. Start it with `startCluster`, connect any Kafka
 * client to `bootstrapServers`, and inject faults from the test.
 */

import { setTimeout as pause } from "node:timers/promises";
import type { Extension } from "../../../src/campaign/extension.ts";
import { findScenario } from "../../../src/campaign/library.ts";
import { prepare, prepareText } from "../../../src/campaign/trial-request.ts";
import { javaHash, OFFSETS_TOPIC } from "../../../src/model/protocol/internal-topics.ts";
import type { ErrorCode } from "../../../src/protocol/errors.ts";
import type { Mode } from "../../../src/scenario/cluster/mode.ts";
import type { TrialResult } from "../../../src/trial/result.ts";
import { KafkaClient } from "../client/client.ts";
import { electLeaders, reassign } from "../client/placement.ts";
import { describeTopic } from "../client/topics.ts";
import { DEVELOPMENT, replicasFor } from "./development.ts";
import { checkedFault, FaultTextError, readFaultText } from "./fault-text.ts";
import { readRefusal } from "./refusal-text.ts";
import { ServedCluster } from "./served-cluster.ts";

/** Timeout for moving a group's coordinator while all brokers are up. */
const MOVED_WITHIN_MS = 10_000;

/** Options for `startCluster`. */
export interface StartClusterOptions {
  /** A bundled scenario's name, a file path or YAML text. Defaults to three brokers and no faults. */
  readonly scenario?: string;
  /** The seed for the simulation. Defaults to 1. */
  readonly seed?: string | number;
  /** Selects KRaft or ZooKeeper, overriding the scenario. */
  readonly mode?: Mode;
  /** Overrides, like `--set key=value` on the command line. */
  readonly set?: { readonly [key: string]: string };
  /** The first broker's port. Defaults to free ports. */
  readonly port?: number;
  /** Usernames and passwords. If set, clients must use SASL PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512. */
  readonly users?: { readonly [name: string]: string };
}

/** See `startCluster`. */
export async function startClusterWith(
  options: StartClusterOptions,
  extensions: readonly Extension[],
): Promise<TestCluster> {
  const { scenario, seed = "1", mode, set = {}, port = 0, users } = options;
  const overrides = Object.entries(set).map(([key, value]) => ({ key, value }));
  if (mode !== undefined) overrides.push({ key: "mode", value: mode });
  const fitting = scenario === undefined ? replicasFor(overrides) : [];
  const request = { overrides: [...fitting, ...overrides], isServed: true, extensions };
  const { trialFor } = scenario?.includes("\n")
    ? prepareText(scenario, "(scenario)", request)
    : prepare({
        ...request,
        source:
          scenario === undefined ? DEVELOPMENT : findScenario(scenario, process.cwd(), extensions),
      });
  const started = { ...trialFor(`${seed}`), host: "127.0.0.1", port };
  const known = users === undefined ? {} : { users: new Map(Object.entries(users)) };
  return new TestCluster(await ServedCluster.start({ ...started, ...known }));
}

/**
 * A running cluster returned by `startCluster`, with methods that inject faults immediately.
 *
 * Targets and durations are written as in scenario files, such as `b2`, `leader(orders-0)` and
 * `10s`. The
 * fault methods throw FaultTextError if either is invalid.
 */
export class TestCluster {
  readonly #served: ServedCluster;

  constructor(served: ServedCluster) {
    this.#served = served;
  }

  /** Comma-separated broker addresses, for `bootstrap.servers`. */
  get bootstrapServers(): string {
    return this.#served.bootstrapServers;
  }

  /** Returns the name of the partition's leader, such as `b2`, or null if it has none. */
  leader(topic: string, partition: number): string | null {
    return this.#served.trial.roles.leader(topic, partition)?.name ?? null;
  }

  /**
   * The name of the active controller, such as `b1` or (in KRaft mode) `ctl1`, or null if there is
   * none.
   */
  get controller(): string | null {
    return this.#served.trial.roles.controller()?.name ?? null;
  }

  /**
   * Injects any fault, given as short text (`"partition b1"`) or as an object with the fields used
   * in scenario files. Throws FaultTextError if the fault is invalid.
   */
  fault(fault: string | object, duration?: string): void {
    this.#served.inject(
      typeof fault === "string" ? readFaultText(fault, duration) : checkedFault(fault, duration),
    );
  }

  /** Kills the target's process and restarts it after `duration`. */
  kill(target: string, duration?: string): void {
    this.fault({ kill: target }, duration);
  }

  /** Cuts power to the target, losing unsynced writes, and restarts it after `duration`. */
  powerOff(target: string, duration?: string): void {
    this.fault({ "power-off": target }, duration);
  }

  /** Pauses the target's process, like a long garbage collection. */
  pause(target: string, duration?: string): void {
    this.fault({ pause: target }, duration);
  }

  /** Isolates the target from all other machines. */
  partition(target: string, duration?: string): void {
    this.fault({ partition: target }, duration);
  }

  /** Adds `time`, such as `50ms`, to each round trip between clients and the target for `duration`. */
  roundTrip(time: string, duration: string, target = "brokers"): void {
    const match = /^(\d+(?:\.\d+)?)(us|ms|s)$/.exec(time);
    if (match === null) throw new FaultTextError(`expected a time such as 50ms, found "${time}"`);
    const micros = { us: 1, ms: 1_000, s: 1_000_000 }[match[2] as "us" | "ms" | "s"];
    const oneWay = Math.round((Number(match[1]) * micros) / 2);
    this.fault({ latency: target, peers: "clients", by: `${oneWay}us` }, duration);
  }

  /** Fails the next `times` requests of an API, as in `refuse("produce", "NOT_ENOUGH_REPLICAS", 3)`. */
  refuse(api: string, error: keyof typeof ErrorCode, times = 1): void {
    this.#served.refuse(readRefusal(api, error, times));
  }

  /** Delays the next request of an API, such as `Fetch`, by `duration`. */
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

  /**
   * Moves the group's coordinator to another broker and returns that broker's ID. Members discover
   * the move on their own. Throws if `__consumer_offsets` has only one replica.
   */
  async moveCoordinator(group: string): Promise<number> {
    const client = new KafkaClient({ bootstrapServers: this.bootstrapServers });
    try {
      const before = await client.retrying(() => client.findCoordinator(group));
      const { partitions: places } = await describeTopic(client, OFFSETS_TOPIC);
      const partition = javaHash(group) % places.length;
      const { replicas = [] } = places[partition] ?? {};
      const next = replicas.find((broker) => broker !== before);
      if (next === undefined) throw new Error(`${OFFSETS_TOPIC} has only one replica`);
      const order = [next, ...replicas.filter((broker) => broker !== next)];
      const place = { topic: OFFSETS_TOPIC, partition };
      await reassign(client, [{ ...place, replicas: order }]);
      // Retry, because the new replica order must be stored before an election can use it, and
      // brokers learn of the new leader at different times.
      const electionStart = performance.now();
      while ((await client.retrying(() => client.findCoordinator(group))) !== next) {
        if (performance.now() - electionStart > MOVED_WITHIN_MS)
          throw new Error(`b${next} did not become the leader`);
        await electLeaders(client, "preferred", [place]);
        await pause(50);
      }
      return next;
    } finally {
      await client.close();
    }
  }

  /** Closes all connections, heals the cluster, runs the checks and returns the trial's result. */
  stop(): Promise<TrialResult> {
    return this.#served.finish();
  }
}
