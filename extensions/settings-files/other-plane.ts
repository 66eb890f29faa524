/** Lets the files of brokers decide the control plane, and not those of a quorum. */
import type { Override } from "../../src/scenario/overrides.ts";
import { remark, type SettingNote } from "../../src/scenario/settings/read-settings.ts";
import { brokersOf } from "./node-settings.ts";
import type { SettingsFile } from "./settings-file.ts";
import type { Source } from "./sources.ts";

type Read = SettingsFile & { readonly source: Source };

function planeOf({ overrides, deployment }: Read): string | undefined {
  const mode = overrides.findLast(({ key }) => key === "mode")?.value;
  return mode ?? (deployment.needsZooKeeper ? "zookeeper" : undefined);
}

/** True for the files of ZooKeeper or of controllers. */
export function isOfQuorum({ source, pools }: Read): boolean {
  return source.format === "zookeeper" || (pools.length > 0 && brokersOf(pools).length === 0);
}

function isDefaultRelease({ key, isDefault }: Override): boolean {
  return key === "kafka" && isDefault === true;
}

/**
 * Leaves out the files of ZooKeeper or of controllers if the brokers' files show the other control plane. The
 * release that the brokers' files suggest outweighs theirs too. A setting that may be left over from ZooKeeper
 * decides only if there is a file of ZooKeeper as well, which `hasEnsemble` says.
 */
export function withoutOtherPlane<File extends Read>(
  files: readonly File[],
  hasEnsemble: boolean,
): { readonly kept: File[]; readonly notes: SettingNote[] } {
  const planes = new Set(files.flatMap((file) => (isOfQuorum(file) ? [] : (planeOf(file) ?? []))));
  const isHinted =
    hasEnsemble && files.some((file) => !isOfQuorum(file) && file.deployment.mentionsZooKeeper);
  if (planes.size === 0 && isHinted) planes.add("zookeeper");
  const isLeftOut = (file: File): boolean =>
    planes.size === 1 && isOfQuorum(file) && !planes.has(planeOf(file) ?? "kraft");
  const hasRelease = files.some(
    (file) => !isOfQuorum(file) && file.overrides.some(isDefaultRelease),
  );
  const withoutOwnRelease = (file: File): File =>
    hasRelease && isOfQuorum(file)
      ? { ...file, overrides: file.overrides.filter((one) => !isDefaultRelease(one)) }
      : file;
  const used = planes.has("kraft") ? "KRaft" : "ZooKeeper";
  const noteOn = ({ source }: File): SettingNote =>
    remark("file", `${source.files[0].file} is not applied: the cluster uses ${used}`, "outside");
  return {
    kept: files.filter((file) => !isLeftOut(file)).map(withoutOwnRelease),
    notes: files.filter(isLeftOut).map(noteOn),
  };
}
