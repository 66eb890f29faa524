/** Triggers for replicas that append, flush, truncate or serve records. */

import { brokerName } from "../../observe/state/roles.ts";
import type { ObservationOf } from "../../sim/index.ts";
import { type Observation, SECOND } from "../../sim/index.ts";
import { effectsOf } from "../plan.ts";
import { type Following, watchDivergences, watchRefetches } from "./exchanges.ts";
import { BY_THE_THOUSAND, CRASHES, DOWN, defineTrigger, isOf, ms, ofPartition } from "./trigger.ts";

/** Matches only the first observation that reaches the given offset. */
function firstTo(captures: readonly string[], endOf: (fact: Observation) => number) {
  const isOurs = isOf(captures);
  let reached = false;
  return (fact: ObservationOf<"LogAppended" | "HighWatermarkMoved">) => {
    if (reached || !isOurs(fact) || endOf(fact) < Number(captures[2])) return false;
    reached = true;
    return true;
  };
}

export const APPEND = defineTrigger<ObservationOf<"LogAppended">>({
  watch: ({ world }, fire) =>
    world.observers.on("LogAppended", (fact) => {
      if (fact.asLeader) fire(fact);
    }),
  when: {
    form: "log(orders-0) reaches 100",
    description: "The leader's log end offset has reached this offset",
    pattern: ofPartition("log", "reaches (\\d+)"),
    is: (captures) => {
      const endOf = (fact: Observation) => {
        const { batch } = fact as ObservationOf<"LogAppended">;
        return batch.baseOffset + batch.lastOffsetDelta + 1;
      };
      return firstTo(captures, endOf);
    },
  },
  danger: {
    name: "unreplicated-append",
    description:
      "a leader appended records that are neither replicated nor synced: target it [C-4]",
    kinds: [...CRASHES, "session-expiry", "clog"],
    within: ms(2),
    spans: ["blink", "short", "around", "around"],
    rate: BY_THE_THOUSAND,
    targetOf: ({ broker }) => brokerName(broker),
  },
});

export const HIGH_WATERMARK = defineTrigger<ObservationOf<"HighWatermarkMoved">>({
  watch: ({ world }, fire) =>
    world.observers.on("HighWatermarkMoved", (fact) => {
      if (fact.isLeader) fire(fact);
    }),
  when: {
    form: "high-watermark(orders-0) reaches 100",
    description: "The leader's high watermark has reached this offset",
    pattern: ofPartition("high-watermark", "reaches (\\d+)"),
    is: (captures) => firstTo(captures, (fact) => (fact as ObservationOf<"HighWatermarkMoved">).to),
  },
});

export const FIRST_APPEND = defineTrigger<ObservationOf<"LogAppended">>({
  watch({ world: { observers } }, fire) {
    // Appends are frequent, so they are inspected only while some new leader has not appended yet.
    const silent = new Set<string>();
    observers.on("BecameLeader", ({ broker, topic, partition }) => {
      silent.add(`${broker} ${topic} ${partition}`);
    });
    observers.on("LogAppended", (fact) => {
      if (silent.size === 0 || !fact.asLeader) return;
      const { broker, topic, partition } = fact;
      if (silent.delete(`${broker} ${topic} ${partition}`)) fire(fact);
    });
  },
  danger: {
    name: "first-append",
    description:
      "a leader appended the first batch of its epoch: target it before a follower has it [C-16]",
    kinds: [...CRASHES, "session-expiry"],
    within: ms(5),
    spans: DOWN,
    eager: true,
    targetOf: ({ broker }) => brokerName(broker),
  },
});

export const TRUNCATION = defineTrigger<ObservationOf<"LogTruncated">>({
  watch: ({ world }, fire) => world.observers.on("LogTruncated", fire),
  when: {
    form: "replica(orders-0) truncates",
    description: "A replica has truncated its log",
    pattern: ofPartition("replica", "truncates"),
    is: (captures) => {
      const isOurs = isOf(captures);
      return (fact) => isOurs(fact) && fact.to < fact.from;
    },
  },
  danger: {
    name: "truncation",
    description: "a follower truncated: target it before it fetches again [C-16]",
    kinds: CRASHES,
    within: ms(5),
    spans: DOWN,
    targetOf: ({ broker }) => brokerName(broker),
  },
});

export const DIVERGENCE = defineTrigger<Following>({
  watch: ({ world }, fire) => watchDivergences(world.observers, fire),
  when: {
    form: "replica(orders-0) diverges",
    description: "A follower has records that its new leader lacks, and has not found out yet",
    pattern: ofPartition("replica", "diverges"),
    is: isOf,
  },
  danger: {
    name: "divergence",
    description: "a follower is about to find that its log has diverged: target it or its leader",
    kinds: [...CRASHES, "session-expiry", "clog"],
    within: ms(5),
    spans: DOWN,
    eager: true,
    targetOf: ({ follower, leader }) => `any(${brokerName(follower)}, ${brokerName(leader)})`,
  },
});

export const REFETCH = defineTrigger<ObservationOf<"LogAppended">>({
  watch: ({ world }, fire) => watchRefetches(world.observers, fire),
  when: {
    form: "replica(orders-0) refetches",
    description:
      "A replica appends for the first time after a truncation, and has flushed none of it",
    pattern: ofPartition("replica", "refetches"),
    is: isOf,
  },
  danger: {
    name: "refetch",
    description: "a follower appends after a truncation and has not flushed: target it [LOG-25]",
    kinds: ["power-off", "kill", "pause", "partition"],
    within: ms(100),
    spans: DOWN,
    eager: true,
    targetOf: ({ broker }) => brokerName(broker),
  },
});

export const CONSUMER_SERVED = defineTrigger<ObservationOf<"FetchServed">>({
  watch: ({ world }, fire) => world.observers.on("FetchServed", fire),
  when: {
    form: "consumer(orders-0) is served",
    description: "Records of the partition are in flight to a consumer",
    pattern: ofPartition("consumer", "is served"),
    is: isOf,
  },
  danger: {
    name: "consumer-served",
    description: "records are in flight to a consumer: target the leader",
    kinds: ["kill", "session-expiry", "pause", "partition"],
    within: ms(1),
    spans: ["short", "around"],
    rate: BY_THE_THOUSAND,
    eager: true,
    targetOf: ({ broker }) => brokerName(broker),
  },
});

export const SLOW_FLUSH = defineTrigger<readonly string[]>({
  watch: ({ world }, fire) =>
    world.observers.on("FaultStarted", ({ fault, targets }) => {
      if (effectsOf(fault).disk?.syncDelay && targets.length > 0) fire(targets);
    }),
  danger: {
    name: "slow-flush",
    description: "a disk is slow, so flushes stay incomplete for longer: cut its power [LOG-25]",
    kinds: ["power-off"],
    within: 1 * SECOND,
    spans: ["blink", "short"],
    eager: true,
    targetOf: (targets) => `any(${targets.join(", ")})`,
  },
});
