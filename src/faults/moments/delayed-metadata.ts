/**
 * News that come late: a broker of KRaft applies what it missed in one go, and sees only the last of several
 * changes. Here are the moment at which that begins to matter, and the faults that make it happen: leadership
 * leaves a broker that lives, and comes back before it hears of either [C-1h].
 */
import type { KafkaObservation } from "../../model/kafka/observations.ts";
import { isInternal } from "../../model/protocol/internal-topics.ts";
import { brokerName, type Roles } from "../../observe/state/roles.ts";
import { MILLISECOND, type Micros, type World } from "../../sim/index.ts";
import { drawSpan, type StrikeContext } from "../draws.ts";
import type { Fault } from "../plan.ts";

type Kafka<K extends KafkaObservation["kind"]> = Extract<KafkaObservation, { kind: K }>;

/** Leadership moves between two brokers that live; the third follows. By name. */
export interface Deposition {
  readonly deposed: string;
  readonly leader: string;
  /** Other members of the ISR; they may keep the old leader for a while. */
  readonly others: readonly string[];
}

/** The controllers have written another leader, and no broker knows of it. */
export function watchDepositions(
  world: World,
  roles: Roles,
  come: (deposition: Deposition) => void,
): void {
  world.observers.on<Kafka<"MetadataAppended">>("MetadataAppended", ({ batches }, node) => {
    if (roles.controllerLeader()?.id !== node) return;
    for (const { records } of batches) {
      for (const record of records) {
        if (record.type !== "PartitionChange" || (record.leader ?? -1) < 0) continue;
        const of = roles.partitionById(record.topicId, record.partitionId);
        // Of an internal topic few records are on their way.
        if (of === null || isInternal(of.topic)) continue;
        const deposed = roles.leader(of.topic, of.partition);
        const leader = brokerName(record.leader as number);
        const before = roles.isr(of.topic, of.partition).map(({ name }) => name);
        const members = record.isr?.map(brokerName) ?? before;
        // Out of the ISR, it can't lead again.
        if (deposed === null || deposed.name === leader || !members.includes(deposed.name))
          continue;
        const others = members.filter((name) => name !== leader && name !== deposed.name);
        come({ deposed: deposed.name, leader, others });
      }
    }
  });
}

/** A broker leads again, and has missed that it did not: it counts on copies that may be gone. */
export function watchUnheardDepositions(world: World, come: (broker: string) => void): void {
  const led = new Map<string, number>();
  const keyOf = ({ broker, topic, partition }: Kafka<"BecameLeader" | "BecameFollower">) =>
    `${broker} ${topic} ${partition}`;
  world.observers.on<Kafka<"BecameLeader">>("BecameLeader", (fact) => {
    const before = led.get(keyOf(fact)) ?? fact.leaderEpoch;
    led.set(keyOf(fact), fact.leaderEpoch);
    // The next epoch leaves no room for another leader.
    if (fact.leaderEpoch > before + 1) come(brokerName(fact.broker));
  });
  world.observers.on<Kafka<"BecameFollower">>("BecameFollower", (fact) => led.delete(keyOf(fact)));
  world.observers.on<Kafka<"BrokerStarting">>("BrokerStarting", ({ broker }) => {
    for (const key of led.keys()) if (key.startsWith(`${broker} `)) led.delete(key);
  });
}

/**
 * Keeps the news from the deposed leader, and for less long from a follower, which goes on copying from it;
 * meanwhile the new leader stops in good order. What was on its way to the deposed is lost with its
 * connection: it hears of all changes at once.
 */
export function keepNews(
  { deposed, leader, others }: Deposition,
  at: Micros,
  context: StrikeContext,
): Fault[] {
  const { random, sessionTimeout } = context;
  // Silent for longer than its session, it would be fenced.
  const longest = Math.floor((sessionTimeout * 3) / 4);
  const silence = random.between(Math.floor(longest / 2), longest);
  const copies = random.below(Math.floor(silence / 3));
  // Time for the follower to hear of it, and to cut off what the new leader lacks.
  const rest = silence - copies;
  const stops = at + copies + random.between(Math.floor(rest / 3), Math.floor((rest * 3) / 4));
  const faults = [cut(deposed, at, silence)];
  if (others.length > 0 && copies > MILLISECOND) faults.push(cut(random.pick(others), at, copies));
  const reset = { kind: "reset", at: at + silence - MILLISECOND, duration: 0 } as const;
  faults.push({ ...reset, target: deposed, peers: "controllers" });
  faults.push({ kind: "stop", at: stops, duration: drawSpan("around", context), target: leader });
  return faults.sort((a, b) => a.at - b.at);
}

function cut(target: string, at: Micros, duration: Micros): Fault {
  const sides = { target, peers: "controllers", direction: "both", shape: "cut" } as const;
  return { kind: "partition", at, duration, ...sides };
}
