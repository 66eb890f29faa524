/** Finds the settings under which a wait for convergence proves nothing about Kafka. */

import type { Finding } from "../../checks/finding.ts";
import {
  CONSUMER_DEFAULTS,
  PRODUCER_DEFAULTS,
  type ProducerConfig,
} from "../../model/clients/config.ts";
import type { BrokerConfig } from "../../model/kafka/config.ts";
import { metadataFetchWaitMs } from "../../model/kafka/quorum/fetch-wait.ts";
import { OFFSETS_TOPIC } from "../../model/protocol/internal-topics.ts";
import { groupOf, isMembership } from "../../observe/state/group-records.ts";
import { BATCH_OVERHEAD } from "../../protocol/records.ts";
import { TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import { brokerConfigs } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { MILLISECOND, type Micros, parseDuration, type World } from "../../sim/index.ts";

type Clients = readonly { readonly config: { readonly [key: string]: unknown } }[];

/** Describes a setting that prevents what the trial has waited for, or returns null. */
export type BlockingSetting = (stall: Finding) => string | null;

export function watchBlockingSettings(scenario: Scenario, world: World): BlockingSetting {
  const key = "offsets.topic.segment.bytes";
  const limit = Number(scenario.cluster.config[key] ?? Infinity);
  /** The groups whose metadata was rejected because it does not fit into a segment. */
  const oversized = new Set<string>();
  world.observers.onStep("BatchRejected", ({ topic, batch }) => {
    if (topic !== OFFSETS_TOPIC || batch.sizeInBytes <= limit) return;
    for (const record of batch.records) {
      if (record.key !== null && isMembership(record)) oversized.add(groupOf(record.key));
    }
  });
  return (stall) =>
    stall.group !== undefined && oversized.has(stall.group)
      ? `${key}=${limit} is too small for the group's metadata`
      : blockingTimer(scenario, stall);
}

function blockingTimer(scenario: Scenario, { detail, group, topic }: Finding): string | null {
  const { producers, consumers, converge } = scenario;
  const ofClients =
    detail === "sends"
      ? (longLinger(producers, converge) ?? instantTimeout(producers))
      : instantTimeout(
          consumers.filter((consumer) => group !== undefined && consumer.group === group),
        );
  const ofGroup = detail === "unassigned" ? slowRefresh(scenario, group, topic) : null;
  return ofClients ?? ofGroup ?? expiringSessions(scenario)[0] ?? null;
}

/** A classic group notices a topic's new partitions only when a member refreshes its metadata. */
function slowRefresh(scenario: Scenario, group?: string, topic?: string): string | null {
  const { admin, consumers, timeouts, converge } = scenario;
  if (!admin.some((action) => "add-partitions" in action && action["add-partitions"] === topic))
    return null;
  const key = "metadata.max.age.ms";
  const ages = consumers
    .filter((consumer) => consumer.group === group)
    .map(({ config }) => ({ ...CONSUMER_DEFAULTS, ...TIMEOUTS[timeouts].consumer, ...config }))
    .filter((config) => config["group.protocol"] !== "consumer")
    .map((config) => Number(config[key]));
  const age = Math.max(...ages);
  if (age * MILLISECOND < (parseDuration(converge) as Micros)) return null;
  return `${key}=${age} hides new partitions for longer than the trial waits`;
}

function longLinger(producers: Clients, converge: string): string | null {
  const linger = Math.max(...producers.map(({ config }) => Number(config["linger.ms"] ?? 0)));
  if (linger * MILLISECOND < (parseDuration(converge) as Micros)) return null;
  return `linger.ms=${linger} holds a batch for longer than the trial waits`;
}

function instantTimeout(clients: Clients): string | null {
  if (!clients.some(({ config }) => config["request.timeout.ms"] === 0)) return null;
  return "request.timeout.ms=0 ends each request before its response can arrive";
}

/** Describes the waits that outlast a KRaft broker's session. A heartbeat's response waits for pending writes. */
export function expiringSessions(scenario: Scenario): string[] {
  const waits = ["broker.heartbeat.interval.ms", "controller.quorum.append.linger.ms"] as const;
  const timeout = "broker.session.timeout.ms";
  if (scenario.cluster.controllers === undefined) return [];
  return brokerConfigs(scenario).flatMap((config) =>
    waits
      .filter((key) => config[key] >= config[timeout])
      .map(
        (key) =>
          `${key}=${config[key]} is not below ${timeout}=${config[timeout]}, so healthy brokers can be fenced`,
      ),
  );
}

/** Describes a request timeout that ends each fetch of an idle KRaft quorum before its response. */
export function expiringFetches(scenario: Scenario): string | null {
  const timeout = "controller.quorum.request.timeout.ms";
  if (scenario.cluster.controllers === undefined) return null;
  const config = brokerConfigs(scenario).find((own) => metadataFetchWaitMs(own) >= own[timeout]);
  if (config === undefined) return null;
  return `${timeout}=${config[timeout]} is not above the ${metadataFetchWaitMs(config)}ms for which an idle leader holds a fetch of metadata, so such fetches expire`;
}

/**
 * What a commit fails with if it is not replicated in time. The first ends the others in flight with the
 * last.
 */
const COMMIT_TIMEOUTS = ["COORDINATOR_NOT_AVAILABLE", "REQUEST_TIMED_OUT", "NETWORK_EXCEPTION"];

/** Describes the settings under which a follower's fetch can be held for as long as a commit waits for it. */
export function expiringCommits(scenario: Scenario, error: string): string | null {
  const timeout = "offsets.commit.timeout.ms";
  const config = holdingFetches(scenario).find((own) => own[FETCH_WAIT] >= own[timeout]);
  if (config === undefined || !COMMIT_TIMEOUTS.includes(error)) return null;
  return `${formatHeldFetch(config)}, and ${timeout}=${config[timeout]} ends the commit first`;
}

/**
 * Describes the settings under which a producer uses up its retries while the coordinator completes its
 * previous transaction. With transaction version 2, that wait counts against the retries of a batch [TV2-21].
 */
export function exhaustedRetries(scenario: Scenario, error: string): string | null {
  const producer = transferConfig(scenario);
  const retrying = producer.retries * producer["retry.backoff.ms"];
  const config = holdingFetches(scenario).find((own) => own[FETCH_WAIT] > retrying);
  if (config === undefined || error !== "CONCURRENT_TRANSACTIONS") return null;
  return `${formatHeldFetch(config)}, and retries=${producer.retries} ends a send before the previous transaction is complete`;
}

/** Describes the settings under which the write for `InitProducerId` outlasts the producer's wait. */
export function expiringInitializations(scenario: Scenario): string | null {
  const key = "max.block.ms";
  const limit = transferConfig(scenario)[key];
  const config = holdingFetches(scenario).find((own) => own[FETCH_WAIT] >= limit);
  if (config === undefined) return null;
  return `${formatHeldFetch(config)}, and ${key}=${limit} ends initTransactions first`;
}

function transferConfig({ timeouts, transfers }: Scenario): ProducerConfig {
  return {
    ...PRODUCER_DEFAULTS,
    ...TIMEOUTS[timeouts].producer,
    ...transfers?.config,
  } as ProducerConfig;
}

const FETCH_BYTES = "replica.fetch.min.bytes";
const FETCH_WAIT = "replica.fetch.wait.max.ms";

/** The settings of the brokers whose fetches may be held although the leader has a new batch. */
function holdingFetches(scenario: Scenario): BrokerConfig[] {
  return brokerConfigs(scenario).filter((config) => config[FETCH_BYTES] > BATCH_OVERHEAD);
}

function formatHeldFetch(config: BrokerConfig): string {
  return `a follower's fetch waits for ${FETCH_BYTES}=${config[FETCH_BYTES]} or ${FETCH_WAIT}=${config[FETCH_WAIT]}`;
}
