/** Reads the mode, the size and the kind of a KRaft quorum from a file's broker settings. */
import { NEWEST_KAFKA } from "../../src/scenario/cluster/kafka-release.ts";
import type { Override } from "../../src/scenario/overrides.ts";
import { kraftSettings } from "../../src/scenario/settings/control-plane.ts";
import { settingOf } from "../../src/scenario/settings/names/spelling.ts";
import type { FileContents } from "./contents.ts";
import { dynamicQuorum, staticQuorum } from "./deployment.ts";

/** Returns the overrides that select KRaft, if the settings indicate it. */
export function controlPlane(
  settings: { readonly [name: string]: string },
  { file: from, pools }: FileContents,
): Override[] {
  const kraft = kraftSettings(settings);
  if (kraft === null) return [];
  const { controllers, combined, isStatic, hasBootstrapServers } = kraft;
  // A broker may find a static quorum in this way too, but a controller may not.
  const hasController =
    pools.some(({ roles }) => roles.includes("controller")) ||
    Object.entries(settings).some(
      ([name, value]) => settingOf(name) === "process.roles" && value.includes("controller"),
    );
  // Assume the newest Kafka unless the settings indicate an older release.
  const release = /^[23]\./.test(settings["inter.broker.protocol.version"] ?? "") ? "3.9" : null;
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
