/**
 * Adds the clients for `streams:` (s1, s2, ...). They form one group, and each has a transactional
 * id.
 */

import { every } from "../../cluster/convergence.ts";
import { onProcessEnd } from "../../cluster/process-ends.ts";
import type { ConsumerConfig, ProducerConfig } from "../../model/clients/config.ts";
import { APPLICATION, changelogOf } from "../../scenario/clients/streams.ts";
import { FOR_CONSUMERS, FOR_PRODUCERS } from "../../scenario/clients/streams-settings.ts";
import { clientDefaults } from "../../scenario/cluster/kafka-release.ts";
import { streamNames } from "../../scenario/facts.ts";
import { MILLISECOND, parseDuration, SECOND, type SimNode, type World } from "../../sim/index.ts";
import {
  type BusyMembers,
  COMMIT_INTERVAL,
  STREAMS_PRODUCER,
  type StreamOptions,
  streamWorkload,
} from "../../workloads/streams/application.ts";
import { ResultSends } from "../../workloads/streams/at-least-once.ts";
import { OpenRound } from "../../workloads/streams/in-transactions.ts";
import { existingReads } from "../reader-starts.ts";
import type { Members } from "../settle/group-liveness.ts";
import type { TransferParts } from "./transfers.ts";

export interface StreamParts extends Omit<TransferParts, "control"> {
  /** Controls the members, which keep running until the cluster has converged. */
  readonly members: Members;
  readonly readers: StreamOptions["readers"];
}

/** Ranges of logical process ids for members and for their non-transactional sends. */
const FIRST_PROCESS = 700_000;
const PROCESSES_PER_CLIENT = 1_000;
const FIRST_SEND = 40_000_000;
const SENDS_PER_CLIENT = 1_000_000;

export function addStreams(parts: StreamParts): readonly SimNode[] {
  const { cluster, scenario, recorder } = parts;
  const { streams } = scenario;
  if (streams === undefined) return [];
  const exactlyOnce = streams.config["processing.guarantee"] === "exactly_once_v2";
  return streamNames(scenario).map((name, i) => {
    const firstProcess = FIRST_PROCESS + i * PROCESSES_PER_CLIENT;
    const firstSend = FIRST_SEND + i * SENDS_PER_CLIENT;
    const processes = { first: firstProcess, count: PROCESSES_PER_CLIENT };
    const reader = { group: APPLICATION, reads: [streams.from] };
    const member = exactlyOnce
      ? { ...reader, readCommitted: true as const, pollsInTransactions: true as const }
      : reader;
    recorder.clients.push({ name, ...processes, ...member });
    if (!exactlyOnce) recorder.clients.push({ name, first: firstSend, count: SENDS_PER_CLIENT });
    const round = new OpenRound(recorder, firstProcess + PROCESSES_PER_CLIENT - 1);
    const sends = new ResultSends(recorder);
    parts.members.retrying.add(sends);
    const options = {
      ...optionsOf(parts, exactlyOnce),
      name,
      firstProcess,
      firstSend,
      round,
      sends,
    };
    const factory = streamWorkload({ ...options, exactlyOnce, counter: { next: 0 } });
    const node = cluster.world.addNode({ name, group: "client", factory });
    onProcessEnd(cluster.world, node, (at) => {
      round.end("info", at, "CLIENT_CRASHED");
      sends.abandon(at);
    });
    return node;
  });
}

type Common = Omit<
  StreamOptions,
  "name" | "firstProcess" | "firstSend" | "round" | "sends" | "exactlyOnce" | "counter"
>;

function optionsOf(parts: StreamParts, exactlyOnce: boolean): Common {
  const { cluster, scenario, replaced, recorder, members, load } = parts;
  const streams = scenario.streams as NonNullable<typeof scenario.streams>;
  const { from, window, grace, config } = streams;
  const { consumer, producer } = clientDefaults(scenario, exactlyOnce);
  const millis = (duration: string) => (parseDuration(duration) as number) / MILLISECOND;
  const interval = config["commit.interval.ms"];
  const batchSize = config["producer.batch.size"];
  return {
    group: APPLICATION,
    from,
    startOffset: existingReads(parts)?.startOffset,
    to: {
      name: streams.to,
      partitions: load.find(({ name }) => name === streams.to)?.partitions ?? 1,
    },
    count:
      window === undefined
        ? null
        : { changelog: changelogOf(scenario) ?? "", size: millis(window), grace: millis(grace) },
    commitInterval:
      interval === undefined
        ? (COMMIT_INTERVAL[config["processing.guarantee"]] as number)
        : interval * MILLISECOND,
    consumer: {
      ...consumer,
      ...settingsAmong(FOR_CONSUMERS, config),
      "group.protocol": streams.protocol ?? "classic",
    } as Partial<ConsumerConfig>,
    producer: {
      ...producer,
      ...STREAMS_PRODUCER,
      ...settingsAmong(FOR_PRODUCERS, config),
      ...(batchSize === undefined ? {} : { "batch.size": batchSize }),
    } as Partial<ProducerConfig>,
    addresses: cluster.addresses,
    replaced,
    recorder,
    control: members,
    busy: members.busy,
    readers: parts.readers,
  };
}

/** Picks the given keys from the scenario's configuration. */
function settingsAmong(keys: readonly string[], config: object): object {
  const set = Object.entries(config).filter(([key, value]) => {
    return keys.includes(key) && value !== undefined;
  });
  return Object.fromEntries(set);
}

/** How long members get to finish their remaining work. */
const PATIENCE = 60 * SECOND;

/** Waits for stream applications to finish, so that the final reads do not see partial results. */
export function finishStreams(world: World, busy: BusyMembers, isStopped: () => boolean): void {
  const done = () => isStopped() || busy.size === 0;
  if (!done()) world.runUntilCondition(every(20, done), world.now + PATIENCE);
}
