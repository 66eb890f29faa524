/**
 * A trigger is one value that defines how it is detected, how a fault waits for it, and how the
 * nemesis uses it. `index.ts` lists them all.
 *
 * A trigger is a change, not a state, so it fires again each time its condition becomes true. Roles
 * are read from the cluster's committed state.
 */
import type { Roles } from "../../observe/state/roles.ts";
import { MILLISECOND, type Micros, type World } from "../../sim/index.ts";
import type { Fault, FaultKind } from "../plan.ts";
import type { Span, StrikeContext } from "../sampler.ts";

/** What a trigger can observe. */
export interface Scene {
  readonly world: World;
  readonly roles: Roles;
}

/** How a fault waits for it: `when: isr(orders-0) is 1`. */
export interface When<E> {
  /** An example of the notation. */
  readonly form: string;
  readonly description: string;
  readonly pattern: RegExp;
  /** Builds a filter from the pattern's captures. Without it, every event matches. */
  is?(captures: readonly string[], scene: Scene): (event: E) => boolean;
}

/**
 * How often the nemesis acts on a trigger. Appends happen by the thousand, while elections are
 * rare.
 */
export interface Rate {
  /** Two rates, in thousandths. Each trial uses one of them. */
  readonly perMille: readonly [number, number];
  /** Counts events down to the next fault, so that a skipped event consumes no randomness. */
  readonly counted?: true;
}

export const BY_THE_THOUSAND: Rate = { perMille: [2, 10], counted: true };
export const OFTEN: Rate = { perMille: [10, 50], counted: true };
/** For triggers that many trials never reach. */
export const SELDOM: Rate = { perMille: [700, 1000] };

/** How the nemesis uses a trigger. */
export interface Danger<E> {
  readonly name: string;
  /** What is happening, and which nodes are targeted. */
  readonly description: string;
  /** The kinds of fault that it may inject. */
  readonly kinds: readonly FaultKind[];
  /** Kinds that it injects as well, even if they are off for this seed. */
  readonly needs?: readonly FaultKind[];
  /** The longest delay from the trigger to the fault. */
  readonly within: Micros;
  readonly spans: readonly Span[];
  readonly rate?: Rate;
  /** Only an eager nemesis uses it. */
  readonly eager?: true;
  /** Used only in scenarios with transactions. */
  readonly transactions?: true;
  /** Used only if applications may be targeted. */
  readonly applications?: true;
  /** Used only with this control plane. */
  readonly only?: "zookeeper" | "kraft";
  /** Returns a target expression. */
  targetOf(event: E, scene: Scene, context: StrikeContext): string;
  /** Generates the faults, if the trigger injects more than one. */
  faults?(event: E, at: Micros, context: StrikeContext): Fault[];
}

export interface TriggerDefinition<E = unknown> {
  /**
   * Calls `fire` each time the trigger fires. The call happens inside a listener, so it must not
   * change the world.
   */
  watch(scene: Scene, fire: (event: E) => void, captures: readonly string[]): void;
  readonly when?: When<E>;
  readonly danger?: Danger<E>;
}

/** Makes the compiler check that all parts of a trigger use the same event type. */
export function defineTrigger<E>(definition: TriggerDefinition<E>): TriggerDefinition {
  return definition as TriggerDefinition;
}

/** The name of a node, for use as a target. */
export function nameOf(node: number, { world }: Scene): string {
  return world.node(node).name;
}

export const CRASHES: readonly FaultKind[] = [
  "kill",
  "power-off",
  "pause",
  "fast-restart",
  "partition",
];
export const DOWN: readonly Span[] = ["blink", "short", "around"];

export const ms = (count: number): Micros => count * MILLISECOND;

const PARTITION = "([A-Za-z0-9._-]+)-(\\d+)";

/** The pattern for a trigger such as `isr(orders-0) shrinks`. */
export function ofPartition(role: string, becomes: string): RegExp {
  return new RegExp(`^${role}\\(${PARTITION}\\) ${becomes}$`);
}

interface OfPartition {
  readonly topic: string;
  readonly partition: number;
}

/** Matches observations about the captured topic and partition. */
export function isOf([topic, partition]: readonly string[]): (fact: OfPartition) => boolean {
  return (fact) => fact.topic === topic && fact.partition === Number(partition);
}
