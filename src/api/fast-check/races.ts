/**
 * Patterns that first make replicas differ, and then change the leader. They lead to the states from which
 * the shortest losses of an exhaustive search start. Times are in microseconds, and suit `timeouts: fast`.
 */
import type { FaultKind } from "../../faults/plan.ts";
import {
  around,
  CUT,
  DOWN,
  FOLLOWER,
  FOLLOWERS,
  LAG,
  LEADER,
  past,
  SESSION,
} from "../../scenario/situations/pattern.ts";
import type { Dice } from "../../scenario/situations/schedule.ts";
import type { Micros } from "../../sim/index.ts";
import { PRODUCER, type RaceStep } from "./race-steps.ts";

export type Race = (dice: Dice) => RaceStep[];

export const LOSS: readonly FaultKind[] = ["power-off", "wipe-disk"];

const OUT_OF_SYNC = "except(replicas(orders-0), isr(orders-0))";
const PROPOSED = "any reports IsrProposed with topic=orders partition=0";
const FROM_LEADER = { peers: LEADER };
/** Long enough for a few writes, and too short for the ISR to shrink. */
const aFewWrites = (dice: Dice): Micros => dice.between(SESSION / 8, SESSION / 2);

function delayed(type: string, target: string, by: Micros, duration: Micros): RaceStep {
  const fields = target === "brokers" ? { type, peers: "brokers" } : { type };
  return { kinds: ["delay-messages"], target, at: 0, duration, by, fields };
}

function leaderFails(dice: Dice, at: Micros): RaceStep {
  return { kinds: DOWN, target: LEADER, at, duration: past(dice, SESSION) };
}

/** A follower falls behind, and the leader fails while its proposal to remove that follower is delayed. */
function followerLeaves(dice: Dice): RaceStep[] {
  const duration = LAG + SESSION;
  return [
    { kinds: CUT, target: FOLLOWER, at: 0, duration, fields: FROM_LEADER },
    delayed("AlterPartition.request", "servers", past(dice, 1.5 * SESSION), duration),
    { ...leaderFails(dice, 0), kinds: ["kill", "pause"], when: PROPOSED, after: aFewWrites(dice) },
  ];
}

/** The leader is left alone in the ISR with records that only it has, and then fails. */
function leaderStandsAlone(dice: Dice): RaceStep[] {
  const at = past(dice, LAG);
  return [
    { kinds: CUT, target: FOLLOWERS, at: 0, duration: at + aFewWrites(dice), fields: FROM_LEADER },
    { ...leaderFails(dice, at), duration: past(dice, 2 * SESSION) },
  ];
}

/** Each leader in turn writes records that the next one lacks. */
function leadersTakeTurns(dice: Dice): RaceStep[] {
  const at = 2 * aFewWrites(dice);
  const fetches = delayed("Fetch.request", "brokers", past(dice, SESSION / 2), 2 * SESSION);
  // Producers would keep waiting for a paused leader, and so write nothing to the next one.
  const ends = { ...leaderFails(dice, at), kinds: ["stop", "stop", "kill"] } as const;
  return [
    { kinds: CUT, target: FOLLOWER, at: 0, duration: at + SESSION / 10, fields: FROM_LEADER },
    ends,
    { ...fetches, at },
    // With the same producers, the next leader would store the same records at the same offsets.
    { kinds: CUT, target: PRODUCER, at, duration: past(dice, 1.5 * SESSION) },
    { ...ends, when: "leader(orders-0) changes", after: aFewWrites(dice) },
  ];
}

/** A former leader stops fetching as it is proposed for the ISR, and the leader fails once it has joined. */
function replicaRejoins(dice: Dice, delay = around(dice, SESSION / 2)): RaceStep[] {
  const away = past(dice, SESSION);
  const at = away - SESSION / 10;
  const proposed = { target: OUT_OF_SYNC, at, when: PROPOSED };
  return [
    { kinds: DOWN, target: LEADER, at: 0, duration: away },
    { ...delayed("AlterPartition.request", "servers", delay, 2 * SESSION), at },
    { ...proposed, kinds: CUT, duration: delay + SESSION, fields: FROM_LEADER },
    { ...leaderFails(dice, at), when: "isr(orders-0) grows" },
  ];
}

/** The same, but the replica restarts without its data before the proposal arrives (KIP-903). */
function emptyReplicaRejoins(dice: Dice): RaceStep[] {
  const steps = replicaRejoins(dice, dice.between((4 * SESSION) / 3, 2 * SESSION));
  const { at } = steps[1] as RaceStep;
  return [
    ...steps,
    { kinds: LOSS, target: OUT_OF_SYNC, at, when: PROPOSED, duration: SESSION / 10 },
  ];
}

/** The last replica in the ISR loses its data, and is back before the others (KIP-966). */
function lastReplicaLosesData(dice: Dice): RaceStep[] {
  const at = past(dice, SESSION);
  return [
    { kinds: ["pause", ...CUT], target: FOLLOWERS, at: 0, duration: at + past(dice, SESSION) },
    { kinds: LOSS, target: LEADER, at, duration: aFewWrites(dice) },
  ];
}

/** A log directory of the leader fails while writes wait for its followers. */
export function directoryFails(dice: Dice, directories: readonly string[]): RaceStep[] {
  const at = aFewWrites(dice);
  const fields = { directory: dice.pick(directories) };
  return [
    { kinds: CUT, target: FOLLOWERS, at: 0, duration: 2 * at, fields: FROM_LEADER },
    { kinds: ["io-error"], target: LEADER, at, duration: around(dice, SESSION), fields },
  ];
}

/** A race that needs more luck is listed more often. */
export const RACES: readonly Race[] = [
  leaderStandsAlone,
  followerLeaves,
  (dice) => replicaRejoins(dice),
  leadersTakeTurns,
  leadersTakeTurns,
];

export const RACES_WITH_LOSS: readonly Race[] = [emptyReplicaRejoins, lastReplicaLosesData];
