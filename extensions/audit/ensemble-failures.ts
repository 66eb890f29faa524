/** Decides whether an incident takes away enough ZooKeeper servers for an unknown setting to matter. */
import type { EnsembleFailure } from "../../src/scenario/settings/read-settings.ts";
import { type Attack, hitsMachine, type Incident } from "./incidents.ts";
import { machinesOf } from "./machines.ts";
import { quorumZonesOf, type System } from "./system.ts";

export function canCause(
  failure: EnsembleFailure,
  incident: Incident,
  { cutsPower }: Attack,
  system: System,
): boolean {
  const { size, kind } = system.quorum;
  const counts = kind === "zookeeper" ? failedMembers(incident, system).filter(Boolean) : [];
  const isSizeKnown = !system.guesses.some(
    ({ key, readings }) => key === "cluster.zookeeper" && readings,
  );
  if (failure.of === "power")
    return cutsPower && counts.some((count) => !isSizeKnown || mayForget(count, size));
  const { voters, failed = [] } = failure;
  return counts.some((count) => !isSizeKnown || voters !== size || failed.includes(count));
}

/**
 * True if a leader can be elected without a committed transaction, once so many servers have lost what they
 * had not synced. A majority of survivors has every such transaction, and so has each server of a pair.
 */
function mayForget(failed: number, size: number): boolean {
  return 2 * failed >= size && !(size === 2 && failed === 1);
}

/**
 * Counts the members in each zone or on each machine that the incident can hit. The lost quorum is left out:
 * it only kills processes, and any ensemble can lose its quorum.
 */
function failedMembers(incident: Incident, system: System): number[] {
  if (incident.aim === "zones") {
    const zones = quorumZonesOf(system);
    return zones.map((zone) => zones.filter((other) => other === zone).length);
  }
  if (!hitsMachine(incident)) return [];
  return machinesOf(system)
    .filter(({ brokers }) => brokers.length > 0 || incident.scope === "any machine")
    .map(({ members }) => members.length);
}
