/** One setting that a user would change, and where. */

import {
  type SettingOwner,
  type Settings,
  type SettingValue,
  UNCLEAN,
} from "../../src/advice/settings.ts";
import { groupBy } from "../../src/util/group-by.ts";
import type { Defined } from "../settings-files/system/readings.ts";
import { UNSAFE_READING } from "../settings-files/system/unknowns.ts";
import { keyIn } from "../settings-files/text/syntax.ts";
import { COUNTS, nodePlaces } from "./growth.ts";
import type { Place } from "./place.ts";
import type { Client, System, Topic } from "./system.ts";

export interface Edit extends Place {
  /** Kafka's name for it, or the name of a scenario's field. */
  readonly setting: string;
  readonly value: SettingValue;
  readonly owner: SettingOwner;
  /** The topics that it is for. */
  readonly topics?: readonly string[];
  /** True if it has to be repeated for each broker. */
  readonly isPerBroker?: boolean;
  /** True if dedicated controllers need it too. */
  readonly isForControllers?: boolean;
  /** True if it is a setting of the ZooKeeper servers. */
  readonly isForZooKeeper?: boolean;
  /** True if the client's library is a guess, so that none of the files is known to configure it. */
  readonly isGuess?: boolean;
  /** The files of the other nodes, which need the same edit. */
  readonly alsoIn?: readonly Place[];
}

/** The setting of an edit that moves replicas, which no file can do. */
export const PLACEMENT = "placement";
/** The setting of an edit that brings brokers and replicas back. Its value lists the brokers. */
export const RECOVERY = "inSync";
/** The setting of an edit that moves members of the quorum to other zones. */
export const QUORUM_ZONES = "quorumZones";
/** The setting of an edit that moves servers off a machine that they share. Its value lists the machines. */
export const MACHINES = "machines";

/** These fields of a scenario are not Kafka settings. */
const FIELDS = [...COUNTS, "storage", "replicationFactor"];

/** These may come from a file that does not configure the brokers. */
const OF_QUORUM = /^cluster\.(zookeeper|controllers|combined)/;

/** These matter on a KRaft controller, whether or not its file has them yet. */
const OF_CONTROLLERS = ["log.dirs", UNCLEAN];

const NOWHERE: Place = { file: null, line: null };

/** Finds the line that sets `setting`, or else the file that has the owner's other settings. */
function placeOf({ origins, syntax = {} }: Defined, setting: string): Place {
  const written = origins.filter(
    ({ isDefault, name, line }) => !isDefault && (name !== UNSAFE_READING || line),
  );
  const own = written.findLast(({ key }) => key.endsWith(`.${setting}`));
  if (own !== undefined) {
    const { from: file = null, name = setting, line = null } = own;
    return { file, line, ...(![setting, UNSAFE_READING].includes(name) && { spelling: name }) };
  }
  const beside =
    written.findLast(({ key }) => key.includes(".config.")) ??
    written.findLast(({ key }) => key === "cluster.brokers") ??
    written.findLast(({ key }) => !OF_QUORUM.test(key)) ??
    origins.find((one) => one.from !== "--client" && one.name !== UNSAFE_READING);
  const place = { file: syntax.file ?? beside?.from ?? null, line: null };
  const field = syntax.keys?.[setting];
  if (field !== undefined) return { ...place, spelling: field };
  if (FIELDS.includes(setting)) return place;
  const name = setting === "racks" ? "broker.rack" : setting;
  const [spelling, { section }] = [keyIn(syntax, name), syntax];
  return { ...place, ...(spelling !== name && { spelling }), ...(section && { section }) };
}

