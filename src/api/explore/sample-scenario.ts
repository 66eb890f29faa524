/** Builds the scenarios of a variant's sample: one partition with the user's settings, and generated clients. */

import type { Send } from "../../analysis/shrink/case.ts";
import { brokersAround, ownReplicasOf } from "../../explore/partition/broker-names.ts";
import type { Question } from "../../explore/partition/question.ts";
import { timeoutsOf } from "../../explore/sample/timeouts.ts";
import { retargetFault } from "../../scenario/cluster/mode.ts";
import { resolveScenario, type Scenario } from "../../scenario/scenario.ts";
import type { Dice } from "../../scenario/situations/schedule.ts";
import { formatDuration, MILLISECOND, type Micros } from "../../sim/index.ts";
import type { FaultFields } from "../fast-check/fault-fields.ts";

/** Records that are sent at once, and so share a batch whatever `linger.ms` is. */
type Burst = readonly [at: Micros, records: number];

export interface SamplePlan {
  /** They use ZooKeeper's terms and the topic `orders`, as all generated faults do. */
  readonly faults: readonly FaultFields[];
  readonly load: Micros;
  /** What the first producer sends in addition to its usual records. */
  readonly bursts: readonly Burst[];
  /** For each of these times, a further producer writes at the start and then. */
  readonly latecomers?: readonly Micros[];
}

/** With `timeouts: fast`, each producer writes about this often. */
const WRITE_INTERVAL: Micros = 400 * MILLISECOND;
/** The writes of a longer load are further apart. */
const MAX_WRITES = 50;
/** A leader takes one request of a producer at a time, so a follower is at most one batch behind it. */
const BATCH_SIZE = 500_000;
const BURST_SIZES: readonly number[] = [1, 1, 2, 3, 6];

/** The plan's `b1`, `b2` and so on become `replicas`. The quorum has one server, to save time. */
export function sampleScenario(
  subject: Question,
  plan: SamplePlan,
  dice: Dice,
  replicas: readonly number[] = ownReplicasOf(subject),
): Scenario {
  const { scenario, topic, producerSettings: config, claim } = subject;
  const { kafka, timeouts, scaleTcp, scaleReconnects, cluster } = scenario;
  const { isKRaft } = claim;
  const faults = isKRaft ? plan.faults.map(retargetFault) : plan.faults;
  const fields = {
    name: "counterexample",
    description: "A trial from the sample of trial explore.",
    kafka,
    timeouts,
    scaleTcp,
    scaleReconnects,
    duration: formatDuration(plan.load),
    cluster: {
      ...(isKRaft ? { controllers: 1 } : { zookeeper: 1 }),
      ...brokersAround(subject, replicas, 0),
      config: cluster.config,
      zookeeperConfig: cluster.zookeeperConfig,
    },
    topics: [{ name: topic.name, replicas: [replicas], config: topic.config }],
    // The records of one producer are the same on every leader, so only two make logs differ.
    producers: [
      {
        sends: sendsOf(subject, plan, BURST_SIZES, dice),
        config: { "batch.size": BATCH_SIZE, ...config },
      },
      { sends: sendsOf(subject, { ...plan, bursts: [[0, 1]] }, [1], dice), config },
      ...(plan.latecomers ?? []).map((at) => ({
        sends: [sendAt(0, topic.name), sendAt(at, topic.name)],
        config,
      })),
    ],
    consumers: [{}],
    faults: faults.map((fault) => withNames(fault, topic.name, replicas)),
  };
  // This drops the fields that the user's scenario lacks.
  const value = JSON.parse(JSON.stringify(fields));
  return resolveScenario({ file: "sample", value, lineOf: () => null }, "1").scenario;
}

/** All records have one key, so that any reordering shows. */
function sendAt(at: Micros, topic: string): Send {
  return { at: formatDuration(at), to: `${topic}-0`, key: "k0" };
}

function sendsOf(
  { scenario, topic, producerSettings }: Question,
  { load, bursts }: SamplePlan,
  sizes: readonly number[],
  dice: Dice,
): Send[] {
  const { scale } = timeoutsOf(scenario, producerSettings);
  const intervalMs = Math.max(scale * WRITE_INTERVAL, load / MAX_WRITES) / MILLISECOND;
  const pause = (): Micros => dice.between(intervalMs / 4, 1.75 * intervalMs) * MILLISECOND;
  const all = [...bursts];
  for (let at = pause(); at < load; at += pause()) all.push([at, dice.pick(sizes)]);
  return all
    .sort(([a], [b]) => a - b)
    .flatMap(([at, records]) => Array<Send>(records).fill(sendAt(at, topic.name)));
}

function withNames(fault: unknown, topic: string, replicas: readonly number[]): unknown {
  const text = JSON.stringify(fault).replaceAll(
    /\bb(\d)\b/g,
    (_, number) => `b${replicas[number - 1] ?? number}`,
  );
  return JSON.parse(text.replaceAll("orders", topic));
}
