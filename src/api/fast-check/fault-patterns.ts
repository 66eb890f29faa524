/** Draws the related faults with which most plans begin. */
import { SITUATIONS } from "../../scenario/situations/index.ts";
import {
  around,
  FOLLOWER,
  LEADER,
  type Pattern,
  past,
  SESSION,
  type Step,
} from "../../scenario/situations/pattern.ts";
import type { Dice } from "../../scenario/situations/schedule.ts";
import type { LongFault } from "./pace.ts";

/** A milder fault, such as packet loss or a slow disk, that is already in effect when `step` happens. */
export function leadUpTo({ target, at }: Step, dice: Dice): Step {
  const lead = dice.between(0, SESSION);
  return { effect: "degrade", target, at: at - lead, duration: lead + around(dice, SESSION) };
}

/** A client and the brokers lose contact for longer than one of its timeouts. */
export function longOutage({ client, detectsClient, duration }: LongFault, dice: Dice): Step {
  const failure = dice.pick([
    { effect: "cut", target: client },
    { effect: "down", target: detectsClient ? client : "brokers" },
  ] as const);
  return { ...failure, at: 0, duration };
}

/**
 * The leader fails while a follower is behind, but still in the ISR. The high watermark exists for this
 * state.
 */
const LAGGING_FOLLOWER: Pattern = {
  weight: 4,
  steps(dice) {
    const at = dice.between(SESSION / 4, SESSION);
    return [
      {
        effect: "cut",
        target: FOLLOWER,
        peers: LEADER,
        at: 0,
        duration: at + around(dice, SESSION / 2),
      },
      { effect: "down", target: LEADER, at, duration: past(dice, SESSION) },
    ];
  },
};

/** Generates the steps of one pattern. The first step starts at 0 and has no trigger. */
export function generatePattern(dice: Dice): Step[] {
  const patterns = [...SITUATIONS.flatMap(({ pattern }) => pattern ?? []), LAGGING_FOLLOWER];
  const deck = patterns.flatMap((pattern) => Array<Pattern>(pattern.weight).fill(pattern));
  // Some plans have only independent faults.
  return dice.pick([...deck, null])?.steps(dice) ?? [];
}
