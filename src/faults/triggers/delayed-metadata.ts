/**
 * Delayed metadata in KRaft. A broker applies everything that it missed at once, and so sees only
 * the last of several changes. These triggers and faults move leadership away from a live broker
 * and back before it learns of either change [C-1h].
 */
import { isInternal } from "../../model/protocol/internal-topics.ts";
import { brokerName, type Roles } from "../../observe/state/roles.ts";
import type { ObservationOf } from "../../sim/index.ts";
import { MILLISECOND, type Micros, type World } from "../../sim/index.ts";
import type { Fault } from "../plan.ts";
import { type StrikeContext, sampleSpan } from "../sampler.ts";

/** Leadership moves between two live brokers, given by name. */
export interface Deposition {
  readonly deposed: string;
  readonly leader: string;
  /** The other members of the ISR, which may keep following the old leader for a while. */
  readonly others: readonly string[];
}

/** Fires when the controller has written a new leader, before any broker knows. */
export function watchDepositions(
  world: World,
  roles: Roles,
  fire: (deposition: Deposition) => void,
): void {
  world.observers.on("MetadataAppended", ({ batches }, node) => {
    if (roles.controllerLeader()?.id !== node) return;
    for (const { records } of batches) {
      for (const record of records) {
        if (record.type !== "PartitionChange" || (record.leader ?? -1) < 0) continue;
        const of = roles.partitionById(record.topicId, record.partitionId);
        // Internal topics have few records in flight.
        if (of === null || isInternal(of.topic)) continue;
        const deposed = roles.leader(of.topic, of.partition);
        const leader = brokerName(record.leader as number);
        const before = roles.isr(of.topic, of.partition).map(({ name }) => name);
        const members = record.isr?.map(brokerName) ?? before;
        // A broker that leaves the ISR cannot be reelected.
        if (deposed === null || deposed.name === leader || !members.includes(deposed.name))
          continue;
        const others = members.filter((name) => name !== leader && name !== deposed.name);
        fire({ deposed: deposed.name, leader, others });
      }
    }
  });
}

/** Fires when a broker is reelected without having noticed that it was replaced. */
export function watchMissedDepositions(world: World, fire: (broker: string) => void): void {
  const led = new Map<string, number>();
  const keyOf = ({ broker, topic, partition }: ObservationOf<"BecameLeader" | "BecameFollower">) =>
    `${broker} ${topic} ${partition}`;
  world.observers.on("BecameLeader", (fact) => {
    const before = led.get(keyOf(fact)) ?? fact.leaderEpoch;
    led.set(keyOf(fact), fact.leaderEpoch);
    // No other broker can have led between two consecutive epochs.
    if (fact.leaderEpoch > before + 1) fire(brokerName(fact.broker));
  });
  world.observers.on("BecameFollower", (fact) => led.delete(keyOf(fact)));
  world.observers.on("BrokerStarting", ({ broker }) => {
    for (const key of led.keys()) if (key.startsWith(`${broker} `)) led.delete(key);
  });
}

/**
 * Cuts the old leader off from the controllers, and briefly also a follower, which keeps fetching
 * from it. Meanwhile the new leader shuts down. The old leader's connection is then reset, so it
 * learns of all the changes at once.
 */
export function keepNews(
  { deposed, leader, others }: Deposition,
  at: Micros,
  context: StrikeContext,
): Fault[] {
  const { random, sessionTimeout } = context;
  // The broker would be fenced if it were silent for a whole session.
  const longest = Math.floor((sessionTimeout * 3) / 4);
  const silence = random.between(Math.floor(longest / 2), longest);
  const copies = random.below(Math.floor(silence / 3));
  // The follower needs time to learn of the new leader and truncate its log.
  const rest = silence - copies;
  const stops = at + copies + random.between(Math.floor(rest / 3), Math.floor((rest * 3) / 4));
  const faults = [cut(deposed, at, silence)];
  if (others.length > 0 && copies > MILLISECOND) faults.push(cut(random.pick(others), at, copies));
  const reset = { kind: "reset", at: at + silence - MILLISECOND, duration: 0 } as const;
  faults.push({ ...reset, target: deposed, peers: "controllers" });
  faults.push({ kind: "stop", at: stops, duration: sampleSpan("around", context), target: leader });
  return faults.sort((a, b) => a.at - b.at);
}

function cut(target: string, at: Micros, duration: Micros): Fault {
  const sides = { target, peers: "controllers", direction: "both", shape: "cut" } as const;
  return { kind: "partition", at, duration, ...sides };
}
