/**
 * The base of a hand-written observation stream for tests. It attaches the invariants and waivers,
 * and emits ZooKeeper transactions and faults. stream.ts adds brokers and clients.
 */

import { effectsOf } from "../../faults/plan.ts";
import type { ClientObservation } from "../../model/clients/observations.ts";
import type { KafkaObservation } from "../../model/kafka/observations.ts";
import type { ZooKeeperObservation } from "../../model/zookeeper/observations.ts";
import { makeZxid, type Txn } from "../../model/zookeeper/txn.ts";
import { readTxn } from "../../observe/state/zookeeper-metadata.ts";
import { mix, type NodeObservation, type Observation, Observers, SECOND } from "../../sim/index.ts";
import type { Finding } from "../finding.ts";
import type { ClusterFacts, ProducerFacts, TopicFacts } from "../invariants/facts.ts";
import { attachInvariants, type InvariantSet } from "../invariants/index.ts";
import { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import { Waivers } from "../waivers/waivers.ts";

export interface StreamOptions {
  readonly samplesPartitions?: boolean;
  readonly topic?: Partial<TopicFacts>;
  readonly producers?: readonly ProducerFacts[];
  readonly uncleanLeaderElection?: boolean;
  readonly zooKeeperRelease?: string;
  readonly clientLibrary?: string | undefined;
  readonly producerIdExpirationMs?: number;
  readonly features?: Partial<ClusterFacts["features"]>;
}

interface LogEnd {
  readonly lastZxid: number;
  readonly prefixHash: number;
}

const TOPIC = "orders";
const STATE = `/brokers/topics/${TOPIC}/partitions/0/state`;
/** The stream's only partition. */
export const PLACE = { topic: TOPIC, partition: 0 };

export class ClusterStream {
  readonly observers = new Observers();
  readonly findings: Finding[] = [];
  /** Each finding's clause, as classified at the time it was reported. */
  readonly #clauses: (string | null)[] = [];
  readonly invariants: InvariantSet;
  readonly waivers: Waivers;
  at = 0;
  readonly #sessions = new Map<number, number>();
  #lastSession = 100;
  #zkEpoch = 1;
  /** The end of the log after each number of transactions. */
  readonly #zkLog: LogEnd[] = [{ lastZxid: 0, prefixHash: 0 }];
  /** Version of the partition's state znode; -1 before it exists. */
  partitionEpoch = -1;
  controllerEpoch = 1;
  topicId = "id";

  constructor(options: StreamOptions = {}) {
    const facts: ClusterFacts = {
      topics: [
        {
          name: TOPIC,
          partitions: 1,
          replicationFactor: 3,
          minInsyncReplicas: 2,
          uncleanLeaderElection: false,
          flushMessages: Number.MAX_SAFE_INTEGER,
          ...options.topic,
        },
      ],
      producers: options.producers ?? [],
      features: { hwGatedByMinIsr: true, truncation: "epoch", ...options.features },
      patience: {
        checkpoint: 5 * SECOND,
        joining: 8 * SECOND,
        commit: 10 * SECOND,
        election: 5 * SECOND,
        grace: SECOND,
        silence: 2 * SECOND,
        contact: 3 * SECOND,
        linger: 0,
        heartbeat: 2 * SECOND,
        session: 9 * SECOND,
        delay: SECOND / 4,
      },
      uncleanLeaderElection: options.uncleanLeaderElection ?? false,
      producerIdExpirationMs: options.producerIdExpirationMs ?? Infinity,
      samplesPartitions: options.samplesPartitions ?? false,
      brokers: 3,
      brokerIds: [1, 2, 3],
      zookeeperServers: [1, 2, 3],
      zooKeeperRelease: options.zooKeeperRelease,
      clientLibrary: options.clientLibrary,
    };
    const report = (finding: Finding) => {
      this.findings.push(finding);
      this.#clauses.push(this.clauseOf(finding));
    };
    const shadow = new KafkaShadow(this.observers);
    this.waivers = new Waivers(this.observers, facts, shadow, effectsOf);
    this.invariants = attachInvariants(this.observers, facts, report, shadow, effectsOf);
  }

  /** The sorted, distinct names of the checks that reported findings. */
  get caught(): string[] {
    return [...new Set(this.findings.map(({ check }) => check))].sort();
  }

  /** Returns the clause that exempts a finding, or null for a violation. */
  clauseOf(finding: Finding): string | null {
    return this.waivers.outside(finding)?.clause ?? null;
  }

  /** Returns the clause that a check's first finding had when it was reported. */
  clause(check: string): string | null {
    const index = this.findings.findIndex((known) => known.check === check);
    if (index < 0) throw new Error(`${check} found nothing`);
    return this.#clauses[index] ?? null;
  }

  finish(): this {
    this.invariants.finish(this.at);
    return this;
  }

  wait(seconds = 1): this {
    this.at += seconds * SECOND;
    return this;
  }

  /** Emits an observation from `node`. */
  state(
    observation: KafkaObservation | ZooKeeperObservation | ClientObservation | NodeObservation,
    node = 0,
  ): this {
    this.at += 1000;
    this.observers.emit(observation as Observation, node, this.at);
    return this;
  }

  fault(kind: string, target: string, details: { readonly by?: number } = {}): this {
    this.observers.emit(
      { kind: "FaultStarted", fault: { kind, ...details }, targets: [target] } as Observation,
      0,
      this.at,
    );
    return this;
  }

  // --- controllers and ZooKeeper ------------------------------------------------------------------

  elect(broker: number, controllerEpoch: number): this {
    this.state({ kind: "ControllerElected", broker, controllerEpoch }, 10 + broker);
    return this.state({ kind: "ControllerTookOver", broker, controllerEpoch }, 10 + broker);
  }

  /** From now on, the transactions stand for the KRaft quorum's records. */
  onKRaft(): this {
    const { planes } = this.invariants.shadow.view;
    planes.inCharge = "kraft";
    this.observers.on("ZkApplied", ({ txn }, _node, at) => readTxn(txn, at, planes.input("kraft")));
    return this;
  }

  /** Commits a transaction on server 1. */
  txn(txn: Txn): this {
    const index = this.#zkLog.length;
    const zxid = makeZxid(this.#zkEpoch, index);
    const prefixHash = mix(mix(this.zooKeeperEnd.prefixHash, this.#zkEpoch), index);
    this.#zkLog.push({ lastZxid: zxid, prefixHash });
    for (const server of [1, 2]) this.state({ kind: "ZkLogged", server, zxid, prefixHash }, server);
    return this.state({ kind: "ZkApplied", server: 1, zxid, txn, index, prefixHash }, 1);
  }

  /** The end of the committed log, in the form that observations use. */
  get zooKeeperEnd(): { readonly lastZxid: number; readonly prefixHash: number } {
    return this.#zkLog.at(-1) as LogEnd;
  }

  /**
   * Makes a server lead with only the first `count` transactions, so that the ensemble loses the
   * rest.
   */
  zooKeeperForgets(server: number, count = 0): this {
    const end = this.#zkLog[count] as LogEnd;
    this.state({ kind: "ZkLogLoaded", server, ...end }, server);
    const leads = { server, epoch: ++this.#zkEpoch, ...end };
    this.state({ kind: "ZkEpochEstablished", ...leads }, server);
    const follower = server === 1 ? 2 : 1;
    const { lastZxid: to, prefixHash } = end;
    this.state({ kind: "ZkTruncated", server: follower, to, prefixHash }, follower);
    this.#zkLog.length = count + 1;
    return this.state({ kind: "ZkLeaderServing", ...leads }, server);
  }

  /** Creates the broker's znode in a new session. */
  register(broker: number): this {
    const path = `/brokers/ids/${broker}`;
    const session = ++this.#lastSession;
    this.#sessions.set(broker, session);
    const owner = { ephemeralOwner: session, parentCversion: 0 };
    this.txn({ type: "create", path, data: "{}", ...owner });
    return this.state({ kind: "BrokerRegistered", broker, brokerEpoch: session }, 10 + broker);
  }

  /** The broker's session ends. */
  expire(broker: number): this {
    const paths = [`/brokers/ids/${broker}`];
    const session = this.#sessions.get(broker) ?? 0;
    return this.txn({ type: "closeSession", session, paths });
  }

  assign(...replicas: number[]): this {
    const data = JSON.stringify({
      version: 3,
      partitions: { "0": replicas },
      topic_id: this.topicId,
    });
    const path = `/brokers/topics/${TOPIC}`;
    return this.txn({ type: "create", path, data, ephemeralOwner: 0, parentCversion: 0 });
  }

  /** Deletes the topic's znodes. The brokers' replicas are deleted separately. */
  unassign(): this {
    this.txn({ type: "delete", path: STATE });
    return this.txn({ type: "delete", path: `/brokers/topics/${TOPIC}` });
  }

  controllerEpochWritten(value: number, version: number): this {
    const path = "/controller_epoch";
    return this.txn({ type: "setData", path, data: String(value), version });
  }

  /** The partition's state znode is created or written. */
  isr(
    leader: number,
    leaderEpoch: number,
    isr: readonly number[],
    with_: { version?: number; controllerEpoch?: number } = {},
  ): this {
    const version = with_.version ?? this.partitionEpoch + 1;
    this.partitionEpoch = version;
    const data = JSON.stringify({
      version: 1,
      leader,
      leader_epoch: leaderEpoch,
      controller_epoch: with_.controllerEpoch ?? this.controllerEpoch,
      isr,
    });
    if (version > 0) return this.txn({ type: "setData", path: STATE, data, version });
    return this.txn({ type: "create", path: STATE, data, ephemeralOwner: 0, parentCversion: 0 });
  }
}