/** Returns the places of a cluster's setting. Nodes that are configured one by one each have their own. */
function placesOf(system: System, setting: string, value: Edit["value"]): Place[] {
  const { nodeFiles } = system;
  const common = placeOf(system, setting);
  if (COUNTS.includes(setting)) return byFile(nodePlaces(system, setting, Number(value), common));
  if (setting === "storage") {
    const { ephemeralIn = [common.file] } = system.deployment;
    return byFile(ephemeralIn.map((file) => ({ ...common, file })));
  }
  // An operator has one section for all of its pools.
  const nodes = nodeFiles.length > 1 && system.syntax?.section === undefined ? nodeFiles : [];
  const places = nodes.flatMap((node): Place | [] => {
    const place = placeOf(node, setting);
    const isNeeded = node.hasBrokers || place.line !== null || OF_CONTROLLERS.includes(setting);
    return isNeeded ? { ...place, file: place.file ?? node.file } : [];
  });
  // A file without nodes may have had the last word.
  if (common.line !== null && !places.some(({ file }) => file === common.file)) places.push(common);
  if (places.length > 0) return byFile(places);
  return [{ ...common, file: common.file ?? nodeFiles[0]?.file ?? null }];
}

function byFile(places: readonly Place[]): Place[] {
  const groups = groupBy(places, ({ file, line, spelling }) => `${file} ${spelling} ${!line}`);
  return [...groups.values()].map(joined);
}

/** Joins places in one file. */
function joined(places: readonly [Place, ...Place[]]): Place {
  const lines = [...new Set(places.flatMap(({ line }) => line ?? []))].sort((a, b) => a - b);
  return { ...places[0], line: lines[0] ?? null, ...(lines.length > 1 && { lines }) };
}

export function clusterEdits(system: System, settings: Settings): Edit[] {
  return Object.entries(settings).map(([setting, value]) => {
    const isPerBroker = system.isPerBroker && setting.includes(".");
    const { kind, isCombined } = system.quorum;
    const isForControllers =
      kind === "controllers" &&
      !isCombined &&
      OF_CONTROLLERS.includes(setting) &&
      (isPerBroker || setting === "log.dirs");
    const [place = NOWHERE, ...alsoIn] = placesOf(system, setting, value);
    return {
      setting,
      value,
      owner: "cluster",
      ...place,
      ...(isPerBroker && { isPerBroker }),
      ...(isForControllers && { isForControllers }),
      ...(alsoIn.length > 0 && { alsoIn }),
    };
  });
}

/** `key` is the model's name for the setting. Returns undefined if nothing configures ZooKeeper. */
export function zooKeeperEdit(
  { origins }: System,
  key: string,
  change: Pick<Edit, "setting" | "value">,
): Edit | undefined {
  const stated = origins.filter((one) => one.key.startsWith("cluster.zookeeperConfig."));
  const own = stated.findLast((one) => one.key.endsWith(`.${key}`));
  const beside = own ?? stated.at(-1);
  return (
    beside && {
      ...change,
      owner: "cluster",
      isForZooKeeper: true,
      file: beside.from ?? null,
      line: own?.line ?? null,
    }
  );
}

/** Returns one edit for the topics of a file that have the setting, and one for those that lack it. */
export function topicEdits(
  topics: readonly Topic[],
  setting: string,
  value: Edit["value"],
): Edit[] {
  const placed = topics
    .map((topic) => ({ name: topic.name, place: placeOf(topic, setting) }))
    .sort((a, b) => (a.place.line ?? 0) - (b.place.line ?? 0));
  const groups = groupBy(placed, ({ place }) => `${place.file} ${place.line === null}`);
  return [...groups.values()].map((own) => {
    const names = [...new Set(own.map(({ name }) => name))];
    return {
      setting,
      value,
      owner: "topics",
      topics: names,
      ...joined([own[0].place, ...own.map(({ place }) => place)]),
    };
  });
}

export function clientEdits(
  client: Client<unknown>,
  owner: Edit["owner"],
  settings: Settings,
): Edit[] {
  return Object.entries(settings).map(([setting, value]) => {
    const place = client.isGuess ? { ...NOWHERE, isGuess: true } : placeOf(client, setting);
    return { setting, value, owner, ...place };
  });
}
