/** Generates the plans of `faultPlans({ dense })`, and what a trial needs besides for such a plan. */
import { denseFaults, whyTooLong } from "../../faults/dense.ts";
import { type Layer, type LayerName, messageTypesOf } from "../../faults/dense-layers.ts";
import type { FaultKind } from "../../faults/plan.ts";
import { toWritten } from "../../faults/written.ts";
import {
  denseRates,
  drawEnsembleWrites,
  drawLayer,
  drawThresholds,
  layerOf,
  settingChanges,
} from "../../scenario/random/dense.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Dice } from "../../scenario/situations/schedule.ts";
import { MILLISECOND, type Micros, RandomStream, SECOND } from "../../sim/index.ts";
import type { FaultFields } from "./fault-fields.ts";
import { withOrigin } from "./origins.ts";
import type { DenseSetup, Pace } from "./pace.ts";
import { placesOf } from "./scenario/site.ts";

/** The default duration of the load under dense faults, with `timeouts: fast`. */
export const DENSE_LOAD: Micros = 16 * SECOND;

/** What the user's options allow. */
export interface DenseLimits {
  readonly dense: true | LayerName;
  readonly kinds: readonly FaultKind[];
  readonly targets?: readonly string[] | undefined;
  readonly maxFaults?: number | undefined;
  /** No fault starts before this time. */
  readonly start?: Micros;
  readonly within?: Micros | undefined;
  readonly maxDuration?: Micros | undefined;
  /** Names the options that a fault exercises. */
  readonly optionsOf: (kind: FaultKind, target: string) => string[];
}

type Plan = readonly FaultFields[];

/** Outside `trialProperty`, the cluster is unknown. These targets exist in any. */
function layerOfAnyCluster(name: LayerName): Layer {
  const whole = name === "quorum" ? "except(servers, brokers)" : "brokers";
  const messageTypes = messageTypesOf(name, false);
  return {
    members: [`any(${whole})`],
    neighbors: [],
    groups: [whole],
    whole,
    messageTypes,
    timeouts: [],
  };
}

function streamOf(dice: Dice): RandomStream {
  return new RandomStream("dense", String(dice.between(0, 0x7fff_ffff)));
}

export function drawDenseSetup(
  scenario: Scenario,
  dense: true | LayerName,
  load: Micros,
  dice: Dice,
): DenseSetup {
  const random = streamOf(dice);
  const name = dense === true ? drawLayer(scenario, random) : dense;
  if (scenario.cluster.brokers === 0 && name !== "quorum")
    throw new RangeError(`dense: "${name}" needs brokers`);
  const isKRaft = scenario.cluster.controllers !== undefined;
  const { broker, zookeeper } = drawThresholds(random, isKRaft);
  const isIdle = name === "quorum" && scenario.zookeeperClients === undefined;
  const writes = [
    ...(isIdle && !isKRaft ? drawEnsembleWrites(random, load) : []),
    ...(name === "quorum" ? settingChanges(scenario, load) : []),
  ];
  return {
    rates: denseRates(name),
    layer: layerOf(name, scenario, isIdle ? [] : ["any(clients)"]),
    thresholds: [
      ...Object.entries(scenario.cluster.brokers > 0 ? broker : {}),
      ...Object.entries(zookeeper).map(
        ([key, value]) => [`cluster.zookeeperConfig.${key}`, value] as const,
      ),
    ],
    actions: writes.map((action) => withOrigin(action, { options: [], isBackground: true })),
  };
}

export class DensePlans {
  readonly #limits: DenseLimits;
  readonly #pace: Pace;

  constructor(limits: DenseLimits, pace: Pace) {
    this.#limits = limits;
    this.#pace = pace;
  }

  generate(dice: Dice): Plan {
    const { dense, kinds, targets, maxFaults, within, maxDuration, optionsOf } = this.#limits;
    const { scale, load } = this.#pace;
    const usual =
      this.#pace.dense?.layer ?? layerOfAnyCluster(dense === true ? "partition" : dense);
    const { site, mixed } = this.#pace;
    // A mixed plan has to know whether a fault that destroys data hits brokers or the quorum.
    const places = site === undefined || mixed !== undefined ? [] : placesOf(site);
    const layer = targets
      ? { ...usual, members: targets, neighbors: [], groups: [], whole: null }
      : { ...usual, neighbors: [...usual.neighbors, ...places] };
    // The first writes come before the faults, and the last faults have time to take effect.
    const margin = Math.floor(Math.min(within ?? load, load) / 16 / MILLISECOND) * MILLISECOND;
    const start = Math.floor((this.#limits.start ?? margin) / MILLISECOND) * MILLISECOND;
    const window = { start, end: Math.min(within ?? load, load - margin) };
    const tooLong = whyTooLong(window.end, scale);
    if (tooLong !== null) throw new RangeError(`duration: ${tooLong}`);
    const faults = denseFaults(streamOf(dice), {
      layer,
      kinds,
      ...window,
      scale,
      maxFaults,
      maxDuration,
    });
    return faults.map((fault) =>
      withOrigin(toWritten(fault), {
        options: optionsOf(fault.kind, fault.target),
        within,
        maxDuration,
        dense,
      }),
    );
  }
}
