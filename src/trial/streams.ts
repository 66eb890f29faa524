/**
 * The clients of `streams:`, s1, s2 and so on: members of one group, each with its own
 * transactional id.
 */

import { every } from "../cluster/convergence.ts";
import { onProcessEnd } from "../cluster/process-ends.ts";
import type { ConsumerConfig, ProducerConfig } from "../model/clients/config.ts";
import { streamNames } from "../scenario/facts.ts";
import { clientDefaults } from "../scenario/kafka-release.ts";
import { APPLICATION, changelogOf } from "../scenario/streams.ts";
import { FOR_CONSUMERS, FOR_PRODUCERS } from "../scenario/streams-settings.ts";
import { MILLISECOND, parseDuration, SECOND, type SimNode, type World } from "../sim/index.ts";
import { OpenSends } from "../workloads/produce.ts";
import {
  type BusyMembers,
  COMMIT_INTERVAL,
  STREAMS_PRODUCER,
  type StreamOptions,
  streamWorkload,
} from "../workloads/streams/application.ts";
import { OpenRound } from "../workloads/streams/in-transactions.ts";
import type { Members } from "./group-liveness.ts";
import type { TransferParts } from "./transfers.ts";

export interface StreamParts extends Omit<TransferParts, "control"> {
  /** Work on until the cluster has converged. */
  readonly members: Members;
}

/** Logical processes of members, above those of transfers; and of sends without a transaction. */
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
    const member = exactlyOnce ? { ...reader, readCommitted: true as const } : reader;
    recorder.clients.push({ name, ...processes, ...member });
    if (!exactlyOnce) recorder.clients.push({ name, first: firstSend, count: SENDS_PER_CLIENT });
    const round = new OpenRound(recorder);
    const sends = new OpenSends(recorder);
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
    consumer: { ...consumer, ...settingsAmong(FOR_CONSUMERS, config) } as Partial<ConsumerConfig>,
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
  };
}

/** Those that the scenario sets. */
function settingsAmong(keys: readonly string[], config: object): object {
  const set = Object.entries(config).filter(([key, value]) => {
    return keys.includes(key) && value !== undefined;
  });
  return Object.fromEntries(set);
}

/** For members to do what is left, as far as the cluster lets them. */
const PATIENCE = 60 * SECOND;

/** Before everything is read: results that are on their way would be half there. */
export function finishStreams(world: World, busy: BusyMembers, isStopped: () => boolean): void {
  const done = () => isStopped() || busy.size === 0;
  if (!done()) world.runUntilCondition(every(20, done), world.now + PATIENCE);
}
