/** Watches a trial, and notes which roles each fault's target had and which triggers came before it. */

import { splitPartition } from "../../../src/analysis/shrink/case.ts";
import type { Fault } from "../../../src/faults/plan.ts";
import { watchTrigger } from "../../../src/faults/triggers/index.ts";
import type { Roles } from "../../../src/observe/state/roles.ts";
import { brokerIds } from "../../../src/scenario/cluster/broker-ids.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import { type Micros, SECOND, type SimNode } from "../../../src/sim/index.ts";
import type { Trial } from "../../../src/trial/trial.ts";

/** A trigger that fired shortly before a fault. */
export interface Precursor {
  readonly moment: string;
  /** When it fired. */
  readonly at: Micros;
  /** From this time on, its next firing is the one at `at`. */
  readonly armedAt: Micros;
}

/** The situation in which a fault started. All times are absolute. */
export interface Circumstances {
  /** For each node name, the target expressions that selected that node then, best first. */
  readonly roles: ReadonlyMap<string, readonly string[]>;
  /** Latest first. */
  readonly precursors: readonly Precursor[];
}

/** An event that is older than this is unlikely to be what a fault's timing depends on. */
const RECENT: Micros = 3 * SECOND;

/**
 * Call this before the trial starts. `partitions` are the ones whose roles and triggers matter, such as
 * `orders-0`. The result fills as the trial runs, by the time at which a fault starts.
 */
export function watchCircumstances(
  { world, roles, scenario }: Trial,
  partitions: readonly string[],
): ReadonlyMap<Micros, Circumstances> {
  const latest = new Map<string, Precursor>();
  const byTime = new Map<Micros, Circumstances>();
  let lastChange: Micros = 0;
  for (const moment of momentsOf(scenario, partitions)) {
    watchTrigger(moment, { world, roles }, () => {
      const previous = latest.get(moment);
      if (previous?.at === world.now) return;
      // The last fault that started or ended is the likely cause, so the trigger need not be armed earlier.
      const armedAt = Math.max(lastChange, (previous?.at ?? -1) + 1);
      latest.set(moment, { moment, at: world.now, armedAt });
    });
  }
  world.observers.on("FaultStarted", () => {
    const precursors = [...latest.values()]
      .filter(({ at }) => at < world.now && world.now - at <= RECENT)
      .sort((a, b) => b.at - a.at);
    if (!byTime.has(world.now)) {
      byTime.set(world.now, { roles: rolesByNode(roles, scenario, partitions), precursors });
    }
    lastChange = world.now;
  });
  world.observers.on("FaultEnded", () => {
    lastChange = world.now;
  });
  return byTime;
}

/** Replaces each node of a fault with its role of the given rank. Returns null if none has one. */
export function withRoles(fault: Fault, { roles }: Circumstances, rank: number): Fault | null {
  const replaced = (names: string): string =>
    names
      .split(", ")
      .map((name) => roles.get(name)?.[rank] ?? name)
      .join(", ");
  const peers = "peers" in fault && fault.peers !== null ? { peers: replaced(fault.peers) } : {};
  const changed = { ...fault, target: replaced(fault.target), ...peers };
  return JSON.stringify(changed) === JSON.stringify(fault) ? null : changed;
}

function momentsOf({ cluster }: Scenario, partitions: readonly string[]): string[] {
  return [
    ...partitions.flatMap((partition) => [
      `leader(${partition}) changes`,
      `isr(${partition}) shrinks`,
      `isr(${partition}) grows`,
      `replica(${partition}) truncates`,
    ]),
    "controller changes",
    ...(cluster.zookeeper > 0 ? ["zk-leader changes"] : []),
    ...brokerIds(cluster).map((id) => `b${id} registers`),
  ];
}

function rolesByNode(
  roles: Roles,
  { cluster, consumers }: Scenario,
  partitions: readonly string[],
): Map<string, string[]> {
  const found = new Map<string, string[]>();
  const add = (node: SimNode | null, role: string): void => {
    if (node !== null) found.set(node.name, [...(found.get(node.name) ?? []), role]);
  };
  for (const name of partitions) {
    const { topic, partition } = splitPartition(name);
    add(roles.leader(topic, partition), `leader(${name})`);
  }
  add(roles.controller(), "controller");
  add(roles.zooKeeperLeader(), "zk-leader");
  for (const group of new Set(consumers.flatMap(({ group }) => group ?? []))) {
    add(roles.coordinator(group), `coordinator(${group})`);
  }
  // The servers of a quorum are interchangeable, and real Kafka elects another one than the model.
  const followers = [
    { prefix: "ctl", count: cluster.controllers, role: "any(except(controllers, controller))" },
    { prefix: "zk", count: cluster.zookeeper, role: "any(zk-followers)" },
  ];
  for (const { prefix, count = 0, role } of followers) {
    for (let number = 1; number <= count; number++) {
      const node = roles.node(`${prefix}${number}`);
      if (node !== null && !found.has(node.name)) add(node, role);
    }
  }
  return found;
}
