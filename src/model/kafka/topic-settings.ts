/**
 * All topic settings of Kafka 3.9, with their types and valid values. Settings that the model does
 * not use are still stored and described, so their defaults are here too.
 */
import { getOrCreate } from "../../util/maps.ts";
import { BROKER_DEFAULTS, TOPIC_KEYS, type TopicConfigKey, type TopicOverrides } from "./config.ts";

/** The values are the type ids in DescribeConfigs. */
export const SETTING_KIND = {
  boolean: 1,
  string: 2,
  int: 3,
  long: 5,
  double: 6,
  list: 7,
} as const;

interface TopicSetting {
  readonly kind: keyof typeof SETTING_KIND;
  readonly least?: number;
  readonly most?: number;
  /** The allowed values, or the allowed items of a list. */
  readonly among?: readonly string[];
  /** A pattern that the whole value must match. */
  readonly form?: RegExp;
}

const LONGEST = "9223372036854775807";
const MOST_INT = 2_147_483_647;
const boolean: TopicSetting = { kind: "boolean" };
const int = (least: number, most = MOST_INT): TopicSetting => ({ kind: "int", least, most });
const long = (least: number): TopicSetting => ({ kind: "long", least });

const FOLLOWED: { readonly [K in TopicConfigKey]: TopicSetting } = {
  "min.insync.replicas": int(1),
  "unclean.leader.election.enable": boolean,
  "segment.bytes": int(14),
  "segment.ms": long(1),
  "retention.ms": long(-1),
  "retention.bytes": { kind: "long" },
  "flush.messages": long(1),
  "flush.ms": long(0),
  "cleanup.policy": { kind: "list", among: ["compact", "delete"] },
  "min.cleanable.dirty.ratio": { kind: "double", least: 0, most: 1 },
  "delete.retention.ms": long(0),
  "min.compaction.lag.ms": long(0),
  "max.compaction.lag.ms": long(1),
  "max.message.bytes": int(0),
  "message.timestamp.type": { kind: "string", among: ["CreateTime", "LogAppendTime"] },
  "message.timestamp.before.max.ms": long(0),
  "message.timestamp.after.max.ms": long(0),
};

/** `*`, or `partition:broker` with commas. */
export const THROTTLED_LIST = /^(\*|(\d+:\d+\s*)?(,\s*(\d+:\d+\s*)?)*)$/;
const THROTTLED: TopicSetting = { kind: "list", form: THROTTLED_LIST };
const CODECS = ["uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"];

const UNFOLLOWED: { readonly [name: string]: TopicSetting & { readonly value: string } } = {
  "compression.type": { kind: "string", among: CODECS, value: "producer" },
  "compression.gzip.level": { ...int(-1, 9), value: "-1" },
  "compression.lz4.level": { ...int(1, 17), value: "9" },
  "compression.zstd.level": { ...int(-131_072, 22), value: "3" },
  "file.delete.delay.ms": { ...long(0), value: "60000" },
  "follower.replication.throttled.replicas": { ...THROTTLED, value: "" },
  "index.interval.bytes": { ...int(0), value: "4096" },
  "leader.replication.throttled.replicas": { ...THROTTLED, value: "" },
  "local.retention.bytes": { ...long(-2), value: "-2" },
  "local.retention.ms": { ...long(-2), value: "-2" },
  "message.downconversion.enable": { ...boolean, value: "true" },
  "message.format.version": { kind: "string", form: /^\d+\.\d+/, value: "3.0-IV1" },
  "message.timestamp.difference.max.ms": { ...long(0), value: LONGEST },
  preallocate: { ...boolean, value: "false" },
  "remote.log.copy.disable": { ...boolean, value: "false" },
  "remote.log.delete.on.disable": { ...boolean, value: "false" },
  // The brokers have no remote storage, so it cannot be enabled.
  "remote.storage.enable": { kind: "boolean", form: /^false$/i, value: "false" },
  "segment.index.bytes": { ...int(4), value: "10485760" },
  "segment.jitter.ms": { ...long(0), value: "0" },
};

const SETTINGS = new Map<string, TopicSetting>(Object.entries({ ...FOLLOWED, ...UNFOLLOWED }));

/** The defaults of the settings that are no part of a `TopicConfig`. */
export const UNFOLLOWED_DEFAULTS: TopicOverrides = Object.fromEntries(
  Object.entries(UNFOLLOWED).map(([name, { value }]) => [name, value]),
);

