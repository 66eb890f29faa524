/** Says which limited network or disk kept a trial from settling, and which changes can get it past that. */

import {
  bufferSettings,
  diskSaturationsOf,
  mainSaturation,
  type SaturatedSpan,
  saturationsBetween,
  saturationsOf,
  windowSaturationsOf,
} from "../../observe/saturation.ts";
import type { PartitionView } from "../../observe/state/partition-view.ts";
import { brokerName } from "../../observe/state/roles.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { type Micros, parseDuration, type World } from "../../sim/index.ts";
import type { Assembly } from "../assembly.ts";
import { consumerTimeouts, formatFetchTimeouts, type TimedOutFetch } from "./fetch-timeouts.ts";
import { runningCopy } from "./running-copy.ts";
import { convergeAboveLongestWait, type Unrecovered } from "./stuck.ts";

type Parts = Pick<
  Assembly,
  "world" | "view" | "scenario" | "watch" | "recorder" | "injector" | "followerTimeouts"
>;

function halfOfConverge({ converge }: Scenario): Micros {
  return (parseDuration(converge) as Micros) / 2;
}

/** The load has long stopped, so a node that was saturated within the last `period` has a backlog. */
export function latestSaturation(world: World, period: Micros): SaturatedSpan | null {
  const since = world.now - period;
  const [latest = null] = world.nodes
    .flatMap(({ name }) => [
      ...saturationsOf(world, name),
      ...windowSaturationsOf(world, name),
      ...diskSaturationsOf(world, name),
    ])
    .filter(({ to }) => to > since)
    .sort((a, b) => Math.min(b.to, world.now) - Math.min(a.to, world.now));
  return latest;
}

/** Describes the backlog of a cluster that has not converged, or returns null. */
export function saturatedCluster(parts: Parts): string | null {
  const latest = latestSaturation(parts.world, halfOfConverge(parts.scenario));
  return latest && formatBacklog(parts, latest);
}

/**
 * A throttle would leave pauses, so it is not what holds back a replica whose fetches always wait for the
 * network or a disk.
 */
export function saturatedCopy(parts: Parts, { state, assignment }: PartitionView): string | null {
  if (state === null || assignment === null) return null;
  const { world, scenario } = parts;
  const span = { from: world.now - halfOfConverge(scenario), to: world.now };
  const [main] = assignment.replicas
    .filter((broker) => !state.isr.includes(broker))
    .map((broker) => [
      ...saturationsBetween(world, brokerName(broker), brokerName(state.leader)),
      ...[broker, state.leader].flatMap((id) => diskSaturationsOf(world, brokerName(id))),
    ])
    .flatMap((saturations) => mainSaturation(saturations, span, 9 / 10) ?? []);
  return main === undefined ? null : formatBacklog(parts, main);
}

/** A timeout during a fault says nothing about the fetches since the healing. */
function timeoutsWithoutFaults(parts: Parts): TimedOutFetch[] {
  const { world, scenario, watch, injector, followerTimeouts } = parts;
  return [...followerTimeouts, ...consumerTimeouts(world, scenario, watch.traffic)].filter(
    ({ fetcher, source, from }) =>
      !injector.applied.some(
        ({ targets, end }) =>
          (end ?? Infinity) > from && (targets.includes(fetcher.name) || targets.includes(source)),
      ),
  );
}

function reliefOf({ node, peer }: SaturatedSpan): string {
  return peer === undefined
    ? "more capacity"
    : `a higher ${bufferSettings(node, peer).join(" and ")}`;
}

function formatBacklog(parts: Parts, saturation: SaturatedSpan): string {
  const { port, node } = saturation;
  const { world, scenario } = parts;
  const fetches = timeoutsWithoutFaults(parts).filter(
    ({ fetcher, source }) => fetcher.name === node || source === node,
  );
  const longer = runningCopy(parts) ? convergeAboveLongestWait(scenario) : "a longer converge";
  return (
    formatFetchTimeouts(world, scenario, fetches) ??
    `${port} was still saturated, so the trial needs ${longer} or ${reliefOf(saturation)}`
  );
}

/**
 * Describes the limit that starves these clients, or returns null. The wait for a client ends with its own
 * timeouts, so `converge` matters only if the wait reached its limit before that.
 */
export function starvation(
  parts: Parts,
  starved: readonly Unrecovered[],
  saturation: SaturatedSpan | null,
): string | null {
  const { world, scenario, recorder } = parts;
  const members = recorder.clients
    .filter(({ name, group }) => starved.some(({ client }) => client === (group ?? name)))
    .map(({ name }) => name);
  const fetches = timeoutsWithoutFaults(parts).filter(({ fetcher }) =>
    members.includes(fetcher.name),
  );
  const longer = starved.some(({ isCutShort }) => isCutShort)
    ? `${convergeAboveLongestWait(scenario)} or `
    : "";
  return (
    formatFetchTimeouts(world, scenario, fetches) ??
    (saturation &&
      `${saturation.port} was still saturated, so the trial needs ${longer}${reliefOf(saturation)}`)
  );
}
