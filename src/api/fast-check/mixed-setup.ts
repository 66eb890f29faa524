/** Chooses how one run of a mixed search attacks its cluster, and the settings that go with that. */

import type { LayerName } from "../../faults/dense-layers.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { coordinatorsOf } from "../../scenario/random/dense.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Dice } from "../../scenario/situations/schedule.ts";
import { shapeOf } from "../../scenario/situations/shape.ts";
import { type SurvivableLoss, survivableLosses } from "./survivable-losses.ts";

/** Dense faults on a layer, or a series of races and related faults. */
export type Style = LayerName | "races";

export interface MixedSetup {
  readonly style: Style;
  readonly losses: ReadonlySet<SurvivableLoss>;
  readonly isKRaft: boolean;
  /** The number of ZooKeeper servers or controllers. */
  readonly servers: number;
  readonly brokers: readonly string[];
  readonly directories: readonly string[];
}

/** Returns null for a run with an ordinary plan of related faults, which may outlast a client's timeout. */
export function drawStyle(scenario: Scenario, dice: Dice): Style | null {
  if (scenario.cluster.brokers === 0) return "quorum";
  const weights: readonly (readonly [Style | null, number])[] = [
    ["races", 6],
    ["quorum", 3],
    ["partition", 2],
    ["coordinators", coordinatorsOf(scenario).length > 0 ? 4 : 0],
    [null, 1],
  ];
  return dice.pick(weights.flatMap(([style, weight]) => Array<Style | null>(weight).fill(style)));
}

/** The swarm's settings for storage. None of them weakens a guarantee. */
export function drawStorageSettings(style: Style, dice: Dice): [name: string, value: unknown][] {
  const everyRecord = { "log.flush.interval.messages": 1 };
  const flushes = [{}, {}, { "log.flush.interval.messages": 5 }, { "log.flush.interval.ms": 300 }];
  return Object.entries({
    // Only dense faults cut the power of several brokers.
    ...(style !== "races" && dice.pick([true, false]) ? everyRecord : dice.pick(flushes)),
    ...dice.pick([{}, {}, { "log.dirs": "data1,data2" }]),
    ...dice.pick([{}, { "replica.high.watermark.checkpoint.interval.ms": 200 }]),
  });
}

/**
 * A leader takes one request of a producer at a time, so a follower in the ISR is at most one batch behind.
 * A variant may treat a follower differently if it is far behind, so some runs get batches of 120 records.
 */
export function drawLargeBatches(
  { topics }: Scenario,
  dice: Dice,
): { rates: number[]; producers: number[]; thresholds: [name: string, value: unknown][] } | null {
  if (dice.pick([true, false])) return null;
  const rate = 120 * (topics[0]?.partitions ?? 1);
  return {
    rates: [rate],
    producers: [2],
    thresholds: [
      ["linger.ms", 1_000],
      ["batch.size", 100_000],
    ],
  };
}

/** `scenario` has the run's settings, and the user's own actions and faults. */
export function mixedSetupOf(style: Style, scenario: Scenario, hasOwnFaults: boolean): MixedSetup {
  const { isKRaft, servers, brokerIds, config } = shapeOf(scenario, false);
  const needsQuiet = (loss: SurvivableLoss): boolean => loss === "alone" || loss === "eligible";
  const losses = [...survivableLosses(scenario)].filter(
    (loss) => !hasOwnFaults || !needsQuiet(loss),
  );
  return {
    style,
    losses: new Set(losses),
    isKRaft,
    servers,
    brokers: brokerIds.map(brokerName),
    directories: String(config["log.dirs"]).split(","),
  };
}
