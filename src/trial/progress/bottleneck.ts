/** Finds the limit that keeps copies from gaining on their leaders, and the rate that they need of it. */
import { THROTTLE_SIDES, THROTTLED_RATES, type ThrottleSide } from "../../model/kafka/config.ts";
import {
  bufferSettings,
  diskSaturationsOf,
  mainSaturation,
  networkName,
  saturationsBetween,
} from "../../observe/saturation.ts";
import type { ClusterView } from "../../observe/state/cluster-view.ts";
import { brokerName } from "../../observe/state/roles.ts";
import type { Throttle } from "../../observe/state/settings-view.ts";
import { ALL_BROKERS, capacityOf } from "../../scenario/cluster/capacity.ts";
import { diskLimitsOf } from "../../scenario/cluster/disks.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { World } from "../../sim/index.ts";
import { distinctBy, groupBy } from "../../util/group-by.ts";
import { sum } from "../../util/numbers.ts";
import { type Copies, type Copy, steadyTrendOf, trendOf } from "./copies.ts";

/** What limits a copy. */
export interface Bottleneck {
  /** With `fetches`, nothing was at its limit, so the size of a fetch and its round trip set the rate. */
  readonly kind: "throttle" | "capacity" | "window" | "fetches";
  /** What to raise, such as `admin[0].throttle`, `capacity.brokers.in` or one of Kafka's settings. */
  readonly limit: string;
  /** The broker that needs the most, such as `b1`. */
  readonly broker: string;
  /** The bytes per second that it allows. */
  readonly rate: number;
  /** The bytes per second that the load alone takes of it. A copy ends only with more than that. */
  readonly needed: number;
}

export interface Sources {
  readonly world: World;
  readonly view: ClusterView;
  readonly scenario: Scenario;
  readonly copies: Copies;
}

interface AppliedThrottle extends Throttle {
  readonly side: ThrottleSide;
  readonly broker: number;
}

export function throttlesOf({ settings }: ClusterView, copy: Copy): AppliedThrottle[] {
  return THROTTLE_SIDES.flatMap((side) => {
    const broker = side === "leader" ? leaderOf(copy) : copy.broker;
    const throttle = settings.throttleOn(broker, side, copy.partition);
    return throttle === null ? [] : { ...throttle, side, broker };
  });
}

/** `behind` must not be empty. */
export function bottleneckOf(sources: Sources, behind: readonly Copy[]): Bottleneck {
  const exceeded = exceededLimit(sources, behind);
  if (exceeded !== null) return exceeded;
  const throttle = tightestThrottle(sources, behind);
  // A throttle pauses fetches for longer than it has to.
  if (throttle !== undefined)
    return { ...throttle, needed: throttle.rate + shortfallOf(sources.copies, behind) };
  return worstFirst(behind.map(ofFetches))[0] as Bottleneck;
}

/** A throttle that the load alone uses up, or else a network, window or disk that is saturated. */
export function exceededLimit(sources: Sources, behind: readonly Copy[]): Bottleneck | null {
  const throttle = tightestThrottle(sources, behind);
  if (throttle !== undefined && throttle.needed > throttle.rate) return throttle;
  const pairs = distinctBy(behind, (copy) => `${copy.broker} ${leaderOf(copy)}`);
  return worstFirst(pairs.flatMap((copy) => ofCapacity(sources, copy, behind)))[0] ?? null;
}

function tightestThrottle(sources: Sources, behind: readonly Copy[]): Bottleneck | undefined {
  const throttles = distinctBy(
    behind.flatMap((copy) => throttlesOf(sources.view, copy)),
    ({ side, broker }) => `${side} ${broker}`,
  );
  return worstFirst(throttles.map((throttle) => ofThrottle(sources, throttle)))[0];
}

function worstFirst(all: Bottleneck[]): Bottleneck[] {
  return all.sort((a, b) => b.needed * a.rate - a.needed * b.rate);
}

function leaderOf({ partition }: Copy): number {
  return partition.state?.leader ?? -1;
}

