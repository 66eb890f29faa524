/**
 * The types, ranges and words that Kafka's `ConfigDef` demands of settings that are not simulated. A setting
 * that some release ignores is left out. Where releases or libraries differ, the widest rule counts.
 */
import type { SettingOwner } from "./aliases.ts";

/** Returns what is expected instead of a value, or null if the value is valid. */
type Rule = (value: string) => string | null;

function whole(bits: bigint, least: bigint = -(1n << (bits - 1n))): Rule {
  const most = (1n << (bits - 1n)) - 1n;
  return (value) => {
    if (!/^[+-]?\d+$/.test(value)) return "a plain whole number";
    if (BigInt(value) < least) return `at least ${least}`;
    return BigInt(value) > most ? `at most ${most}` : null;
  };
}

const int = (least?: bigint): Rule => whole(32n, least);
const long = (least?: bigint): Rule => whole(64n, least);
const double: Rule = (value) =>
  /^[+-]?((\d+\.?\d*|\.\d+)(e[+-]?\d+)?[df]?|Infinity|NaN|0x.*p.*)$/i.test(value)
    ? null
    : "a number";

function oneOf(...words: string[]): Rule {
  return (value) =>
    words.some((word) => word.toLowerCase() === value.toLowerCase())
      ? null
      : `one of ${words.join(", ")}`;
}

const boolean = oneOf("true", "false");
const CODECS = ["gzip", "snappy", "lz4", "zstd"];
const protocol = oneOf("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL");

const CLIENTS = ["producer", "consumer"] as const;

const TABLE: readonly (readonly [owners: readonly SettingOwner[], rule: Rule, names: string])[] = [
  [
    ["broker"],
    int(1n),
    `num.io.threads background.threads
    queued.max.requests socket.request.max.bytes socket.listen.backlog.size metrics.num.samples
    quota.window.num quota.window.size.seconds controller.quota.window.num
    controller.quota.window.size.seconds alter.log.dirs.replication.quota.window.num
    alter.log.dirs.replication.quota.window.size.seconds offsets.load.buffer.size
    transaction.state.log.load.buffer.size`,
  ],
  [
    ["broker"],
    int(0n),
    `max.connections max.connections.per.ip max.connection.creation.rate log.cleaner.threads
    log.cleaner.io.buffer.size log.index.interval.bytes log.roll.jitter.hours
    connection.failed.authentication.delay.ms`,
  ],
  [["broker"], int(4n), "log.index.size.max.bytes"],
  [["broker"], int(1024n), "fetch.max.bytes"],
  [
    ["broker"],
    int(),
    `num.replica.alter.log.dirs.threads fetch.purgatory.purge.interval.requests
    producer.purgatory.purge.interval.requests delete.records.purgatory.purge.interval.requests
    offsets.topic.compression.codec`,
  ],
  [
    ["broker"],
    long(),
    `queued.max.request.bytes connections.max.idle.ms connections.max.reauth.ms log.roll.jitter.ms
    log.cleaner.dedupe.buffer.size`,
  ],
  [["broker"], long(0n), "log.segment.delete.delay.ms"],
  [
    ["broker"],
    long(1n),
    `metrics.sample.window.ms delegation.token.max.lifetime.ms delegation.token.expiry.time.ms
    delegation.token.expiry.check.interval.ms`,
  ],
  [["broker"], double, "log.cleaner.io.max.bytes.per.second log.cleaner.io.buffer.load.factor"],
  [["broker"], boolean, "log.preallocate remote.log.storage.system.enable"],
  [["broker"], protocol, "security.inter.broker.protocol"],
  [["broker", "topic"], oneOf(...CODECS, "producer", "uncompressed"), "compression.type"],
  [["topic"], int(0n), "index.interval.bytes"],
  [["topic"], int(4n), "segment.index.bytes"],
  [["topic"], long(0n), "file.delete.delay.ms segment.jitter.ms"],
  [["topic"], boolean, "preallocate remote.storage.enable"],
  [["producer"], oneOf(...CODECS, "none"), "compression.type"],
  [["producer"], long(5000n), "metadata.max.idle.ms"],
  [CLIENTS, int(1n), "metrics.num.samples"],
  [CLIENTS, long(), "connections.max.idle.ms"],
  [CLIENTS, long(0n), "metrics.sample.window.ms"],
  [CLIENTS, protocol, "security.protocol"],
];

const RULES = new Map(
  TABLE.flatMap(([owners, rule, names]) =>
    names
      .split(/\s+/)
      .flatMap((name) => owners.map((owner) => [`${owner} ${name}`, rule] as const)),
  ),
);

/** Returns what Kafka expects instead of this value, or null unless Kafka is sure to reject it. */
export function expectedInstead(
  setting: string,
  value: string,
  owner: SettingOwner,
): string | null {
  return RULES.get(`${owner} ${setting}`)?.(value) ?? null;
}
