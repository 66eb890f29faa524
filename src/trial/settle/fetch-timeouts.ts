/** Finds the fetches that a limited network or disk makes time out. Waiting does not help them. */

import { CONSUMER_DEFAULTS } from "../../model/clients/config.ts";
import { diskSaturationsOf, mainSaturation, saturationsBetween } from "../../observe/saturation.ts";
import type { Span } from "../../observe/spans.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { brokerIds } from "../../scenario/cluster/broker-ids.ts";
import { capacityOf } from "../../scenario/cluster/capacity.ts";
import { diskLimitsOf } from "../../scenario/cluster/disks.ts";
import { TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import { brokerConfigs } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { MILLISECOND, type Micros, SECOND, type SimNode, type World } from "../../sim/index.ts";
import { listOf } from "../../util/maps.ts";
import type { Traffic } from "../outcome/traffic/traffic.ts";

export interface TimedOutFetch extends Span {
  readonly fetcher: SimNode;
  /** The name of the broker that it fetched from. */
  readonly source: string;
  readonly timeout: Micros;
}

/** The first size is that of a partition. A follower's first fetch on a connection has the second timeout. */
export const FOLLOWER_FETCH = {
  timeouts: ["request.timeout.ms", "replica.socket.timeout.ms"],
  sizes: ["replica.fetch.max.bytes", "replica.fetch.response.max.bytes"],
} as const;
export const CONSUMER_FETCH = {
  timeouts: ["request.timeout.ms"],
  sizes: ["max.partition.fetch.bytes", "fetch.max.bytes"],
} as const;

/** Returns a list that grows as the followers' fetches time out. Only the model's followers report those. */
export function watchFollowerTimeouts(world: World, scenario: Scenario): readonly TimedOutFetch[] {
  const configs = brokerConfigs(scenario);
  const timeouts = new Map(
    brokerIds(scenario.cluster).map((id, i) => [
      brokerName(id),
      Math.min(...FOLLOWER_FETCH.timeouts.map((key) => Number(configs[i]?.[key]))) * MILLISECOND,
    ]),
  );
  const found: TimedOutFetch[] = [];
  /** By the follower's node and then by leader: when the fetches in flight were sent. */
  const inFlight: Map<number, Micros[]>[] = [];
  world.observers.on("NodeStarted", (_, node) => inFlight[node]?.clear());
  world.observers.onStep("LeaderRequested", ({ leader, isDone }, node, to) => {
    const starts = listOf((inFlight[node] ??= new Map()), leader);
    if (!isDone) return void starts.push(to);
    const fetcher = world.node(node);
    const timeout = timeouts.get(fetcher.name) ?? Infinity;
    const [from = to] = starts;
    if (to - from < timeout) return void starts.pop();
    starts.shift();
    found.push({ fetcher, source: brokerName(leader), timeout, from, to });
  });
  return found;
}

export function consumerTimeouts(
  world: World,
  { consumers, timeouts }: Scenario,
  traffic: Traffic,
): TimedOutFetch[] {
  const each = consumers.flatMap((entry) => Array<typeof entry>(entry.count).fill(entry));
  return each.flatMap(({ config: own }, i) => {
    const config = { ...CONSUMER_DEFAULTS, ...TIMEOUTS[timeouts].consumer, ...own };
    const timeout = Number(config["request.timeout.ms"]) * MILLISECOND;
    return traffic
      .exchangesOf(`c${i + 1}`, { from: repeatingSince(world, timeout), to: world.now })
      .filter(({ request, isAbandoned }) => request?.api === "Fetch" && isAbandoned)
      .filter(({ from, to }) => to - from >= timeout)
      .map(({ connection: { opener, acceptor }, from, to }) => ({
        fetcher: opener,
        source: acceptor.name,
        timeout,
        from,
        to,
      }));
  });
}

/** A fetch that timed out before this has had the time to fail again, after a backoff. */
function repeatingSince({ now }: World, timeout: Micros): Micros {
  return now - 2 * timeout - 2 * SECOND;
}

/** Describes the latest timeout that a limit has caused, and its remedies. Null if none is recent. */
export function formatFetchTimeouts(
  world: World,
  scenario: Scenario,
  fetches: readonly TimedOutFetch[],
): string | null {
  const recent = fetches.filter(({ to, timeout }) => to >= repeatingSince(world, timeout));
  for (const fetch of recent.sort((a, b) => b.to - a.to)) {
    const { fetcher, source } = fetch;
    const limits = [
      ...saturationsBetween(world, fetcher.name, source),
      ...diskSaturationsOf(world, source),
    ];
    const limit = mainSaturation(limits, fetch, 1 / 2);
    if (limit === null) continue;
    const { timeouts, sizes } = fetcher.group === "broker" ? FOLLOWER_FETCH : CONSUMER_FETCH;
    const longer = `raise ${timeouts.join(" and ")}`;
    const remedies = isRecordTooLarge(scenario, fetch)
      ? `${longer}, or add capacity. Even one record takes too long`
      : `lower ${sizes[0]} or ${longer}`;
    return `${fetcher.name}'s fetches time out while ${limit.port} is saturated, so ${remedies}`;
  }
  return null;
}

/** A response has at least one batch, whatever the limits on its size. */
function isRecordTooLarge(
  scenario: Scenario,
  { fetcher, source, timeout }: TimedOutFetch,
): boolean {
  const { capacity = {}, producers } = scenario;
  const rate = Math.min(
    capacityOf(capacity, fetcher, "in") ?? Infinity,
    capacityOf(capacity, { name: source, group: "broker" }, "out") ?? Infinity,
    diskLimitsOf(scenario, source)?.rate ?? Infinity,
  );
  return producers.some(({ padding }) => padding >= (rate * timeout) / SECOND);
}
