/** Adds what a property's settings need in order to take effect within a load of a few seconds. */

import { TOPIC_KEYS } from "../../model/kafka/config.ts";
import type { Override } from "../../scenario/overrides.ts";
import { meaningOf } from "../../scenario/settings/names/spelling.ts";
import type { GeneratedTrial } from "./generated-scenario.ts";
import type { KafkaSettings } from "./generators.ts";
import { withDefaultCommit } from "./origins.ts";
import type { Workload } from "./workloads.ts";

/** Makes the groups commit automatically, unless the user chose how they commit. */
function withAutoCommit(workload: Workload): Workload {
  const consumers = workload.consumers?.map((consumer) =>
    withDefaultCommit.has(consumer) ? { ...consumer, commit: "auto" as const } : consumer,
  );
  return consumers === undefined ? workload : { ...workload, consumers };
}

/** Returns Kafka's name for a setting in any spelling. A topic's setting has the name of the broker's default. */
export function kafkaNameOf(name: string): string {
  const places = ["broker", "topic", "producer", "consumer"] as const;
  const meanings = places.map((place) => meaningOf(name, place));
  const [key = name] = meanings.flatMap((one) => (one && "alias" in one ? one.alias.key : []));
  return TOPIC_KEYS[key as keyof typeof TOPIC_KEYS] ?? key;
}

/** Returns the value of a setting as text, however its name is spelled. */
export function writtenValue(settings: KafkaSettings, kafkaName: string): string | undefined {
  const entry = Object.entries(settings).findLast(
    ([name, value]) => value !== undefined && kafkaNameOf(name) === kafkaName,
  );
  return entry && String(entry[1]);
}

const SOON_MS = 500;
const LOG_TASKS = { "log.initial.task.delay.ms": SOON_MS };
/** Retention and compaction work on whole segments. */
const SHORT_SEGMENTS = { ...LOG_TASKS, "segment.ms": SOON_MS };

/** Settings that a periodic task enforces, each with what makes that task run during the load. */
const TASKS: readonly (readonly [enforced: RegExp, schedule: KafkaSettings])[] = [
  [
    /^log\.(retention\.(ms|bytes)|cleanup\.policy)$/,
    {
      ...SHORT_SEGMENTS,
      "log.retention.check.interval.ms": SOON_MS,
      "log.cleaner.backoff.ms": SOON_MS,
    },
  ],
  [/^log\.flush\.interval\.ms$/, { ...LOG_TASKS, "log.flush.scheduler.interval.ms": SOON_MS }],
  [/^log\.flush\..*(scheduler|checkpoint)\.interval\.ms$/, LOG_TASKS],
  [
    /^(auto\.leader\.rebalance\.enable|leader\.imbalance\.per\.broker\.percentage)$/,
    { "leader.imbalance.check.interval.seconds": 1 },
  ],
  [/^producer\.id\.expiration\.ms$/, { "producer.id.expiration.check.interval.ms": SOON_MS }],
  [/^offsets\.retention\.minutes$/, { "offsets.retention.check.interval.ms": SOON_MS }],
  [
    /^transaction\.timeout\.ms$/,
    { "transaction.abort.timed.out.transaction.cleanup.interval.ms": SOON_MS },
  ],
  [
    /^transactional\.id\.expiration\.ms$/,
    { "transaction.remove.expired.transaction.cleanup.interval.ms": SOON_MS },
  ],
];

/** What the user wrote always takes precedence. */
export function withImpliedSettings(trial: GeneratedTrial): GeneratedTrial {
  const { settings, workload, actions } = trial;
  const written = Object.entries(settings).flatMap(([name, value]) =>
    value === undefined ? [] : kafkaNameOf(name),
  );
  const changed = actions.flatMap(({ set = {} }) => Object.keys(set).map(kafkaNameOf));
  const implied = TASKS.filter(([enforced]) =>
    [...written, ...changed].some((name) => enforced.test(name)),
  )
    .flatMap(([, schedule]) => Object.entries(schedule))
    .filter(([name]) => !written.includes(kafkaNameOf(name)));
  const isAutoCommit = writtenValue(settings, "enable.auto.commit") === "true";
  return {
    ...trial,
    settings: implied.length === 0 ? settings : { ...settings, ...Object.fromEntries(implied) },
    workload: isAutoCommit ? withAutoCommit(workload) : workload,
  };
}

/** Returns what `--real` implies: a static KRaft quorum, unless the settings choose the kind of quorum. */
export function realKafkaOverrides(settings: KafkaSettings): Override[] {
  const key = "kraft.version";
  return writtenValue(settings, key) === undefined ? [{ key, value: "0" }] : [];
}
