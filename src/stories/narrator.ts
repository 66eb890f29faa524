/**
 * Describes events for `telling`, in one short line per state change. The lines have no timestamps,
 * so a story still passes if a message takes slightly longer.
 */
import type { ClientObservation } from "../model/clients/observations.ts";
import type { KafkaObservation } from "../model/kafka/observations.ts";
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../model/protocol/internal-topics.ts";
import type { ZooKeeperObservation } from "../model/zookeeper/observations.ts";
import { formatZxid, type Txn } from "../model/zookeeper/txn.ts";
import { describeQuorumEvent } from "../observe/state/describe-quorum-event.ts";
import type { NodeObservation, Observation, World } from "../sim/index.ts";
import { codeName } from "../workloads/zookeeper-tools.ts";
import { type Arguments, noSuch } from "./arguments.ts";

type Fact = KafkaObservation | ZooKeeperObservation | ClientObservation | NodeObservation;

/** The observation kinds that each word after `telling` selects. */
const TOPICS = {
  leaders: ["BecameLeader", "BecameFollower"],
  isr: ["IsrProposed", "IsrCommitted"],
  truncation: ["LogTruncated", "TruncationDetected"],
  watermarks: ["HighWatermarkMoved"],
  controllers: ["ControllerElected", "ControllerResigned"],
  quorum: ["QuorumRoleChanged", "QuorumVotersChanged", "MetadataTruncated"],
  fencing: ["BrokerFenced", "BrokerUnfenced"],
  metadata: ["MetadataApplied"],
  snapshots: ["MetadataSnapshotWritten", "MetadataSnapshotFetched"],
  sessions: ["ZkSessionExpiring", "BrokerSessionExpired", "BrokerRegistered"],
  zookeeper: ["ZkStateChanged", "ZkLeaderServing", "ZkTruncated", "ZkSnapshotInstalled"],
  transactions: ["ZkApplied"],
  records: ["LogAppended"],
  consumers: ["ConsumerReset", "TruncationDetected"],
  logs: ["LogLoaded", "LogStartMoved", "LogCleaned"],
  coordinators: ["CoordinatorLoaded", "TransactionsLoaded"],
} as const satisfies { readonly [word: string]: readonly string[] };

export class Narrator {
  readonly #world: World;
  #kinds = new Set<string>();
  #lines: string[] = [];
  #applied = 0;

