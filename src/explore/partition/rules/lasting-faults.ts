/** The faults that never heal while their broker keeps its session, and the steps that they prevent. */

import { isControlledShutdown, rackmatesOf, type Step } from "../../../scenario/steps/steps.ts";
import type { State } from "../../engine/search.ts";
import type { Controller } from "./control-planes.ts";
import { NONE } from "./messages.ts";
import { control, fetch, type Take } from "./moves.ts";
import type { Parts } from "./parts.ts";
import { standsFor } from "./premise.ts";
import { isRunning } from "./replica.ts";
import { LONGEST_LOG } from "./replica-rules.ts";

/** A follower may have to truncate twice, copy one record at a time, and then learn the high watermark. */
const ROUNDS_TO_CATCH_UP = LONGEST_LOG + 3;

/** True if the broker can neither fetch nor serve a fetch, although it may be running. */
export function isSeparated({ cutOff, hung }: Controller, broker: number): boolean {
  return cutOff.includes(broker) || hung.includes(broker);
}

export function cutOff(parts: Parts, broker: number): Take {
  return lastingFault(parts, broker, control(parts, { kind: "cut-off", broker }));
}

export function hangDisk(parts: Parts, broker: number): Take {
  const delay = control(parts, { kind: "delay", broker });
  const hang = control(parts, { kind: "hang-disk", broker });
  return lastingFault(parts, broker, (state) => {
    // The broker's metadata may be delayed already.
    delay(state);
    return hang(state);
  });
}

/** Like a stall, the step lasts until the leaders have looked for followers that lag. The others keep up. */
function lastingFault(parts: Parts, broker: number, begin: Take): Take {
  const fetches = parts.brokers.map((follower) => fetch(parts, follower));
  const check = parts.replicas.input({ kind: "check-isr" });
  const silences = parts.brokers.map((follower) =>
    parts.replicas.input({ kind: "follower-silent", follower }),
  );
  const fetchAll = (state: State): void => {
    for (const id of parts.brokers) if (reachesLeader(parts, state, id)) fetches[id - 1]?.(state);
  };
  const toAll = (state: State, inputs: typeof silences): void => {
    for (const id of parts.brokers) for (const input of inputs) parts.toReplica(state, id, input);
  };
  const wait = sparingHung(parts, (state) => {
    for (let round = 0; round < ROUNDS_TO_CATCH_UP; round++) fetchAll(state);
    toAll(state, [check, ...silences]);
    fetchAll(state);
    toAll(state, [check]);
    return true;
  });
  return (state) => parts.summaryIn(state, broker).process === "up" && begin(state) && wait(state);
}

/** Returns the move for a search that has lasting faults. */
export function underLastingFaults(parts: Parts, step: Step, take: Take): Take {
  const spared = sparingHung(parts, take);
  return (state) => {
    const { cutOff: cut, hung } = parts.controllerIn(state);
    if (cut.length + hung.length === 0) return take(state);
    return !isPrevented(parts, state, step) && spared(state);
  };
}

/** Returns a move in which the followers that cannot reach their leader fall behind. */
export function silenceUnreachable(parts: Parts): Take {
  const silences = parts.brokers.map((follower) => ({
    follower,
    input: parts.replicas.input({ kind: "follower-silent", follower }),
  }));
  return (state) => {
    const controller = parts.controllerIn(state);
    for (const { follower, input } of silences) {
      const isGone =
        !isRunning(parts.summaryIn(state, follower)) || isSeparated(controller, follower);
      for (const leader of parts.brokers)
        if (isGone || isSeparated(controller, leader)) parts.toReplica(state, leader, input);
    }
    return true;
  };
}

function isPrevented(parts: Parts, state: State, { kind, brokers }: Step): boolean {
  const { hung } = parts.controllerIn(state);
  const [first = NONE] = brokers;
  const targets = standsFor("rack", kind) ? rackmatesOf(first, parts.claim.racks) : brokers;
  if (kind !== "reassign" && targets.some((broker) => hung.includes(broker))) return true;
  switch (kind) {
    case "fetch":
    case "delay-response":
    case "late-response":
      return !reachesLeader(parts, state, first);
    // The fault has outlasted the fetches that were in flight.
    case "late-fetch":
      return true;
    // A KRaft broker's controlled shutdown would wait for the hung broker for good.
    case "stop":
      return (
        hung.length > 0 && parts.claim.isKRaft && isControlledShutdown({ kind }, parts.claim.broker)
      );
    case "next-batch":
      return hung.includes(parts.clientsIn(state).pipeline?.broker ?? NONE);
    default:
      return false;
  }
}

function reachesLeader(parts: Parts, state: State, follower: number): boolean {
  const controller = parts.controllerIn(state);
  const leader = parts.summaryIn(state, follower).fetchesFrom;
  return !isSeparated(controller, follower) && !isSeparated(controller, leader);
}

/** A broker whose disk hangs reacts to nothing, not even to its timers. */
function sparingHung(parts: Parts, take: Take): Take {
  return (state) => {
    const { hung } = parts.controllerIn(state);
    const before = hung.map((broker) => state[broker] as number);
    const isPossible = take(state);
    for (const [index, broker] of hung.entries()) state[broker] = before[index] as number;
    return isPossible;
  };
}
