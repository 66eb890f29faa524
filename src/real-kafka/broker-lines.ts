/** Parses the log lines of Kafka 3.9 to 4.4 brokers. */
import type { LogStartMoved } from "../model/kafka/observations.ts";

/** A broker's view of a partition when it takes or keeps a role. */
export interface Role {
  readonly topic: string;
  readonly partition: number;
  /** Empty for a follower. */
  readonly topicId: string;
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly isr: readonly number[];
  readonly highWatermark: number;
}

export type BrokerLine =
  | ({ readonly kind: "leads" | "leads on" | "follows" } & Role)
  /** `log` is a partition name such as `orders-0`. */
  | { readonly kind: "cuts" | "cleaned"; readonly log: string }
  | { readonly kind: "rolls" | "commits"; readonly log: string; readonly offset: number }
  | {
      readonly kind: "starts at";
      readonly log: string;
      readonly offset: number;
      readonly reason: LogStartMoved["reason"];
    }
  | { readonly kind: "elected"; readonly controllerEpoch: number }
  | { readonly kind: "resigned" };

/** The loggers that write these lines. Most of them moved from Scala to Java in 4.1. */
export const BROKER_LOGGERS = [
  "state.change.logger",
  "kafka.controller.KafkaController",
  ...["UnifiedLog", "LocalLog", "LogManager", "LogCleaner", "LogCleaner$CleanerThread"].flatMap(
    (name) => [`kafka.log.${name}`, `org.apache.kafka.storage.internals.log.${name}`],
  ),
];

/** A leader logs its high watermark here, at DEBUG level. */
export const PARTITION_LOGGER = "kafka.cluster.Partition";

const COMMITS = /\[Partition (\S+) broker=\d+\] High watermark updated from .* to \(offset=(\d+)/;
const ROLES = [
  ["leads", /\bLeader (\S+)-(\d+) with topic id \S+ starts at leader epoch (\d+)/],
  [
    "leads on",
    /become-leader state change for (\S+)-(\d+) .* already the leader with leader epoch (\d+)/,
  ],
  ["follows", /\bFollower (\S+)-(\d+) starts at leader epoch (\d+)/],
] as const;
const CHANGES = [
  ["cuts", /Log partition=(\S+),.* Truncating to offset/],
  ["cleaned", /Log cleaner thread \d+ cleaned log (\S+)/],
] as const;
const ROLLED = /Log partition=(\S+),.* Rolled new log segment at offset (\d+)/;
const START_MOVED = /Log partition=(\S+),.* Incremented log start offset to (\d+) due to (\w+)/;
const LOADED = /Completed load of Log\(dir=\S*\/(\S+),.* logStartOffset=(\d+)/;
const ELECTED = /successfully elected as the controller\. Epoch incremented to (\d+)/;
const RESIGNED = /\[Controller id=\d+\] Resigned/;

/** Returns null for a line that the checks do not need. */
export function readBrokerLine(line: string): BrokerLine | null {
  if (line.startsWith("DEBUG ")) {
    const [, log, offset] = COMMITS.exec(line) ?? [];
    return log === undefined ? null : { kind: "commits", log, offset: Number(offset) };
  }
  for (const [kind, pattern] of ROLES) {
    const match = pattern.exec(line);
    if (match !== null) return { kind, ...roleOf(line, match) };
  }
  for (const [kind, pattern] of CHANGES) {
    const log = pattern.exec(line)?.[1];
    if (log !== undefined) return { kind, log };
  }
  const [, log, offset, cause] = START_MOVED.exec(line) ?? LOADED.exec(line) ?? [];
  if (log !== undefined) {
    const reason = cause === "leader" ? cause : cause === "client" ? "deleteRecords" : "retention";
    return { kind: "starts at", log, offset: Number(offset), reason };
  }
  const [, rolled, base] = ROLLED.exec(line) ?? [];
  if (rolled !== undefined) return { kind: "rolls", log: rolled, offset: Number(base) };
  const epoch = ELECTED.exec(line)?.[1];
  if (epoch !== undefined) return { kind: "elected", controllerEpoch: Number(epoch) };
  return RESIGNED.test(line) ? { kind: "resigned" } : null;
}

function roleOf(line: string, [, topic = "", partition, leaderEpoch]: RegExpExecArray): Role {
  const number = (pattern: RegExp) => Number(pattern.exec(line)?.[1] ?? -1);
  const isr = /ISR \[([\d, ]*)\]/.exec(line)?.[1] ?? "";
  return {
    topic,
    partition: Number(partition),
    topicId: /topic id \S*?([\w-]{22})/.exec(line)?.[1] ?? "",
    leader: number(/Current leader is (-?\d+)/),
    leaderEpoch: Number(leaderEpoch),
    partitionEpoch: number(/partition(?: epoch |Epoch=)(\d+)/),
    isr: isr.split(",").filter(Boolean).map(Number),
    highWatermark: Math.max(0, number(/high watermark (\d+)/)),
  };
}