  constructor(world: World) {
    this.#world = world;
    world.observers.onAny((fact, node) => this.#observed(fact as Fact & Observation, node));
  }

  /** Runs `action` and returns its lines, preceded by the events that `telling isr,leaders` selects. */
  during(args: Arguments, action: () => string[]): string[] {
    const topics = args.flag("telling") ? args.word("a list of event types").split(",") : [];
    this.#kinds = new Set(topics.flatMap(kindsOf));
    this.#lines = [];
    try {
      const lines = action();
      return [...this.#lines, ...lines];
    } finally {
      this.#kinds.clear();
    }
  }

  #observed(fact: Fact, node: number): void {
    if (fact.kind === "ZkApplied") {
      // Every server applies every transaction. Only the first is reported.
      if (fact.index <= this.#applied) return;
      this.#applied = fact.index;
    }
    if (!this.#kinds.has(fact.kind)) return;
    const description = describeEvent(fact);
    if (description !== null) this.#lines.push(`${this.#world.node(node).name} ${description}`);
  }
}

function kindsOf(topic: string): readonly string[] {
  if (Object.hasOwn(TOPICS, topic)) return TOPICS[topic as keyof typeof TOPICS];
  throw noSuch("event type", topic, Object.keys(TOPICS));
}

/** Returns null for an event that is not worth a line. */
function describeEvent(fact: Fact): string | null {
  switch (fact.kind) {
    case "BecameLeader":
      return `leads ${nameOf(fact)} in epoch ${fact.leaderEpoch}, ISR [${fact.isr.join(",")}]`;
    case "BecameFollower":
      if (fact.leader < 0) return `has no leader to follow in ${nameOf(fact)}`;
      return `follows b${fact.leader} in ${nameOf(fact)}, epoch ${fact.leaderEpoch}`;
    case "IsrProposed":
      return `proposes ISR [${fact.proposed.join(",")}] of ${nameOf(fact)}`;
    case "IsrCommitted":
      return `commits ISR [${fact.isr.join(",")}] of ${nameOf(fact)}`;
    case "LogTruncated":
      if (fact.from === fact.to) return null;
      return `truncates ${nameOf(fact)} from ${fact.from} to ${fact.to} (${fact.reason})`;
    case "HighWatermarkMoved":
      return `moves the high watermark of ${nameOf(fact)} from ${fact.from} to ${fact.to}`;
    case "LogAppended":
      return `appends ${fact.batch.baseOffset}:${fact.batch.records[0]?.value} to ${nameOf(fact)}`;
    case "LogLoaded":
      return `loads ${nameOf(fact)}: ends at ${fact.logEndOffset}, HW ${fact.highWatermark}`;
    case "LogStartMoved":
      return `moves the log start of ${nameOf(fact)} to ${fact.logStartOffset}`;
    case "LogCleaned": {
      const gone = fact.removed.flatMap(({ batch, positions }) =>
        positions.map((position) => batch.baseOffset + position),
      );
      return `compacts ${nameOf(fact)}: removed offsets ${gone.join(", ")}`;
    }
    case "ControllerElected":
      return `becomes controller in epoch ${fact.controllerEpoch}`;
    case "ControllerResigned":
      return `resigns as controller of epoch ${fact.controllerEpoch}`;
    case "CoordinatorLoaded":
      return `loads ${OFFSETS_TOPIC}-${fact.partition} in epoch ${fact.leaderEpoch}`;
    case "TransactionsLoaded":
      return `loads ${TRANSACTIONS_TOPIC}-${fact.partition} in epoch ${fact.leaderEpoch}`;
    case "BrokerSessionExpired":
      return "learns that its session has expired";
    case "BrokerRegistered":
      return "registers";
    case "TruncationDetected":
      return `detects that ${nameOf(fact)} was truncated to ${fact.divergentOffset}`;
    case "ConsumerReset":
      return `resets its position in ${nameOf(fact)} to ${fact.strategy}: ${fact.to}`;
    case "QuorumRoleChanged":
    case "QuorumVotersChanged":
    case "MetadataTruncated":
    case "MetadataSnapshotWritten":
    case "MetadataSnapshotFetched":
    case "BrokerFenced":
    case "BrokerUnfenced":
    case "MetadataApplied":
      return describeQuorumEvent(fact)?.[1] ?? null;
    default:
      return describeZooKeeperEvent(fact as ZooKeeperObservation);
  }
}

function describeZooKeeperEvent(fact: ZooKeeperObservation): string | null {
  switch (fact.kind) {
    case "ZkSessionExpiring":
      return "expires a session";
    case "ZkStateChanged":
      return `is ${fact.state}`;
    case "ZkLeaderServing":
      return `serves as leader of epoch ${fact.epoch}`;
    case "ZkApplied":
      return `applies ${formatZxid(fact.zxid)}: ${describeTxn(fact.txn)}`;
    case "ZkTruncated":
      return `truncates its log to ${formatZxid(fact.to)} (TRUNC)`;
    case "ZkSnapshotInstalled":
      return fact.source === "leader"
        ? `installs a snapshot at ${formatZxid(fact.zxid)} (SNAP)`
        : null;
    default:
      return null;
  }
}

function describeTxn(txn: Txn): string {
  switch (txn.type) {
    case "create":
    case "setData":
    case "delete":
      return `${txn.type} ${txn.path}`;
    case "error":
      return `rejected with ${codeName(txn.code)}`;
    default:
      return txn.type;
  }
}

function nameOf(fact: { readonly topic: string; readonly partition: number }): string {
  return `${fact.topic}-${fact.partition}`;
}
