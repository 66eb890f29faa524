/** Finds the settings that real Kafka ignores, from the start or once a rollout has upgraded it. */
import { REMOVED_IN_4 } from "../../model/kafka/topic-settings.ts";
import { LEVEL_SETTINGS } from "../cluster/feature-levels.ts";
import { isBefore, releaseOfScenario } from "../cluster/kafka-release.ts";
import { releaseOfStep } from "../rollout/steps.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";
import { AS_IN_KAFKA, type Path, type Unapplied, type UnappliedSetting } from "./unapplied.ts";

/** The names that `KafkaConfig` and `JmxReporter` have in 3.9.2 but not in 4.4.0, apart from ZooKeeper's. */
const REMOVED_FROM_BROKERS =
  `alter.config.policy.kraft.compatibility.enable auto.include.jmx.reporter
  broker.id.generation.enable control.plane.listener.name delegation.token.master.key
  group.coordinator.new.enable group.share.max.groups log.message.downconversion.enable
  log.message.format.version log.message.timestamp.difference.max.ms metadata.log.segment.min.bytes
  offsets.commit.required.acks password.encoder. reserved.broker.max.id
  controlled.shutdown.max.retries controlled.shutdown.retry.backoff.ms leader.imbalance.per.broker.percentage
  metrics.jmx.blacklist metrics.jmx.whitelist`.split(/\s+/);

function* settingsOf({ cluster, topics }: ParsedScenario): Iterable<Path> {
  const sections: [Path, object | undefined][] = [
    [["cluster", "config"], cluster.config],
    [["cluster", "properties"], cluster.properties],
  ];
  for (const [id, own] of Object.entries(cluster.brokerProperties ?? {}))
    sections.push([["cluster", "brokerProperties", id], own]);
  for (const [i, { config, properties }] of topics.entries())
    sections.push([["topics", i, "config"], config], [["topics", i, "properties"], properties]);
  for (const [path, settings = {}] of sections)
    for (const key of Object.keys(settings)) yield [...path, key];
}

export function* ignoredByRealKafka(scenario: ParsedScenario): Iterable<UnappliedSetting> {
  for (const path of settingsOf(scenario)) {
    const ignored = whyIgnored(scenario, String(path.at(-1)), path[0] === "topics");
    if (ignored !== null) yield { path, consequence: AS_IN_KAFKA, ...ignored };
  }
}

function whyIgnored(
  scenario: ParsedScenario,
  key: string,
  isOfTopic: boolean,
): Omit<Unapplied, "path"> | null {
  const { cluster, rollout } = scenario;
  const startsOn4 = !isBefore(releaseOfScenario(scenario), "4.0");
  const reaches4 = rollout?.steps.some((step) => releaseOfStep(step, rollout)?.startsWith("4."));
  if ((isOfTopic ? REMOVED_IN_4 : REMOVED_FROM_BROKERS).some((name) => key.startsWith(name))) {
    const reason = "Kafka 4 no longer has it";
    if (startsOn4) return { reason };
    return reaches4 ? { outcome: "stops working with the upgrade", reason } : null;
  }
  if (key === "inter.broker.protocol.version" && cluster.zookeeper === 0)
    return { reason: "KRaft uses the level of metadata.version instead" };
  if (key.startsWith("zookeeper.") && cluster.zookeeper === 0 && rollout !== undefined)
    return { reason: "the cluster has no ZooKeeper" };
  if (key.startsWith("feature.")) {
    const consequence = { remedy: `Remove ${key}, and select a release that behaves that way` };
    return { reason: "only the model has such switches", consequence };
  }
  if (reaches4 && !startsOn4 && LEVEL_SETTINGS.some((name) => name === key))
    return { reason: "in Kafka 4, it is a feature level, which a features step sets" };
  return null;
}
