/** Maps the Kafka version that a file names to a simulated release. */
import { KAFKA_RELEASES, NEWEST_KAFKA } from "../../src/scenario/cluster/kafka-release.ts";
import type { Mode } from "../../src/scenario/cluster/mode.ts";
import type { Override } from "../../src/scenario/overrides.ts";
import {
  remark,
  type SettingNote,
  warningNote,
} from "../../src/scenario/settings/read-settings.ts";

/** Selects the release for the version that a file names, with a note if it is a different one. */
export function releaseOf(
  version: string | undefined,
  overrides: readonly Override[],
  from: string,
  notes: SettingNote[],
): Override[] {
  const minor = /^\d+\.\d+/.exec(version ?? "")?.[0];
  if (minor === undefined) return [];
  const has = (key: string) => overrides.findLast((one) => one.key === key)?.value;
  // MSK names its versions like `3.7.x.kraft`.
  const isKRaft = has("mode") === "kraft" || version?.endsWith("kraft") === true;
  const isZooKeeper = (has("mode") ?? has("cluster.zookeeper")) !== undefined;
  const value = nearestRelease(minor, isKRaft ? "kraft" : isZooKeeper ? "zookeeper" : null);
  if (value !== minor) {
    const warning = `${from} names Kafka ${minor}, which is not simulated for this cluster. The closest release is ${value}`;
    const remedy = `Add --kafka ${value}, to test that release instead`;
    notes.push(
      isBeyondReleases(minor)
        ? warningNote("version", warning, { kind: "release", settledBy: "kafka", remedy })
        : {
            ...remark("version", warning, "closest-release"),
            settledBy: "kafka",
            namedRelease: minor,
          },
    );
  }
  const mode = isKRaft && has("mode") === undefined ? [{ key: "mode", value: "kraft", from }] : [];
  return [...mode, { key: "kafka", value, from, ...(value !== minor && { named: minor }) }];
}

function ordinal(version: string): number {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  return major * 100 + minor;
}

function isBeyondReleases(version: string): boolean {
  const known = KAFKA_RELEASES.map(({ name }) => ordinal(name));
  return ordinal(version) < Math.min(...known) || ordinal(version) > Math.max(...known);
}

/** Returns the oldest release in `mode` that is not older than `version`, or else the newest. */
function nearestRelease(version: string, mode: Mode | null): string {
  const releases = KAFKA_RELEASES.filter(({ modes }) => mode === null || modes.includes(mode));
  const later = releases.findLast(({ name }) => ordinal(name) >= ordinal(version));
  return (later ?? releases[0] ?? NEWEST_KAFKA).name;
}
