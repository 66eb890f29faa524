/**
 * The plans with which every sample starts. A sample is too short to leave these situations to chance.
 * Each has at most three faults. `b1` is the first leader, and `b2` is next in line.
 */

import type { SampleTimeouts } from "../../explore/sample/timeouts.ts";
import type { FaultKind } from "../../faults/plan.ts";
import { LEADER } from "../../scenario/situations/pattern.ts";
import type { Micros } from "../../sim/index.ts";
import type { RaceStep } from "../fast-check/race-steps.ts";

export interface Opening {
  readonly steps: readonly RaceStep[];
  /** The number of records that `p1` sends at once before the faults. */
  readonly backlog?: number;
  /** The number of records that `p1` sends at once just after the first fault. */
  readonly surge?: number;
  /** When further producers write, after the first fault. No earlier write blocks their connections. */
  readonly latecomers?: readonly Micros[];
}

export function openings({ session, lag, request, delivery }: SampleTimeouts): Opening[] {
  // This is long enough for a few writes, and too short for the ISR to shrink.
  const brief = Math.min(session, lag / 2) / 2;
  const failover = 1.25 * session + brief;
  const leaderDies = (at: Micros): RaceStep => step("kill", LEADER, at, failover);
  const leaderStops = (at: Micros): RaceStep => step("stop", LEADER, at, brief);
  const deposed = step("partition", "b1", 0, Math.max(request, session) + 2 * brief, {
    peers: "servers",
  });
  const starves = step("delay-messages", "b2", 0, 2 * lag + failover, {
    type: "Fetch.response",
    peers: "b1",
  });
  return [
    // Sends expire, and the producer bumps its epoch. In the second plan, the leader has stored some of them.
    { steps: [step("partition", "p1", 0, delivery + failover)] },
    { steps: [responsesAreLost(delivery + failover)], backlog: 1 },
    // The producers retry stored batches, at the same leader and at the next one.
    { steps: [responsesAreLost(request + brief)] },
    { steps: [responsesAreLost(failover), leaderDies(failover)] },
    // The leader rejects writes for a while, so later batches arrive before the retries.
    { steps: [fetchesStall("brokers", lag + failover)] },
    // One fault both leaves the followers far behind, and replaces their leader.
    {
      steps: [{ ...deposed, duration: Math.max(deposed.duration, lag) }],
      surge: 1_100,
      // The leader decides at several lags below its limit, which the search does not have.
      latecomers: [0.1, 0.25, 0.4, 0.6].map((share) => share * lag),
    },
    ...successorFallsBehind({ session, lag, brief, failover }),
    // The next replica has left the ISR, or is just returning to it.
    { steps: [fetchesStall("brokers", lag + 2 * brief), leaderDies(lag + brief)] },
    { steps: [fetchesStall("b2", lag + 2 * brief), leaderDies(lag + brief)] },
    {
      steps: [
        { ...starves, by: starves.duration },
        { ...leaderDies(0), when: "isr(orders-0) grows" },
      ],
    },
    // A former leader has records that the next one lacks, and later leads again.
    { steps: [deposed, leaderStops(deposed.duration + failover)], surge: 12 },
    {
      steps: [
        { ...deposed, duration: deposed.duration + brief },
        step("kill", "p1", brief, deposed.duration + failover),
        leaderStops(deposed.duration + failover),
      ],
      surge: 4,
    },
    // A follower has records that the new leader lacks, and is elected just after it has truncated them.
    {
      steps: [
        successorLags(failover),
        step("kill", "b1", brief, 2 * failover),
        { ...step("kill", "b2", brief, failover), when: "b3 reports LogTruncated" },
      ],
      surge: 4,
    },
    // A former leader wakes up with a queue of requests.
    { steps: [step("pause", "b1", 0, failover)] },
    // Every replica recovers its log from its disk.
    { steps: [step("stop", "brokers", 0, brief)] },
    // The leader restarts as the last replica in the ISR.
    { steps: [fetchesStall("brokers", lag + brief), step("kill", "b1", lag, brief)] },
    // The leader fails before its followers have learned the latest high watermark.
    { steps: [{ ...leaderDies(0), when: "consumer(orders-0) is served" }], surge: 150 },
  ];
}

function successorFallsBehind({
  session,
  lag,
  brief,
  failover,
}: Record<"session" | "lag" | "brief" | "failover", Micros>): Opening[] {
  const leaderDies = step("kill", LEADER, brief, failover);
  return [
    // One follower keeps up with a deposed leader, so a variant may commit without the next one.
    {
      steps: [step("partition", "b1", 0, failover, { peers: "b2, zookeeper" })],
      surge: 5_000,
      latecomers: [0.1, 0.5, 0.9].map((share) => share * session),
    },
    // A follower stays in the ISR while it lags for longer and longer. A strike then fails the leader.
    {
      steps: [successorLags(lag)],
      surge: 12,
      latecomers: [0.1, 0.25, 0.4, 0.55, 0.65].map((share) => share * lag),
    },
    // The next leader is in the ISR, and lacks the latest records.
    { steps: [successorLags(failover), leaderDies], backlog: 1_100, surge: 12 },
    { steps: [followersLag(failover), leaderDies], surge: 150 },
  ];
}

function successorLags(duration: Micros): RaceStep {
  return step("partition", "b2", 0, duration, { peers: "b1" });
}

function followersLag(duration: Micros): RaceStep {
  return step("partition", "b1", 0, duration, { peers: "brokers" });
}

/** Unlike a partition, this lets the leader shrink the ISR even if a follower is the controller. */
function fetchesStall(peers: string, duration: Micros): RaceStep {
  return {
    ...step("delay-messages", "b1", 0, duration, { type: "Fetch.request", peers }),
    by: duration,
  };
}

function responsesAreLost(duration: Micros): RaceStep {
  return step("partition", "b1", 0, duration, { peers: "clients", direction: "out" });
}

function step(
  kind: FaultKind,
  target: string,
  at: Micros,
  duration: Micros,
  fields: RaceStep["fields"] = {},
): RaceStep {
  return { kinds: [kind], target, at, duration, fields };
}
