/** Applies the `--kafka` and `--zookeeper` of `trial replay` to a failure file. */

import type { FailureFile } from "../../analysis/replay/failure-file.ts";
import { withoutReleaseDefaults } from "../../analysis/shrink/settings.ts";
import { releaseNamed as versionNamed, zooKeeperNamed } from "../../cluster/real-releases.ts";
import { releaseNamed, withOwnRelease } from "../../scenario/cluster/kafka-release.ts";
import { UsageError } from "../../util/usage-error.ts";
import { fixable } from "../request/real-option.ts";

export const NEEDS_REAL_RELEASE = "--kafka: needs the failure file of a trial that ran with --real";

/** Returns the same load and faults on another release, without any recorded patch. Throws UsageError. */
export function onRelease(file: FailureFile, kafka: string): FailureFile {
  const { patch: _patch, base: _base, scenario, ...recorded } = file;
  if (file.real === undefined) throw new UsageError(NEEDS_REAL_RELEASE);
  if (scenario.rollout !== undefined || scenario.cluster.brokers === 0)
    throw new UsageError("--kafka: does not apply to a rollout, or to a trial without brokers");
  const real = fixable(() => versionNamed(kafka));
  const { name, modes } = releaseNamed(real, "--kafka");
  const isKRaft = scenario.cluster.zookeeper === 0;
  if (!modes.includes(isKRaft ? "kraft" : "zookeeper")) {
    const plane = isKRaft
      ? "KRaft, which needs 3.9 or later"
      : "ZooKeeper, which needs 3.9 or earlier";
    throw new UsageError(`--kafka ${kafka}: the trial uses ${plane}`);
  }
  // Producers and consumers keep their settings, so that only the servers get other defaults.
  const { cluster } = withOwnRelease({ ...withoutReleaseDefaults(scenario), kafka: name });
  const overrides = [
    ...file.overrides.filter(({ key }) => key !== "kafka"),
    { key: "kafka", value: kafka },
  ];
  return { ...recorded, real, overrides, scenario: { ...scenario, kafka: name, cluster } };
}

export const NEEDS_REAL_ZOOKEEPER =
  "--zookeeper: needs the failure file of a trial that ran with --real on ZooKeeper, without a rollout";

/** Returns the same load and faults on another release of ZooKeeper. Throws UsageError. */
export function onZooKeeper(file: FailureFile, release: string): FailureFile {
  const { cluster, rollout } = file.scenario;
  if (file.real === undefined || cluster.zookeeper === 0 || rollout !== undefined)
    throw new UsageError(NEEDS_REAL_ZOOKEEPER);
  return { ...file, zookeeper: fixable(() => zooKeeperNamed(release)) };
}
