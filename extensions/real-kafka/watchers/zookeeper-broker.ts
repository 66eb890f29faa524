/**
 * Emits topic deletions and the causes of known bugs for a real broker in ZooKeeper mode. They come
 * from its ZooKeeper connection, from a controller's requests, and from the errors that those cause.
 */
import { ControlOrder } from "../../../src/model/kafka/broker/control-order.ts";
import type { ControllerStep } from "../../../src/model/kafka/controller/steps.ts";
import type { KafkaObservation } from "../../../src/model/kafka/observations.ts";
import type { ZkDataReturned } from "../../../src/model/zookeeper/steps.ts";
import { ZkCode } from "../../../src/model/zookeeper/txn.ts";
import type { ClusterView } from "../../../src/observe/state/cluster-view.ts";
import { readTxn } from "../../../src/observe/state/zookeeper-metadata.ts";
import { EPOCH_DURING_DELETE } from "../../../src/protocol/constants.ts";
import type { ProcessContext } from "../../../src/sim/index.ts";
import { type ControlRequest, controlRequestIn } from "../decode/control-requests.ts";
import type { ZooKeeperListener, ZooKeeperRequest } from "../network/zookeeper-traffic.ts";
import type { Watcher } from "../nodes/real-machine.ts";

const STATE_PATH = /^\/brokers\/topics\/([^/]+)\/partitions\/(\d+)\/state$/;
const CONFIG_PATH = /^\/config\/topics\/([^/]+)$/;
const OTHER_TOPIC_ID = /does not match the topic ID for partition (\S+)-(\d+) received/;
const DEAD_LEADER = /for partition (\S+)-(\d+) .* the new leader (\d+) is unavailable/;

export interface ZooKeeperBrokerParts {
  readonly broker: number;
  readonly view: ClusterView;
  /** The broker's own `min.insync.replicas`. */
  readonly defaultMinIsr: () => number;
  /** True if the process that is starting has been migrated to KRaft. */
  readonly isKRaft?: () => boolean;
}

/** Extends a broker's watcher. */
export function withZooKeeper(watcher: Watcher, parts: ZooKeeperBrokerParts): Watcher {
  let process: ZooKeeperBroker | null = null;
  parts.view.onAssigned(({ topic, assignment }) => {
    if (assignment === null) process?.topicGone(topic);
  });
  return {
    ...watcher,
    started(context) {
      process = parts.isKRaft?.() ? null : new ZooKeeperBroker(context, parts);
      watcher.started(context);
    },
    reported(report) {
      watcher.reported(report);
      if (report.kind === "controller")
        process?.controls(report.broker === parts.broker && report.epoch > 0);
    },
    served(message, request) {
      watcher.served?.(message, request);
      const control = controlRequestIn(message);
      if (control !== null) process?.received(control);
    },
    heard(message, peer) {
      watcher.heard?.(message, peer);
      const control = controlRequestIn(message);
      if (control !== null) process?.sentToBroker(control, peer.node);
    },
    logged: (line) => process?.logged(line),
    zooKeeper: () => process,
  };
}

/** One incarnation of the broker. */
class ZooKeeperBroker implements ZooKeeperListener {
  readonly #context: ProcessContext;
  readonly #parts: ZooKeeperBrokerParts;
  readonly #metadataOrder = new ControlOrder();
  readonly #replicaOrder = new ControlOrder();
  /** The topics whose configuration it did not find. */
  readonly #unseen = new Set<string>();
  /** The last state that it tried to write itself, by path. */
  readonly #written = new Map<string, string>();
  /** The topics whose replicas it has started to delete, as the controller. */
  readonly #deleting = new Set<string>();
  #hasStaleMetadata = false;
  #isController = false;

  constructor(context: ProcessContext, parts: ZooKeeperBrokerParts) {
    this.#context = context;
    this.#parts = parts;
  }

  /** A new controller postpones the deletion of each topic that is being reassigned [CTL-75]. */
  controls(isController: boolean): void {
    const isElected = isController && !this.#isController;
    this.#isController = isController;
    if (!isElected) return;
    this.#deleting.clear();
    const { broker, view } = this.#parts;
    for (const topic of view.deletions) {
      const partitions = view.topics.get(topic) ?? [];
      if (!partitions.some(({ assignment }) => assignment?.addingReplicas.length)) continue;
      this.#observe({ kind: "TopicDeletionIneligible", broker, topic, reason: "reassignment" });
    }
  }