function shortfallOf(copies: Copies, behind: readonly Copy[]): number {
  const shortfalls = behind.map((copy) => {
    const { written, fetched } = steadyTrendOf(copy);
    return (written - fetched) * copies.overheadOf(copy);
  });
  return sum(shortfalls);
}

/** A throttle also counts the bytes of the replicas that are in sync. */
function ofThrottle(
  { view, copies, scenario }: Sources,
  { side, broker, bytesPerSecond: rate }: AppliedThrottle,
): Bottleneck {
  const listed = [...view.topics.values()]
    .flat()
    .filter((partition) => view.settings.throttleOn(broker, side, partition) !== null);
  const open = groupBy(copies.open, ({ partition }) => partition);
  const rates = listed.map((partition) => {
    const { replicas = [] } = partition.assignment ?? {};
    const followers = replicas.filter((id) => id !== partition.state?.leader);
    const leads = partition.state?.leader === broker;
    const streams =
      side === "leader" ? (leads ? followers : []) : followers.filter((id) => id === broker);
    const overheads = streams.map((id) => {
      const copy = open.get(partition)?.find((one) => one.broker === id);
      return copy ? copies.overheadOf(copy) : 1;
    });
    return sum(overheads) * copies.writeRateOf(partition);
  });
  const move = scenario.admin.findLastIndex(({ throttle }) => throttle === rate);
  const limit = move < 0 ? THROTTLED_RATES[side] : `admin[${move}].throttle`;
  return { kind: "throttle", limit, broker: brokerName(broker), rate, needed: sum(rates) };
}

/** A saturated limit is used in full, so it lacks what the copies that go through it lack. */
function ofCapacity(
  { world, scenario, copies }: Sources,
  copy: Copy,
  behind: readonly Copy[],
): Bottleneck[] {
  const nodes = [copy.broker, leaderOf(copy)].map(brokerName) as [string, string];
  const span = { from: world.now - trendOf(copy).time, to: world.now };
  const saturations = [
    ...saturationsBetween(world, ...nodes),
    ...nodes.flatMap((node) => diskSaturationsOf(world, node)),
  ];
  const main = mainSaturation(saturations, span, 1 / 2);
  if (main === null) return [];
  const { node: broker, port, peer } = main;
  if (peer !== undefined) return [ofWindow(copies, bufferSettings(broker, peer), copy, behind)];
  const { capacity = {} } = scenario;
  const direction = (["in", "out"] as const).find((one) => networkName(broker, one) === port);
  const rate = direction
    ? capacityOf(capacity, { name: broker, group: "broker" }, direction)
    : diskLimitsOf(scenario, broker)?.rate;
  if (rate === undefined) return [];
  const own = direction ? capacity[broker]?.[direction] : capacity[broker]?.disk?.rate;
  const limit = `capacity.${own === undefined ? ALL_BROKERS : broker}.${direction ?? "disk.rate"}`;
  const through = behind.filter(
    (other) =>
      (direction !== "out" && brokerName(other.broker) === broker) ||
      (direction !== "in" && brokerName(leaderOf(other)) === broker),
  );
  return [{ kind: "capacity", limit, broker, rate, needed: rate + shortfallOf(copies, through) }];
}

/** All copies from one leader to one broker share a connection. */
function ofWindow(
  copies: Copies,
  settings: readonly string[],
  copy: Copy,
  behind: readonly Copy[],
): Bottleneck {
  const through = behind.filter(
    (other) => other.broker === copy.broker && leaderOf(other) === leaderOf(copy),
  );
  const rate = sum(through.map((one) => steadyTrendOf(one).fetched * copies.overheadOf(one)));
  const needed = rate + shortfallOf(copies, through);
  const limit = settings.join(" and ");
  return { kind: "window", limit, broker: brokerName(copy.broker), rate, needed };
}

function ofFetches(copy: Copy): Bottleneck {
  const { fetched: rate, written: needed } = trendOf(copy);
  const limit = "replica.fetch.max.bytes";
  return { kind: "fetches", limit, broker: brokerName(copy.broker), rate, needed };
}
