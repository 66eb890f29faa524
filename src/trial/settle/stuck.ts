/** What the waits at the end of a trial have in common: their bounds, and why a client may stay stuck. */
import type { Outside } from "../../checks/waivers/waivers.ts";
import type { KafkaClientError, TopicPartition } from "../../model/clients/api.ts";
import { PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import { FatalClientError } from "../../model/clients/errors.ts";
import { TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import { clusterFacts } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import {
  formatDuration,
  MILLISECOND,
  type Micros,
  parseDuration,
  SECOND,
} from "../../sim/index.ts";
import type { StuckClient } from "../outcome/outcome.ts";

/** A client that had not recovered when its wait ended. */
export interface Unrecovered extends Omit<StuckClient, "partition" | "unread"> {
  readonly place: TopicPartition;
  /** Where a reader stopped. */
  readonly offset?: number;
  /** True if `longestWait` ended its wait before its own timeouts had passed. */
  readonly isCutShort?: boolean;
  /** The transactions that were open when a reader's wait ended. The recovery probe may end them. */
  readonly transactions?: readonly BlockingTransaction[];
}

/** The first record of an open transaction, and the waiver for a client that waits for it. */
export interface BlockingTransaction extends TopicPartition {
  readonly offset: number;
  readonly waiver: Outside | null;
}

/** Why a client is stuck. */
export type Why = Pick<StuckClient, "reason" | "obstacle" | "waiver">;

export const CLUSTER_DOWN = {
  obstacle: "cluster-down",
  reason: "the cluster did not recover",
} as const satisfies Why;

export const NO_PARTITION = {
  obstacle: "no-partition",
  reason: "the partition does not exist",
} as const satisfies Why;

export function waivedBy({ waiver, reason }: Outside): Why {
  return { waiver, reason };
}

/** The errors that a setting causes, each with a sentence that names it. */
export const CAUSED_BY_SETTINGS: { readonly [error: string]: string } = {
  NO_OFFSET_FOR_PARTITION: "there is no position, and auto.offset.reset=none",
  OFFSET_OUT_OF_RANGE: "the position is not in the log, and auto.offset.reset=none",
  LOG_TRUNCATION: "the log was truncated below the position, and auto.offset.reset=none",
  RECORD_TOO_LARGE: "the records exceed max.request.size",
  BUFFER_TOO_SMALL: "batch.size exceeds buffer.memory",
  MESSAGE_TOO_LARGE: "the records exceed max.message.bytes",
  RECORD_LIST_TOO_LARGE: "the batches exceed segment.bytes",
  INVALID_TIMESTAMP: "the records' timestamps are outside the topic's limits",
  INCONSISTENT_GROUP_PROTOCOL: "the members have no partition.assignment.strategy in common",
  GROUP_MAX_SIZE_REACHED: "the group has reached group.max.size or group.consumer.max.size",
  UNRELEASED_INSTANCE_ID: "another member has the same group.instance.id",
  GROUP_ID_NOT_FOUND:
    "it is not a consumer group and was not converted to one (see group.consumer.migration.policy)",
};

/** The errors that Kafka documents as not retriable, and that a client keeps getting. */
const PERMANENT: { readonly [error: string]: string } = {
  ...CAUSED_BY_SETTINGS,
  INVALID_RECORD: "the leader rejects the records as invalid",
  INVALID_COMMIT_OFFSET_SIZE: "its commits are too large for the offsets topic",
  FENCED_INSTANCE_ID: "another member has its group.instance.id",
};

/** Says why no retry can get past an error. Returns null if one might. */
export function whyPermanent(error: Pick<KafkaClientError, "code"> | null): string | null {
  const fatal = error instanceof FatalClientError ? "its library reported a fatal error" : null;
  return PERMANENT[error?.code ?? ""] ?? fatal;
}

/** Names the setting under which no coordinator ever serves a workload, or returns null. */
export function whyUnserved(scenario: Scenario, workload: "transfers" | "streams"): string | null {
  if (scenario[workload] === undefined) return null;
  const { unserved = [], groupLimit = null } = clusterFacts(scenario);
  const own = unserved.find((one) => one.workload === workload)?.because;
  return own ?? (workload === "streams" ? groupLimit : null);
}

/** Timeouts can be endless. A client is awaited for this long at most, unless `converge` is longer. */
const LONGEST_WAIT = 600 * SECOND;

export function longestWait({ converge }: Scenario): Micros {
  return Math.max(LONGEST_WAIT, parseDuration(converge) as Micros);
}

/** Only such a value lengthens a wait that has reached `longestWait`. */
export function convergeAboveLongestWait(scenario: Scenario): string {
  return `a converge above ${formatDuration(longestWait(scenario))}`;
}

/** The time for one send to fail in the slowest way, and for a second attempt. */
export function producerPatience(scenario: Scenario, own: object): Micros {
  const config = { ...PRODUCER_DEFAULTS, ...TIMEOUTS[scenario.timeouts].producer, ...own };
  const attempt = (config["max.block.ms"] + config["delivery.timeout.ms"]) * MILLISECOND;
  const connecting = config["socket.connection.setup.timeout.max.ms"] * MILLISECOND;
  return Math.min(2 * attempt + connecting, longestWait(scenario));
}
