/** Turns steps into the scenario of an ordinary trial, and states into pictures like that trial's. */

import { isInternal } from "../../model/protocol/internal-topics.ts";
import type { TimeoutName } from "../../scenario/cluster/timeouts.ts";
import { type ResolvedScenario, resolveScenario } from "../../scenario/scenario.ts";
import {
  brokersOfSteps,
  formatStep,
  STEP_PRODUCERS,
  type Step,
} from "../../scenario/steps/steps.ts";
import { nameOfRecord, type Picture, type ReplicaPicture } from "../../trial/steps/pictures.ts";
import type { State } from "../engine/search.ts";
import { brokersAround } from "./broker-names.ts";
import type { Question } from "./question.ts";
import { isRunning } from "./rules/replica.ts";
import type { SmallPartition } from "./small-partition.ts";

type Settings = { readonly [key: string]: unknown };

/** The settings of a trial, where they are not the user's. */
export interface OtherSettings {
  readonly timeouts?: TimeoutName;
  readonly broker: Settings;
  readonly zookeeper: Settings;
  readonly topic: Settings;
  readonly producer: Settings;
}

interface StepOptions {
  /** The IDs that the steps have for the replicas. The default is those of the search. */
  readonly replicas?: readonly number[];
  readonly stepCheck?: string | undefined;
  readonly stepStates?: readonly string[] | undefined;
}

/** The user's settings, on a cluster that has the question's partition and a broker that no step touches. */
export function stepScenario(
  question: Question,
  steps: readonly Step[],
  other?: OtherSettings,
  { replicas = question.claim.replicas, ...checks }: StepOptions = {},
): ResolvedScenario {
  const { scenario, topic, producerSettings, claim } = question;
  const { kafka, timeouts, scaleTcp, scaleReconnects, cluster } = scenario;
  // Clients cannot write to an internal topic, so an ordinary one stands for it.
  const name = isInternal(topic.name) ? topic.name.replace(/^_+/, "") : topic.name;
  const value = {
    name: "counterexample",
    description: "The steps that trial explore has found.",
    kafka,
    timeouts: other?.timeouts ?? timeouts,
    scaleTcp,
    scaleReconnects,
    duration: "1s",
    cluster: {
      ...(claim.isKRaft ? { controllers: 1 } : { zookeeper: 1 }),
      ...brokersAround(question, brokersOfSteps(replicas, steps.map(formatStep)), 1),
      config: other?.broker ?? cluster.config,
      features: cluster.features,
      zookeeperConfig: other?.zookeeper ?? cluster.zookeeperConfig,
    },
    topics: [{ name, replicas: [replicas], config: other?.topic ?? topic.config }],
    producers: [
      { count: STEP_PRODUCERS.length, sends: [], config: other?.producer ?? producerSettings },
    ],
    steps: steps.map(formatStep),
    ...checks,
  };
  // This drops the fields that the user's scenario lacks.
  const file = {
    file: "counterexample",
    value: JSON.parse(JSON.stringify(value)),
    lineOf: () => null,
  };
  return resolveScenario(file, "1");
}

/** The small partition's state, in the form in which `watchSteps` reports the full model's. */
export function pictureOf({ parts }: SmallPartition, state: State): Picture {
  const { leader, leaderEpoch, isr } = parts.controllerIn(state);
  const replicas = parts.brokersIn(state).map((id): ReplicaPicture => {
    const replica = parts.replicaIn(state, id);
    const { leadership, highWatermark, entries } = replica;
    return {
      broker: id,
      isUp: isRunning(replica),
      leadership: leadership && { leaderEpoch: replica.leaderEpoch, isr: leadership.isr },
      highWatermark,
      log: entries.map(({ batch }) => nameOfRecord(batch.record)),
    };
  });
  return { leader, leaderEpoch, isr, replicas };
}