/** Their broker-level names. */
export const UNFOLLOWED_SYNONYMS: { readonly [name: string]: string } = {
  "compression.type": "compression.type",
  "compression.gzip.level": "compression.gzip.level",
  "compression.lz4.level": "compression.lz4.level",
  "compression.zstd.level": "compression.zstd.level",
  "file.delete.delay.ms": "log.segment.delete.delay.ms",
  "index.interval.bytes": "log.index.interval.bytes",
  "local.retention.bytes": "log.local.retention.bytes",
  "local.retention.ms": "log.local.retention.ms",
  "message.downconversion.enable": "log.message.downconversion.enable",
  "message.format.version": "log.message.format.version",
  "message.timestamp.difference.max.ms": "log.message.timestamp.difference.max.ms",
  preallocate: "log.preallocate",
  "segment.index.bytes": "log.index.size.max.bytes",
  "segment.jitter.ms": "log.roll.jitter.ms",
};

/** The default items of a list setting, or null if it is not a list. */
export function defaultList(name: string): readonly string[] | null {
  if (SETTINGS.get(name)?.kind !== "list") return null;
  return listOf(UNFOLLOWED_DEFAULTS[name] ?? BROKER_DEFAULTS[TOPIC_KEYS[name as "cleanup.policy"]]);
}

/** All topic setting names. */
export const TOPIC_SETTINGS: readonly string[] = [...SETTINGS.keys()];

/** A setting's type id in DescribeConfigs, or 0 if unknown. */
export function settingKind(name: string): number {
  const kind = SETTINGS.get(name)?.kind;
  return kind === undefined ? 0 : SETTING_KIND[kind];
}

/** Returns the validation error for a topic setting, or null if it is valid. */
export function wrongTopicSetting(name: string, value: string): string | null {
  return wrongSetting(SETTINGS.get(name), name, value);
}

/** The settings that Kafka 4.0 removed. */
export const REMOVED_IN_4 = [
  "message.downconversion.enable",
  "message.format.version",
  "message.timestamp.difference.max.ms",
];

export const SMALLEST_SEGMENT_SINCE_4 = 1_048_576;

/** Returns the validation error for a value that only Kafka 4 rejects (KIP-1030), or null. */
export function wrongSince4(name: string, value: string): string | null {
  if (REMOVED_IN_4.includes(name)) return wrongSetting(undefined, name, value);
  return name === "segment.bytes" ? wrongSetting(int(SMALLEST_SEGMENT_SINCE_4), name, value) : null;
}

function wrongSetting(setting: TopicSetting | undefined, name: string, value: string) {
  if (setting === undefined) return `Unknown topic config name: ${name}`;
  const why = wrongValue(setting, value.trim());
  return why === null ? null : `Invalid value ${value} for configuration ${name}: ${why}`;
}

function wrongValue({ kind, least, most, among, form }: TopicSetting, value: string) {
  if (kind === "boolean" && !/^(true|false)$/i.test(value)) return "Expected true or false";
  if (!isOfKind(kind, value)) return `Not a number of type ${kind.toUpperCase()}`;
  if (least !== undefined && Number(value) < least) return `Value must be at least ${least}`;
  if (most !== undefined && Number(value) > most) return `Value must be no more than ${most}`;
  if (form !== undefined && !form.test(value)) return "Value has an invalid format";
  const items = kind === "list" ? listOf(value) : [value];
  const strange = among === undefined ? undefined : items.find((item) => !among.includes(item));
  return strange === undefined ? null : `String must be one of: ${among?.join(", ")}`;
}

function isOfKind(kind: TopicSetting["kind"], value: string): boolean {
  if (kind === "double") return value !== "" && !Number.isNaN(Number(value));
  if (kind !== "int" && kind !== "long") return true;
  if (!/^[+-]?\d+$/.test(value)) return false;
  return BigInt(value.replace("+", "")) <= BigInt(kind === "int" ? MOST_INT : LONGEST);
}

/** Splits a comma-separated list. */
export function listOf(value: string): string[] {
  return value.trim() === "" ? [] : value.split(",").map((item) => item.trim());
}

/** A parsed list of throttled replicas. That of a large plan has thousands, and each fetch consults it. */
export class ThrottledReplicas {
  /** By broker, its listed partitions. */
  readonly #partitions = new Map<number, Set<number>>();
  #hasAll = false;

  constructor(list: string) {
    this.add(list);
  }

  add(list: string): void {
    for (const item of listOf(list)) {
      const [, partition, broker] = /^(\d+):(\d+)$/.exec(item) ?? [];
      if (item === "*") this.#hasAll = true;
      else if (broker !== undefined)
        getOrCreate(this.#partitions, Number(broker), () => new Set()).add(Number(partition));
    }
  }

  has(partition: number, broker: number): boolean {
    return this.#hasAll || this.#partitions.get(broker)?.has(partition) === true;
  }
}
