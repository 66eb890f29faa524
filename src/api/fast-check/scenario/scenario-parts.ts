/** The parts of a generated trial, and its pace, if its cluster and clients come from a scenario file. */

import * as fc from "fast-check";
import { REPLICA_SELECTOR } from "../../../model/kafka/config.ts";
import { releaseOfScenario } from "../../../scenario/cluster/kafka-release.ts";
import { SESSION } from "../../../scenario/situations/pattern.ts";
import { shapeOf } from "../../../scenario/situations/shape.ts";
import { type Micros, parseDuration } from "../../../sim/index.ts";
import { layoutOf } from "../../../trial/down/layout.ts";
import type { FaultFields } from "../fault-fields.ts";
import type { GeneratedTrial } from "../generated-scenario.ts";
import type { ClusterShape } from "../generators.ts";
import { maxDownOf, originOf } from "../origins.ts";
import { LOAD, type Pace } from "../pace.ts";
import { Paced } from "../paced.ts";
import { MAX_SEED } from "../shrink-tree.ts";
import { keyOf } from "../trial-changes.ts";
import { type Shrinks, shrinksOf } from "../versions.ts";
import type { Workload } from "../workloads.ts";
import type { OwnScenario } from "./own-scenario.ts";
import { PlanLimit } from "./plan-limit.ts";
import type { Site } from "./site.ts";

const FIXED_PARTS = { cluster: "cluster", settings: "settings", workload: "clients" };

/** No seed is simpler than another, except for the one that is easiest to type. */
class Seeds extends fc.Arbitrary<number> {
  generate(random: fc.Random): fc.Value<number> {
    return new fc.Value(random.nextInt(1, MAX_SEED), undefined);
  }

  canShrinkWithoutContext(_seed: unknown): _seed is number {
    return false;
  }

  shrink(seed: number): Shrinks<number> {
    return shrinksOf(seed === 1 ? [] : [new fc.Value(1, undefined)]);
  }
}

/**
 * Replaces the default generators. `cluster` and `workload` only describe the file, and nothing is run from
 * them. Throws RangeError if one of the `given` parts would contradict the file.
 */
export function scenarioParts(name: string, given: object): { [part: string]: unknown } {
  for (const [part, what] of Object.entries(FIXED_PARTS)) {
    if (!Object.hasOwn(given, part)) continue;
    throw new RangeError(
      `${part}: cannot be combined with scenario, because the trials keep the ${what} of ${name}. Change that file${part === "workload" ? "" : ", or pass settings files as config"}`,
    );
  }
  const described = (describe: (site: Site) => object): fc.Arbitrary<unknown> =>
    new Paced(({ site }) => fc.constant(site && describe(site)));
  return {
    actions: [],
    cluster: described(clusterOf),
    settings: {},
    workload: described(workloadOf),
    seed: new Seeds(),
    thresholds: [],
    scenario: name,
  };
}

/** Faults outlast the scenario's sessions, and its followers' lag too if the load has room for that. */
export function paceOf(site: Site): Pace {
  const { scenario, session } = site.layout;
  const load = parseDuration(scenario.duration) as Micros;
  const ofLag = Math.min(shapeOf(scenario, false).scale, Math.floor(load / LOAD));
  const scale = Math.max(Math.ceil(session / SESSION), ofLag);
  return { scale, load, longFault: null, isEnsemble: scenario.cluster.brokers === 0, site };
}

/** False if a step of shrinking would change the file's random choices, or could exceed `maxDown`. */
export function keepsScenario(
  own: OwnScenario,
  before: GeneratedTrial,
  after: GeneratedTrial,
): boolean {
  const { scenario } = own.resolve(before.seed);
  if (after.seed !== before.seed && keyOf(own.resolve(after.seed).scenario) !== keyOf(scenario))
    return false;
  const maxDown = maxDownOf(before.faults);
  if (maxDown === undefined) return true;
  const generated: readonly object[] = after.faults.filter((fault) => originOf(fault)?.maxDown);
  return new PlanLimit(layoutOf(scenario), maxDown).allowsPlan(generated as readonly FaultFields[]);
}

function clusterOf({ layout: { scenario, quorum }, topic }: Site): ClusterShape {
  const { cluster, timeouts } = scenario;
  return {
    kafka: releaseOfScenario(scenario).name,
    mode: cluster.controllers === undefined ? "zookeeper" : "kraft",
    brokers: cluster.brokers,
    quorum: quorum.length,
    partitions: topic?.partitions ?? 0,
    replicationFactor: topic?.replicationFactor ?? 0,
    timeouts,
    ...(Boolean(cluster.config[REPLICA_SELECTOR]) && { fetchFromFollowers: true }),
  };
}

function workloadOf({ layout }: Site): Workload {
  const { duration, producers, consumers, transfers, streams, zookeeperClients } = layout.scenario;
  const others = Object.entries({ transfers, streams, zookeeperClients });
  const present = Object.fromEntries(others.filter(([, clients]) => clients !== undefined));
  return { duration, producers, consumers, ...present } as Workload;
}
