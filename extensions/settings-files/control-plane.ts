/** Reads the mode, the size and the kind of a KRaft quorum from a file's broker settings. */
import { NEWEST_KAFKA } from "../../src/scenario/cluster/kafka-release.ts";
import type { Mode } from "../../src/scenario/cluster/mode.ts";
import type { Override } from "../../src/scenario/overrides.ts";
import {
  type KRaftSettings,
  kraftSettings,
  mentionsZooKeeper,
} from "../../src/scenario/settings/control-plane.ts";
import { settingOf } from "../../src/scenario/settings/names/spelling.ts";
import type { FileContents } from "./contents.ts";
import { type Deployment, dynamicQuorum, staticQuorum } from "./deployment.ts";

type Settings = { readonly [name: string]: string };

const LEFT_OVER =
  "zookeeper.connect is taken for a leftover, because a broker with ZooKeeper rejects controller.listener.names unless it is migrating. Remove one of them";

function settingIn(settings: Settings, setting: string): string {
  return Object.entries(settings).findLast(([name]) => settingOf(name) === setting)?.[1] ?? "";
}

/**
 * Returns the only control plane on which a broker starts with these settings, or null if either would do.
 * The rules are those of `KafkaConfig` in 3.9, the last release with both. KRaft wins if both are ruled out,
 * because Kafka 4.0 ignores the settings that rule it out.
 */
function requiredPlane(settings: Settings): Mode | null {
  const value = (setting: string): string => settingIn(settings, setting).trim();
  const isMigrating = !/^(false)?$/i.test(value("zookeeper.metadata.migration.enable"));
  if (value("process.roles") !== "") return "kraft";
  if (value("controller.listener.names") !== "") return isMigrating ? null : "kraft";
  const isRejectedByKRaft =
    value("control.plane.listener.name") !== "" ||
    /^[0-2]\./.test(value("inter.broker.protocol.version"));
  return isRejectedByKRaft ? "zookeeper" : null;
}

/** Returns what a broker's settings say in favor of ZooKeeper. */
export function zooKeeperSigns(settings: Settings): Deployment {
  const isConnected = Object.keys(settings).some((name) => settingOf(name) === "zookeeper.connect");
  const required = requiredPlane(settings);
  if (required === "zookeeper" || (required === null && isConnected))
    return { mentionsZooKeeper: true, needsZooKeeper: true };
  return mentionsZooKeeper(Object.keys(settings)) ? { mentionsZooKeeper: true } : {};
}

/** Leaves out the settings that the required control plane ignores. */
function weighedSettings(settings: Settings, { shape }: FileContents): KRaftSettings | null {
  const required = requiredPlane(settings);
  if (required === "zookeeper") return null;
  // A container or a chart shows every setting, so no `process.roles` can come from elsewhere.
  const hasZooKeeper = shape.some(({ key, value }) => key === "mode" && value === "zookeeper");
  if (required === null || hasZooKeeper) return kraftSettings(settings);
  const kept = Object.entries(settings).filter(([name]) => !mentionsZooKeeper([name]));
  return kraftSettings(Object.fromEntries(kept));
}

/** Returns the overrides that select KRaft, if the settings indicate it. */
export function controlPlane(settings: Settings, contents: FileContents): Override[] {
  const { file: from, pools } = contents;
  const kraft = weighedSettings(settings, contents);
  if (kraft === null) return [];
  const roles = settingIn(settings, "process.roles");
  if (roles === "" && settingIn(settings, "zookeeper.connect") !== "")
    contents.warn(null, LEFT_OVER, "file", {
      remedy: "Remove zookeeper.connect or controller.listener.names",
    });
  const { controllers, combined, isStatic, hasBootstrapServers } = kraft;
  // A broker may find a static quorum in this way too, but a controller may not.
  const hasController =
    pools.some((pool) => pool.roles.includes("controller")) || roles.includes("controller");
  // The protocol's version suggests an older release. In a file that leaves the roles and the voters to
  // the environment, it is taken for a leftover.
  const isOlder = /^[23]\./.test(settings["inter.broker.protocol.version"] ?? "");
  const release = isOlder && (roles !== "" || isStatic) ? "3.9" : null;
  return [
    { key: "kafka", value: release ?? NEWEST_KAFKA.name, from, isDefault: true },
    { key: "mode", value: "kraft", from },
    ...(controllers === null
      ? []
      : [{ key: "cluster.controllers", value: `${controllers}`, from }]),
    ...(combined ? [{ key: "cluster.combined", value: "true", from }] : []),
    ...(isStatic ? [staticQuorum(from)] : []),
    ...(hasBootstrapServers && hasController ? [dynamicQuorum(from)] : []),
  ];
}
