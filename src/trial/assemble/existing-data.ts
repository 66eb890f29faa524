/** Gives the topics their existing data while the cluster boots. */

import { STAGING_DIRECTORY, stageExistingData } from "../../model/kafka/log/existing-segments.ts";
import { brokerName } from "../../observe/state/roles.ts";
import {
  hasExistingData,
  type Layout,
  layoutsOf,
  whyOnlyInModel,
} from "../../scenario/cluster/existing-data.ts";
import { MILLISECOND } from "../../sim/index.ts";
import type { TrialParts } from "../extension.ts";
import type { Participant } from "../participant.ts";

/** `hasOutsiders` says that external clients can connect. */
export function existingDataParticipants(parts: TrialParts, hasOutsiders: boolean): Participant[] {
  const { cluster, scenario } = parts;
  if (!hasExistingData(scenario)) return [];
  if (cluster.real !== undefined || hasOutsiders) {
    parts.unknown(whyOnlyInModel(hasOutsiders ? "external clients" : "real Kafka"));
    return [];
  }
  const { world, view, brokers } = cluster;
  /** A topic that is created again later gets nothing. */
  const unassigned = new Map<string, Layout>();
  for (const topic of scenario.topics) {
    for (const [partition, layout] of layoutsOf(scenario, topic).entries())
      if (layout.bytes > 0) unassigned.set(`${topic.name}-${partition}`, layout);
  }
  view.onAssigned(({ name, assignment }) => {
    const layout = unassigned.get(name);
    if (layout === undefined || assignment === null) return;
    unassigned.delete(name);
    const { bytes, batchBytes, spanMs, activeFrom, batchesPerSegment } = layout;
    const newest = world.startDate + Math.floor(world.now / MILLISECOND);
    // Kafka takes a negative timestamp for a missing one.
    const data = { bytes, batchBytes, newest, spanMs: Math.min(spanMs, newest), activeFrom };
    const names = assignment.replicas.map(brokerName);
    for (const { disk } of brokers.filter((node) => names.includes(node.name)))
      stageExistingData(disk, name, { data, batchesPerSegment });
  });
  const pending = (): string | null => {
    const isWaiting =
      unassigned.size > 0 || brokers.some(({ disk }) => disk.list(STAGING_DIRECTORY).length > 0);
    return isWaiting ? "not all replicas have their existing data" : null;
  };
  return [{ pending }];
}
