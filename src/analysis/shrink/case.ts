/**
 * The unit of shrinking: a seed and a resolved scenario with explicit faults, records and replicas.
 *
 * Everything is scenario data, with times relative to the start of the load, so a case is also a
 * scenario file that later versions can run. The passes choose which reductions to try, and
 * attempt.ts runs them.
 */
import type { Fault } from "../../faults/plan.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { Fingerprint, formatDuration, type Micros, parseDuration } from "../../sim/index.ts";
import type { Timing } from "../twins/twin.ts";

export interface Case {
  /** Has no nemesis. All faults are in `faults` and name their targets. */
  readonly scenario: Scenario;
  readonly seed: string;
  /** Each fault's index in the original list of explicit faults. */
  readonly origins: readonly number[];
  /** A case with another timing is only a probe. It never becomes the best one. */
  readonly timing?: Timing;
}

export type Producer = Scenario["producers"][number];
export type Send = NonNullable<Producer["sends"]>[number];
export type Topic = Scenario["topics"][number];

/** Patches a case's scenario, leaving the faults unchanged. */
export function withScenario(from: Case, patch: Partial<Scenario>): Case {
  return { ...from, scenario: { ...from.scenario, ...patch } };
}

/** Equal for cases that run the same trial. A case itself can list thousands of records. */
export function digestOf({ scenario, seed, timing }: Case): string {
  const text = JSON.stringify([scenario, seed, timing]);
  const digest = new Fingerprint();
  for (let i = 0; i < text.length; i++) digest.add(text.charCodeAt(i), i);
  return digest.toString();
}

export function withSeed(from: Case, seed: string): Case {
  return { ...from, seed };
}

/** Maps the faults, dropping those for which `change` returns null. */
export function withFaults(from: Case, change: (fault: Fault, i: number) => Fault | null): Case {
  const faults: Fault[] = [];
  const origins: number[] = [];
  from.scenario.faults.forEach((fault, i) => {
    const changed = change(fault, i);
    if (changed === null) return;
    faults.push(changed);
    origins.push(from.origins[i] as number);
  });
  return { ...from, origins, scenario: { ...from.scenario, faults } };
}

/** An explicit record and the producer group that sends it. */
export interface PlacedSend {
  readonly producer: number;
  readonly send: Send;
}

export function sendsOf({ scenario }: Case): PlacedSend[] {
  const placed: PlacedSend[] = [];
  scenario.producers.forEach(({ sends }, producer) => {
    for (const send of sends ?? []) placed.push({ producer, send });
  });
  placed.sort((a, b) => sendTime(a.send) - sendTime(b.send) || a.producer - b.producer);
  return placed;
}

/** Keeps only these records. Rate-based producers are unchanged. */
export function withSends(from: Case, placed: readonly PlacedSend[]): Case {
  const producers = from.scenario.producers.map((group, i): Producer => {
    if (group.sends === undefined) return group;
    const sends: Send[] = [];
    for (const { producer, send } of placed) if (producer === i) sends.push(send);
    return { ...group, sends };
  });
  return withScenario(from, { producers });
}

export function mapSends(from: Case, change: (send: Send) => Send): Case {
  const placed = sendsOf(from).map(({ producer, send }) => ({ producer, send: change(send) }));
  return withSends(from, placed);
}

export function sendTime({ at }: Send): Micros {
  return parseDuration(at) as Micros;
}

/** Splits `orders-3` into topic and partition number. */
export function splitPartition(name: string): {
  readonly topic: string;
  readonly partition: number;
} {
  const dash = name.lastIndexOf("-");
  return { topic: name.slice(0, dash), partition: Number(name.slice(dash + 1)) };
}

export function durationOf({ scenario }: Case): Micros {
  return parseDuration(scenario.duration) as Micros;
}

export function withDuration(from: Case, duration: Micros): Case {
  return withScenario(from, { duration: formatDuration(duration) });
}

/** Returns the node names on both sides of a fault. */
export function namesIn(fault: Fault): string[] {
  const peers = "peers" in fault ? fault.peers : null;
  return [...fault.target.split(", "), ...(peers === null ? [] : peers.split(", "))];
}

/** Renames a fault's nodes. Null removes a node, and removing a side's last node removes the fault. */
export function renamed(fault: Fault, rename: (name: string) => string | null): Fault | null {
  const side = (text: string): string | null => {
    const names: string[] = [];
    for (const name of text.split(", ")) {
      const other = rename(name);
      if (other !== null) names.push(other);
    }
    return names.length === 0 ? null : names.join(", ");
  };
  const target = side(fault.target);
  if (target === null) return null;
  if (!("peers" in fault) || fault.peers === null) return { ...fault, target };
  const peers = side(fault.peers);
  if (peers === null || (peers === target && !peers.includes(","))) return null;
  return { ...fault, target, peers };
}
