/**
 * What a dangerous moment is: one value that says how it is watched, how a fault waits for it, and how the
 * nemesis strikes there. `index.ts` lists them all.
 *
 * A moment is a change, not a state: it comes when the observation says so, again each time that it is true
 * anew. What is read of roles is what the cluster has committed.
 */
import type { KafkaObservation } from "../../model/kafka/observations.ts";
import type { ZooKeeperObservation } from "../../model/zookeeper/observations.ts";
import type { Roles } from "../../observe/state/roles.ts";
import { MILLISECOND, type Micros, type World } from "../../sim/index.ts";
import type { Span, StrikeContext } from "../draws.ts";
import type { Fault, FaultKind } from "../plan.ts";

export type Kafka<K extends KafkaObservation["kind"]> = Extract<KafkaObservation, { kind: K }>;
export type ZooKeeper<K extends ZooKeeperObservation["kind"]> = Extract<
  ZooKeeperObservation,
  { kind: K }
>;

/** Where a moment is watched. */
export interface Scene {
  readonly world: World;
  readonly roles: Roles;
}

/** How a fault waits for it: `when: isr(orders-0) is 1`. */
export interface When<E> {
  /** An example, which tells how it is written. */
  readonly form: string;
  readonly description: string;
  readonly pattern: RegExp;
  /** Whether it is this one that is meant. `words` is what the pattern has found; absent: any. */
  is?(words: readonly string[], scene: Scene): (event: E) => boolean;
}

/** How often a moment is used. Some come by the thousand, elections are few. */
export interface Rate {
  /** So many of a thousand: one of the two is drawn. */
  readonly perMille: readonly [number, number];
  /** They are counted off, so that a moment that is let pass costs no draw. */
  readonly counted?: true;
}

export const BY_THE_THOUSAND: Rate = { perMille: [2, 10], counted: true };
export const OFTEN: Rate = { perMille: [10, 50], counted: true };
/** Many trials have none. */
export const SELDOM: Rate = { perMille: [700, 1000] };

/** Why the nemesis strikes there, and how. */
export interface Danger<E> {
  readonly name: string;
  /** What is going on, and whom it strikes. */
  readonly description: string;
  /** Kinds it may strike with. */
  readonly kinds: readonly FaultKind[];
  /** It strikes with these as well, whether they are on or off in this seed. */
  readonly needs?: readonly FaultKind[];
  /** Longest time from the moment to the strike. */
  readonly within: Micros;
  readonly spans: readonly Span[];
  readonly rate?: Rate;
  /** Only an eager nemesis waits for it. */
  readonly eager?: true;
  /** Only where there are transactions. */
  readonly transactions?: true;
  /** Of applications: only where they may be struck. */
  readonly applications?: true;
  /** There is none behind the other control plane. */
  readonly only?: "zookeeper" | "kraft";
  /** Whom it strikes: a target expression. */
  whom(event: E, scene: Scene, context: StrikeContext): string;
  /** All faults of the strike, where it is more than one. */
  faults?(event: E, at: Micros, context: StrikeContext): Fault[];
}

export interface Moment<E = unknown> {
  /** Calls `come` each time. That is within an observation: it must change nothing. */
  watch(scene: Scene, come: (event: E) => void, words: readonly string[]): void;
  readonly when?: When<E>;
  readonly danger?: Danger<E>;
}

/** Lets the compiler see that all parts of a moment speak of the same event. */
export function moment<E>(definition: Moment<E>): Moment {
  return definition as Moment;
}

/** A node by its id, as a target. */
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

/** So many milliseconds. */
export const ms = (count: number): Micros => count * MILLISECOND;

const PARTITION = "([A-Za-z0-9._-]+)-(\\d+)";

/** `isr(orders-0) shrinks`: the name of a role, and what becomes of it. */
export function ofPartition(role: string, becomes: string): RegExp {
  return new RegExp(`^${role}\\(${PARTITION}\\) ${becomes}$`);
}

interface OfPartition {
  readonly topic: string;
  readonly partition: number;
}

/** Whether a fact is about the partition that the words name. */
export function isOf([topic, partition]: readonly string[]): (fact: OfPartition) => boolean {
  return (fact) => fact.topic === topic && fact.partition === Number(partition);
}
