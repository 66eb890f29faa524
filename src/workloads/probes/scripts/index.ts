/** Runs a script on a temporary topic, if the cluster is one for which its responses are known. */
import type { Admin, ClusterAddresses } from "../../../model/clients/api.ts";
import { BROKER_DEFAULTS, type BrokerConfig } from "../../../model/kafka/config.ts";
import type { Flow, ProcessContext } from "../../../sim/index.ts";
import { type RealRelease, timestampBounds, whyTooOld } from "../../older-releases.ts";
import { withTemporaryTopic } from "../temporary-topic.ts";
import { classicGroups } from "./classic-groups.ts";
import { COMPACTED, compaction } from "./compaction.ts";
import { consumerCalls } from "./consumer-calls.ts";
import { consumerGroups } from "./consumer-groups.ts";
import { conversions } from "./conversions.ts";
import { descriptions } from "./descriptions.ts";
import { fetches } from "./fetches.ts";
import { fullGroups } from "./full-groups.ts";
import { unmetNeeds } from "./needs.ts";
import { patterns } from "./patterns.ts";
import { producerCalls, SMALL_BATCHES } from "./producer-calls.ts";
import { replicas } from "./replicas.ts";
import { Script } from "./script.ts";
import { sessions } from "./sessions.ts";
import { PARTITIONS, Topic } from "./topic.ts";
import { transactions } from "./transactions.ts";

const SCRIPTS = {
  "classic-groups": classicGroups,
  "consumer-groups": consumerGroups,
  transactions,
  fetches,
  replicas,
  compaction,
  sessions,
  conversions,
  descriptions,
  patterns,
  "full-groups": fullGroups,
  "producer-calls": producerCalls,
  "consumer-calls": consumerCalls,
};
export type ScriptName = keyof typeof SCRIPTS;
export const SCRIPT_NAMES = Object.keys(SCRIPTS) as ScriptName[];

export const isScript = (name: string): name is ScriptName => name in SCRIPTS;

export interface ScriptedCluster {
  readonly addresses: ClusterAddresses;
  readonly release: RealRelease;
  /** The configuration of all brokers. Null if they differ, or if zones slow down the network. */
  readonly uniformConfig: BrokerConfig | null;
}

/** The brokers' defaults must not decide what happens to the script's records. */
const topicSettings = (release: RealRelease): { readonly [key: string]: string } => ({
  "cleanup.policy": "delete",
  "compression.type": "producer",
  "retention.ms": "-1",
  "retention.bytes": "-1",
  "segment.bytes": `${BROKER_DEFAULTS["log.segment.bytes"]}`,
  "segment.ms": "3600000",
  ...timestampBounds(release, 3_600_000),
  "min.insync.replicas": "2",
});

/**
 * Returns what the cluster lacks for the script, or null. Throws KafkaClientError if the script ends
 * early.
 */
export function* runScript(
  context: ProcessContext,
  admin: Admin,
  name: ScriptName,
  { addresses, release, uniformConfig: config }: ScriptedCluster,
): Flow<string | null> {
  if (config === null) return "it needs a cluster without zones or brokerConfig";
  const tooOld = whyTooOld(release, name);
  if (tooOld !== null) return tooOld;
  const needs = unmetNeeds(name, config);
  if (needs.length > 0) return `it needs ${needs.join(", ")}`;
  const settings = {
    ...topicSettings(release),
    ...(name === "compaction" && COMPACTED),
    ...(name === "producer-calls" && SMALL_BATCHES),
  };
  const layout = { partitions: PARTITIONS.length, replicationFactor: 3, settings };
  const script = new Script(context, addresses, config, release);
  try {
    yield* withTemporaryTopic(context, addresses, layout, function* (created) {
      const topic = new Topic(script, created.topic, created.replicas as Topic["replicas"]);
      yield* topic.awaitCreation(created.brokers);
      yield* SCRIPTS[name](topic, admin);
    });
  } finally {
    script.close();
  }
  return null;
}