  sentToBroker({ api, stopped, controllerEpoch, liveBrokers }: ControlRequest, node: number): void {
    const { broker, view } = this.#parts;
    // A request to another broker may have been queued for a long time.
    if (api === "UpdateMetadata" && node === this.#context.node)
      this.#step({ kind: "LiveBrokersAnnounced", controllerEpoch, liveBrokers });
    for (const { topic, leaderEpoch, deletes } of stopped) {
      if (!deletes || leaderEpoch !== EPOCH_DURING_DELETE || !view.deletions.has(topic)) continue;
      if (this.#deleting.has(topic)) continue;
      this.#deleting.add(topic);
      this.#observe({ kind: "TopicDeletionStarted", broker, topic });
    }
  }

  topicGone(topic: string): void {
    if (!this.#deleting.delete(topic) || !this.#isController || !this.#context.alive) return;
    this.#observe({ kind: "TopicDeleted", broker: this.#parts.broker, topic });
  }

  received(request: ControlRequest): void {
    const { api, correlationId, stopped, topics, controllerEpoch, brokerEpoch } = request;
    const { broker, view } = this.#parts;
    for (const one of stopped)
      this.#step({ kind: "StopReplicaArrived", broker, controllerEpoch, brokerEpoch, ...one });
    if (api !== "UpdateMetadata") {
      if (!this.#replicaOrder.isLate(request, correlationId)) return;
      for (const one of stopped) this.#step({ kind: "LateStopReplica", broker, ...one });
      return;
    }
    this.#hasStaleMetadata = this.#metadataOrder.isLate(request, correlationId);
    for (const { name: topic, topicId } of this.#hasStaleMetadata ? topics : []) {
      for (const one of view.topics.get(topic) ?? []) {
        if (topicId === "" || !one.isFormer(topicId)) continue;
        this.#observe({ kind: "TopicSetBack", broker, topic, partition: one.partition });
      }
    }
  }

  logged(line: string): void {
    if (!line.startsWith("ERROR")) return;
    const [, topic, index, leader] = OTHER_TOPIC_ID.exec(line) ?? DEAD_LEADER.exec(line) ?? [];
    if (topic === undefined) return;
    const place = { broker: this.#parts.broker, topic, partition: Number(index) };
    if (leader === undefined) this.#observe({ kind: "StrayReplica", ...place });
    else if (this.#hasStaleMetadata) {
      this.#observe({ kind: "LeaderTakenForDead", ...place, leader: Number(leader) });
    }
  }

  /** Before inter-broker protocol 2.7, a leader proposes an ISR by writing it [ISR-10]. */
  sent(request: ZooKeeperRequest): void {
    const place = this.#placeOf(request.path);
    if (request.op !== "setData" || place === null) return;
    const { path, data, version } = request;
    // The client repeats a write after a connection loss.
    if (this.#written.get(path) === `${version} ${data}`) return;
    this.#written.set(path, `${version} ${data}`);
    const { isr } = this.#parts.view.partition(place.topic, place.partition).replica(place.broker);
    readTxn({ type: "setData", path, data, version }, this.#context.now(), {
      state: (_topic, _partition, state) => {
        if (state === null) return;
        const epochs = { leaderEpoch: state.leaderEpoch, partitionEpoch: version };
        this.#observe({ kind: "IsrProposed", ...place, isr, proposed: state.isr, ...epochs });
      },
    });
  }

  completed({ op, path }: ZooKeeperRequest, code: number, data: string): void {
    const place = this.#placeOf(path);
    if (op === "fencedCreate" && code === ZkCode.NODEEXISTS && place !== null) {
      this.#observe({ kind: "FirstElectionFailed", ...place });
    }
    if (op === "getData") this.#step({ kind: "ZkDataReturned", path, data });
    const topic = CONFIG_PATH.exec(path)?.[1];
    if (op === "getData" && topic !== undefined) this.#readConfig(topic, code, data);
  }

  disconnected(): void {
    this.#step({ kind: "ZooKeeperConnectionLost" });
  }

  /** A topic's configuration is written before the topic, so only a lagging server lacks it [ZK-42]. */
  #readConfig(topic: string, code: number, data: string): void {
    const { broker, view, defaultMinIsr } = this.#parts;
    if (code === ZkCode.NONODE && view.topics.has(topic)) {
      this.#unseen.add(topic);
      this.#observe({
        kind: "TopicConfigUnseen",
        broker,
        topic,
        minInsyncReplicas: defaultMinIsr(),
      });
    } else if (code === ZkCode.OK && this.#unseen.delete(topic)) {
      const { config } = JSON.parse(data) as { config: { [key: string]: string } };
      this.#observe({
        kind: "TopicConfigApplied",
        broker,
        topic,
        minInsyncReplicas: Number(config["min.insync.replicas"] ?? defaultMinIsr()),
        uncleanLeaderElection: config["unclean.leader.election.enable"] === "true",
      });
    }
  }

  #placeOf(path: string): { broker: number; topic: string; partition: number } | null {
    const [, topic, partition] = STATE_PATH.exec(path) ?? [];
    if (topic === undefined) return null;
    return { broker: this.#parts.broker, topic, partition: Number(partition) };
  }

  #observe(observation: KafkaObservation): void {
    this.#context.observe(observation);
  }

  #step(step: ControllerStep | ZkDataReturned): void {
    this.#context.observeStep(step);
  }
}
