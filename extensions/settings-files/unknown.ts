/** Describes the values that depend on something that is not read or not evaluated. */

import { meaningOf } from "../../src/scenario/settings/names/spelling.ts";
import type { SettingNote, Unknown } from "../../src/scenario/settings/read-settings.ts";
import type { Placed } from "./names/owners.ts";

export type { Unknown };

/** Something that may change any part of the system. */
export const ANYTHING: Unknown = { keys: [] };
/** Something that may add to the system, but leaves the parts that were read as they are. */
export const MORE_PARTS: Unknown = { keys: [], onlyAdds: true };
/** There may be more topics than were read. */
export const MORE_TOPICS: Unknown = { keys: ["topics"] };
export const RACKS: Unknown = { keys: ["cluster.racks"] };
/** ZooKeeper's files leave the voters in doubt, so the brokers' addresses or the containers are counted. */
export const VOTERS: Unknown = { keys: ["cluster.zookeeper"] };

const PROTECTIVE = ["min.insync.replicas", "unclean.leader.election.enable"];

/** The broker settings that protect records, wherever no file states them. */
export const BROKER_SETTINGS: Unknown = {
  keys: [...PROTECTIVE, "default.replication.factor", "offsets.topic.replication.factor"].map(
    (name) => `cluster.config.${name}`,
  ),
  unlessStated: true,
};

/** Like `BROKER_SETTINGS`, for one topic. */
export function topicSettings(topic: string): Unknown {
  return {
    keys: PROTECTIVE.map((name) => `topics[${topic}].config.${name}`),
    unlessStated: true,
  };
}

/** A topic that is created only under a condition. */
export function topicExists(topic: string): Unknown {
  return { keys: [`topics[${topic}].name`] };
}

/** Returns the path of the section that holds an owner's settings. */
export function sectionOf({ place, topic = "*" }: Pick<Placed, "place" | "topic">): string {
  return place === "broker" ? "cluster.config" : `${place}s[${topic}].config`;
}

/** One setting, in any spelling. Returns undefined unless it is simulated. */
export function unknownSetting(
  name: string,
  owner: Pick<Placed, "place" | "topic"> = { place: "broker" },
): Unknown | undefined {
  const meaning = meaningOf(name, owner.place);
  if (meaning === null || !("alias" in meaning)) return undefined;
  return { keys: [`${sectionOf(owner)}.${meaning.alias.key}`] };
}

/** Every command shows `warning`, which says why. An audit also lists the values and tries their readings. */
export function unknownNote(unknown: Unknown, warning: string): SettingNote {
  return { name: "file", key: null, warning, unknown };
}

/** A note about a file that could change anything, but is not applied. */
export function unreadNote(from: string, warning: string): SettingNote {
  return unknownNote({ ...ANYTHING, from }, warning);
}
