/** One rule for each kind of step. A kind without a rule does not compile. */

import {
  brokerCount,
  checkpointWait,
  type FaultStepKind,
  isFault,
  isTimeoutStep,
  type Step,
  type StepKind,
  type TimeoutStepKind,
} from "../../../scenario/steps/steps.ts";
import type { Move } from "../../engine/search.ts";
import type { Claim } from "./claim.ts";
import { cutOff, hangDisk, underLastingFaults } from "./lasting-faults.ts";
import { NONE } from "./messages.ts";
import * as moves from "./moves.ts";
import type { Parts } from "./parts.ts";
import { hasLastingFaults } from "./premise.ts";
import type { Crash } from "./replica-rules.ts";

/** The other kinds have their moves in `timeout-moves.ts`. */
export type UntimedKind = Exclude<StepKind, TimeoutStepKind>;

export interface StepRule {
  /** Creates the move for the brokers that the step names. */
  move(parts: Parts, broker: number, other: number): moves.Take;
  /**
   * True if it waits for a session or a timer. The session of a broker that has restarted would end
   * first.
   */
  readonly isSlow: boolean | ((claim: Claim) => boolean);
  /** If this returns false, the step could change nothing, and a search leaves it out. */
  applies?(claim: Claim): boolean;
}

interface FaultRule extends StepRule {
  /** The leaders that it can neither replace, nor disturb a producer that writes to them. */
  readonly spares: "every-leader" | "other-leaders" | "no-leader";
}

const crash = (how: Crash): FaultRule => ({
  move: (parts, broker) => moves.crash(parts, broker, how),
  isSlow: true,
  spares: "other-leaders",
});

const crashRack = (how: Crash): FaultRule => ({
  move: (parts, broker) => moves.crashRack(parts, broker, how),
  isSlow: true,
  spares: "no-leader",
});

/** Among paths of the same length, a search prefers the steps that come first. */
export const STEP_RULES: {
  readonly [Kind in UntimedKind]: Kind extends FaultStepKind ? FaultRule : StepRule;
} = {
  write: { move: moves.write, isSlow: false },
  "write-two": { move: moves.writeTwo, isSlow: false },
  "next-batch": { move: moves.nextBatch, isSlow: false },
  retry: { move: moves.retry, isSlow: false },
  fetch: { move: moves.fetch, isSlow: false },
  "alter-isr": { move: moves.alterIsr, isSlow: false },
  "check-isr": {
    move: moves.checkIsr,
    isSlow: true,
    // Kafka removes only the followers that a stall has left behind, and a stall includes the check.
    applies: ({ variant }) => variant?.variant.leaveIsr !== undefined,
  },
  checkpoint: {
    move: moves.checkpoint,
    isSlow: true,
    // Kafka itself does nothing with a restored high watermark that its checkpoint could make unsafe.
    applies: ({ variant, broker }) =>
      (variant?.variant.truncate ?? variant?.variant.followerHighWatermark) !== undefined &&
      checkpointWait(broker) !== null,
  },
  restart: { move: moves.restart, isSlow: true },
  reconnect: { move: moves.reconnect, isSlow: true },
  register: { move: moves.register, isSlow: false },
  resume: {
    move: (parts, broker) => moves.control(parts, { kind: "resume", broker }),
    isSlow: false,
  },
  "late-metadata": { move: moves.lateMetadata, isSlow: false, applies: ({ isKRaft }) => !isKRaft },
  "late-response": { move: moves.lateResponse, isSlow: false },
  "late-fetch": { move: moves.lateFetch, isSlow: false },
  rebalance: { move: moves.rebalance, isSlow: false, applies: ({ rebalances }) => rebalances },
  reassign: {
    move: (parts, from, to) => moves.control(parts, { kind: "reassign", from, to }),
    isSlow: false,
  },
  "cancel-reassignment": {
    move: (parts) => moves.control(parts, { kind: "cancel-reassignment" }),
    isSlow: false,
  },
  kill: crash("kill"),
  stall: { move: moves.stall, isSlow: true, spares: "every-leader" },
  isolate: { move: moves.isolate, isSlow: true, spares: "other-leaders" },
  stop: {
    ...crash("stop"),
    // Without a controlled shutdown, a KRaft controller notices a stop only when the session ends.
    isSlow: ({ isKRaft, broker }) => isKRaft && !broker["controlled.shutdown.enable"],
  },
  "fast-restart": { move: moves.fastRestart, isSlow: true, spares: "other-leaders" },
  elect: {
    move: (parts) => moves.control(parts, { kind: "elect" }),
    isSlow: false,
    spares: "no-leader",
  },
  "delay-metadata": {
    move: (parts, broker) => moves.control(parts, { kind: "delay", broker }),
    isSlow: false,
    spares: "every-leader",
  },
  "delay-response": { move: moves.delayResponse, isSlow: false, spares: "other-leaders" },
  "lose-response": { move: moves.loseResponse, isSlow: false, spares: "no-leader" },
  "change-controller": {
    move: (parts) => moves.control(parts, { kind: "change-controller" }),
    isSlow: true,
    spares: "every-leader",
  },
  "power-off": crash("power-off"),
  "wipe-disk": crash("wipe-disk"),
  "kill-rack": crashRack("kill"),
  "power-off-rack": crashRack("power-off"),
  "cut-off": {
    move: cutOff,
    isSlow: true,
    spares: "no-leader",
    applies: ({ replicas }) => replicas.length > 1,
  },
  "hang-disk": { move: hangDisk, isSlow: true, spares: "no-leader" },
};

export function movesOf(parts: Parts): Move<Step>[] {
  return (Object.keys(STEP_RULES) as UntimedKind[])
    .filter((kind) => STEP_RULES[kind].applies?.(parts.claim) !== false)
    .flatMap((kind) => movesOfKind(parts, kind));
}

export function movesOfKind(parts: Parts, kind: UntimedKind): Move<Step>[] {
  const { claim } = parts;
  const { move, isSlow } = STEP_RULES[kind];
  const waits = typeof isSlow === "boolean" ? isSlow : isSlow(claim);
  return stepsAmong(kind, parts.brokers).map((step) => {
    const [broker = NONE, other = NONE] = step.brokers;
    const plain = onceAssigned(parts, step, move(parts, broker, other));
    const take = hasLastingFaults(claim.premise) ? underLastingFaults(parts, step, plain) : plain;
    const slowly: moves.Take = (state) =>
      parts.controllerIn(state).restarted === NONE && take(state);
    return { step, isFault: isFault(step), take: waits ? slowly : take };
  });
}

/** No fault hits the new broker before its first reassignment. */
function onceAssigned(parts: Parts, step: Step, take: moves.Take): moves.Take {
  if (!isFault(step) || step.brokers.every((id) => parts.claim.replicas.includes(id))) return take;
  return (state) => parts.controllerIn(state).reassignments > 0 && take(state);
}

/** Every step of one kind that names distinct brokers. */
export function stepsAmong(kind: StepKind, replicas: readonly number[]): Step[] {
  let lists: number[][] = [[]];
  for (let named = 0; named < brokerCount(kind); named++) {
    lists = lists.flatMap((list) =>
      replicas.filter((id) => !list.includes(id)).map((id) => [...list, id]),
    );
  }
  return lists.map((brokers) => ({ kind, brokers }));
}

export function spares({ kind, brokers }: Step, leader: number): boolean {
  if (isTimeoutStep(kind)) return false;
  const rule = STEP_RULES[kind];
  if (!("spares" in rule)) return false;
  return (
    rule.spares === "every-leader" || (rule.spares === "other-leaders" && !brokers.includes(leader))
  );
}
