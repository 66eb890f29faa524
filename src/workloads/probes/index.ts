/**
 * Runs the operator's `probe`: a series of requests, most of them invalid, whose outcomes are known in
 * advance. A series ends early if the cluster does not respond.
 */
import { AdminTransport, only } from "../../model/clients/admin/admin-transport.ts";
import { type Admin, type ClusterAddresses, KafkaClientError } from "../../model/clients/api.ts";
import { type Flow, MILLISECOND, type ProcessContext } from "../../sim/index.ts";
import { withZooKeeper } from "../zookeeper-tools.ts";
import { probeCluster } from "./cluster.ts";
import { probeCoordinators } from "./coordinators.ts";
import { logSettings, probeLog } from "./log.ts";
import { Prober, TIMEOUT_MS } from "./prober.ts";
import { probeRecords, STRICT_SETTINGS } from "./records.ts";
import { probeSettings } from "./settings.ts";
import { newTopic, probeTopics } from "./topics.ts";
import { probeZnodes } from "./znodes.ts";

export const PROBED = [
  "topics",
  "settings",
  "records",
  "log",
  "cluster",
  "coordinators",
  "znodes",
] as const;
export type Probed = (typeof PROBED)[number];

export interface ProbedCluster {
  readonly addresses: ClusterAddresses;
  readonly isKRaft: boolean;
  /** The nodes of the ZooKeeper servers that the model's client can connect to. */
  readonly zooKeepers: readonly number[];
}

const WITH_TOPIC = {
  topics: probeTopics,
  settings: probeSettings,
  records: probeRecords,
  log: probeLog,
  cluster: probeCluster,
};

/** Returns ZooKeeper's error or null, and throws KafkaClientError for Kafka's. */
export function* probe(
  context: ProcessContext,
  admin: Admin,
  what: Probed,
  cluster: ProbedCluster,
): Flow<string | null> {
  if (what === "znodes") {
    return yield* withZooKeeper(context, cluster.zooKeepers, (one) => probeZnodes(context, one));
  }
  if (what === "coordinators") yield* probeCoordinators(context, admin);
  else yield* withTopic(context, cluster, what);
  return null;
}

/** Uses its own connections, so that the operator's other requests do not wait for the probes. */
function* withTopic(
  context: ProcessContext,
  { addresses, isKRaft }: ProbedCluster,
  what: keyof typeof WITH_TOPIC,
): Flow<void> {
  const config = { "request.timeout.ms": 2_000, "default.api.timeout.ms": 5_000 };
  const transport = new AdminTransport({ context, addresses, config, clientId: "prober" });
  try {
    const brokers = yield* transport.brokers();
    if (brokers.length === 0) throw new KafkaClientError("BROKER_NOT_AVAILABLE", "no broker", true);
    const broker = context.random.pick(brokers);
    const topic = `probe.${context.random.below(1_000_000_000)}`;
    const settings = what === "log" ? logSettings(context.random) : STRICT_SETTINGS;
    const configs = Object.entries(settings).map(([name, value]) => ({ name, value }));
    const topics = [{ ...newTopic(topic, [broker]), configs }];
    const creation = { topics, timeoutMs: TIMEOUT_MS, validateOnly: false };
    yield* transport.perform("controller", "CreateTopics", creation, (one) => only(one.topics));
    // KRaft responds before the broker has created the log.
    yield* context.sleep(50 * MILLISECOND);
    yield* WITH_TOPIC[what](new Prober(context, transport, { isKRaft, topic, broker }));
    const deletion = { topics: [{ name: topic }], timeoutMs: TIMEOUT_MS };
    yield* transport.perform("controller", "DeleteTopics", deletion, (one) => only(one.responses));
  } finally {
    transport.close();
  }
}
