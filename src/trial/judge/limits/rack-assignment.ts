/**
 * Kafka's assignors prefer a member in a rack that has a replica (KIP-881), and the model's do not. That
 * changes nothing for a topic that has a replica in every rack.
 */
import { effectsOf } from "../../../faults/plan.ts";
import { type SettingNote, warningNote } from "../../../scenario/settings/read-settings.ts";
import { groupBy } from "../../../util/group-by.ts";
import type { Course } from "./course.ts";

export function rackAssignmentNotes({ scenario, written }: Course): SettingNote[] {
  const { cluster, consumers, topics, capacity, clients } = scenario;
  const racks = new Set(cluster.racks);
  const linksDiffer = capacity !== undefined || written.some(({ fault }) => effectsOf(fault).link);
  if (racks.size < 2 || !linksDiffer || clients !== undefined) return [];
  const isPartial = topics.some(({ replicationFactor }) => replicationFactor < racks.size);
  const members = consumers.filter(({ group, protocol }) => group && protocol !== "consumer");
  const spread = [...groupBy(members, ({ group }) => group)].find(
    ([, own]) => new Set(own.flatMap(({ config }) => config["client.rack"] || [])).size > 1,
  );
  if (!isPartial || spread === undefined) return [];
  const text = `Kafka would assign the partitions of the group ${spread[0]} by client.rack, which is not simulated, so its fetches may take other links`;
  const remedy = "Add --clients java, or give every topic a replica in each rack";
  return [warningNote("client.rack", text, { bearsOn: ["lag", "outage"], remedy })];
}
