/**
 * Runs the operator's `probe`: a series of requests, most of them invalid, whose outcomes are known in
 * advance. A series ends early if the cluster does not respond.
 */
import type { Admin } from "../../model/clients/api.ts";
import type { Flow, ProcessContext } from "../../sim/index.ts";
import { withZooKeeper } from "../zookeeper-tools.ts";
import { probeCluster } from "./cluster.ts";
import { probeCoordinators } from "./coordinators.ts";
import { logSettings, probeLog } from "./log.ts";
import { Prober } from "./prober.ts";
import { probeRecords, strictSettings } from "./records.ts";
import { isScript, runScript, SCRIPT_NAMES, type ScriptedCluster } from "./scripts/index.ts";
import { probeSettings } from "./settings.ts";
import { withTemporaryTopic } from "./temporary-topic.ts";
import { probeTopics } from "./topics.ts";
import { probeZnodes } from "./znodes.ts";

export const PROBED = [
  "topics",
  "settings",
  "records",
  "log",
  "cluster",
  "coordinators",
  "znodes",
  ...SCRIPT_NAMES,
] as const;
export type Probed = (typeof PROBED)[number];

export interface ProbedCluster extends ScriptedCluster {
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

/** Returns ZooKeeper's error, a script's unmet need, or null. Throws KafkaClientError for Kafka's errors. */
export function* probe(
  context: ProcessContext,
  admin: Admin,
  what: Probed,
  cluster: ProbedCluster,
): Flow<string | null> {
  if (isScript(what)) return yield* runScript(context, admin, what, cluster);
  if (what === "znodes") {
    return yield* withZooKeeper(context, cluster.zooKeepers, (one) => probeZnodes(context, one));
  }
  if (what === "coordinators") yield* probeCoordinators(context, admin, cluster.release);
  else yield* withTopic(context, cluster, what);
  return null;
}

function withTopic(
  context: ProcessContext,
  { addresses, isKRaft, release }: ProbedCluster,
  what: keyof typeof WITH_TOPIC,
): Flow<void> {
  const settings = what === "log" ? logSettings(context.random) : strictSettings(release);
  const layout = { partitions: 1, replicationFactor: 1, settings };
  return withTemporaryTopic(context, addresses, layout, ({ topic, replicas, transport }) =>
    WITH_TOPIC[what](
      new Prober(context, transport, { isKRaft, release, topic, broker: replicas[0] as number }),
    ),
  );
}
