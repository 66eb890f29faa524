/**
 * A pattern is a situation whose faults name an effect instead of a kind, so that a property can play it with
 * the kinds and targets that its user allows. Its times are in microseconds, and suit `timeouts: fast`.
 */
import { actsLike } from "../../faults/alike.ts";
import { type FaultKind, isFaultKind, MODEL_FAULT_KINDS } from "../../faults/plan.ts";
import { MILLISECOND, type Micros } from "../../sim/index.ts";
import { TIMEOUTS } from "../cluster/timeouts.ts";
import type { TimedFault } from "./incident.ts";
import type { Dice } from "./schedule.ts";
import type { Stage } from "./stage.ts";

/** One fault of a pattern. The generator picks its kind from those that the user allows. */
export interface Step {
  /**
   * `down` takes a process out of service, `crash` also erases its memory, `cut` blocks its links, `degrade`
   * does anything else, and `any` is any of them.
   */
  readonly effect: "down" | "crash" | "cut" | "degrade" | "any";
  /** A target expression, `consumer`, `producer` or `coordinator`. */
  readonly target: string;
  /** Counted from the start of the pattern. */
  readonly at: Micros;
  readonly duration: Micros;
  /** For `cut`. The default is every other node, in both directions. */
  readonly peers?: string | undefined;
  readonly direction?: "in" | "out";
  /** A trigger that replaces `at`, if the user allows it. */
  readonly when?: string | undefined;
  /** The trigger only counts from `at` on. */
  readonly isArmedLate?: boolean;
}

export interface Pattern {
  /** How often a property draws it, relative to the other patterns. */
  readonly weight: number;
  /** The first step starts at 0 and has no trigger. */
  steps(dice: Dice): Step[];
}

export const DOWN: readonly FaultKind[] = ["kill", "pause", "stop", "power-off", "wipe-disk"];
export const CUT: readonly FaultKind[] = ["partition", "clog"];

/** The kinds that have the effect that a step of a pattern needs. */
export const EFFECTS: { readonly [Effect in Step["effect"]]: readonly FaultKind[] } = {
  down: DOWN,
  crash: ["kill", "power-off", "fast-restart"],
  cut: CUT,
  degrade: MODEL_FAULT_KINDS.filter((kind) => !actsLike(kind, ...DOWN, ...CUT)),
  any: MODEL_FAULT_KINDS,
};

const { broker, producer, consumer } = TIMEOUTS.fast;
const micros = (milliseconds: number | undefined): Micros => (milliseconds as number) * MILLISECOND;

/** The controller notices a dead broker. */
export const SESSION = micros(broker["broker.session.timeout.ms"]);
/** A leader removes a silent follower. It checks twice per `replica.lag.time.max.ms`. */
export const LAG = 1.5 * micros(broker["replica.lag.time.max.ms"]);
/** A producer gives up on a request and retries it. */
export const REQUEST = micros(producer["request.timeout.ms"]);
/** A coordinator removes a silent member. */
export const MEMBER = micros(consumer["session.timeout.ms"]);

export const LEADER = "leader(orders-0)";
export const FOLLOWER = "any(followers(orders-0))";
export const FOLLOWERS = "followers(orders-0)";
export const ISR = "isr(orders-0)";

/** Long enough for the timeout to expire and the cluster to react. */
export const past = (dice: Dice, timeout: Micros): Micros =>
  timeout + dice.between(SESSION / 3, SESSION);
/** The timeout may or may not expire. */
export const around = (dice: Dice, timeout: Micros): Micros =>
  dice.between(timeout / 2, 1.5 * timeout);

export function asPattern(
  weight: number,
  steps: Pattern["steps"],
): { pattern: Pattern; play(stage: Stage): void } {
  return {
    pattern: { weight, steps },
    play(stage) {
      for (const step of steps(stage.dice)) playStep(stage, step);
    },
  };
}

function playStep(stage: Stage, { effect, target, peers, direction, when, ...times }: Step): void {
  const [at, length] = [times.at, times.duration].map((time) => Math.ceil(time / MILLISECOND)) as [
    number,
    number,
  ];
  const kinds = { cut: CUT, crash: ["kill"] }[effect as string] ?? ["kill", "pause", "stop"];
  stage.fault(when && !times.isArmedLate ? 0 : at, {
    [stage.pick(...kinds)]: aimed(stage, target),
    ...(effect === "cut" && peers && { peers: aimed(stage, peers) }),
    ...(direction && { direction }),
    ...(when && { when: aimed(stage, when) }),
    for: `${length}ms`,
  });
  stage.length = Math.max(stage.length, at + length);
}

function aimed({ shape, topic, group }: Stage, text: string): string | undefined {
  if (text === "producer") return shape.producers[0];
  if (text === "consumer") return group.members[0];
  if (text === "coordinator") return `coordinator(${group.name})`;
  return text.replace("(orders-", `(${topic.name}-`);
}

/** Turns a fault that stops a node or blocks its links into a step. */
export function stepOf(fault: TimedFault): Step {
  const kind = Object.keys(fault).find(isFaultKind) as FaultKind;
  const sides = { target: String(fault[kind]), peers: fault["peers"] as string | undefined };
  return {
    effect: actsLike(kind, ...DOWN) ? "down" : "cut",
    ...sides,
    at: fault.at,
    duration: fault.for,
  };
}
