/** Rejects, before anything starts, the trials that real Kafka cannot run. */

import { type KafkaChanges, ZOOKEEPER_ALONE } from "../../src/cluster/backend.ts";
import { CannotRunKafka } from "../../src/cluster/errors.ts";
import { hasExistingData, whyOnlyInModel } from "../../src/scenario/cluster/existing-data.ts";
import { releaseOfScenario } from "../../src/scenario/cluster/kafka-release.ts";
import { controllerCount } from "../../src/scenario/rollout/steps.ts";
import type { Scenario } from "../../src/scenario/scenario.ts";
import { isVariantPath } from "../../src/trial/variant/names.ts";
import { gigabytes } from "../../src/util/numbers.ts";
import { isOlder, minorOf } from "../../src/util/versions.ts";

/**
 * The memory of one broker or controller, measured in trials of a few minutes, and the reserve for
 * the host.
 */
const MACHINE_BYTES = 250e6;
const SPARE_BYTES = 500e6;
/** The largest cluster that the swarm generates: five brokers and five servers. */
const LARGE_CLUSTER = 10;

/** How many of the `wanted` trials fit in memory at once. The result is at least one. */
export function clustersAtOnce(wanted: number, available = process.availableMemory()): number {
  const fit = Math.floor((available - SPARE_BYTES) / (LARGE_CLUSTER * MACHINE_BYTES));
  return Math.max(1, Math.min(wanted, fit));
}

/** `version` is a release such as `3.9.2`. */
export function isBeforeKafka4(version: string): boolean {
  return Number.parseInt(version, 10) < 4;
}

/** True for the releases on which trials run only with ZooKeeper. */
export function isBeforeKafka39(version: string): boolean {
  return isOlder(version, "3.9");
}

/** Throws CannotRunKafka if the scenario's cluster is not supported on this version. */
export function requireSupported(scenario: Scenario, version: string): void {
  const { brokers, zookeeper, combined } = scenario.cluster;
  if (zookeeper > 0 && !isBeforeKafka4(version)) {
    throw new CannotRunKafka(`--mode zookeeper: Kafka ${version} runs in KRaft mode only`);
  }
  // The checks expect what the scenario's release guarantees, and a folder of jars does not select one.
  const minor = minorOf(version);
  const isOther = scenario.kafka !== undefined && releaseOfScenario(scenario).name !== minor;
  if (isBeforeKafka39(version) && (zookeeper === 0 || isOther)) {
    throw new CannotRunKafka(
      `these jars are Kafka ${version}, which needs --kafka ${minor} and ZooKeeper mode`,
    );
  }
  if (isVariantPath(scenario.stepCheck))
    throw new CannotRunKafka("stepCheck: your own property runs only on the model");
  if (scenario.quorumSteps !== undefined)
    throw new CannotRunKafka("quorumSteps: the steps of a quorum run only on the model");
  if (hasExistingData(scenario)) throw new CannotRunKafka(`size: ${whyOnlyInModel("real Kafka")}`);
  const [limited] = Object.entries(scenario.capacity ?? {}).find(([, { disk }]) => disk) ?? [];
  if (limited !== undefined)
    throw new CannotRunKafka(
      `capacity.${limited}.disk: only the model's disks have a size and a rate. Remove it, or run without --real`,
    );
  if (combined === true) {
    throw new CannotRunKafka(
      "cluster.combined: on real Kafka, controllers need their own nodes. Use " +
        "--set cluster.combined=false",
    );
  }
  const fewer = `--set cluster.${zookeeper > 0 ? "zookeeper" : "controllers"}=1`;
  requireMemory(brokers + zookeeper + controllerCount(scenario), ` To use fewer JVMs: ${fewer}`);
}

/** Throws CannotRunKafka unless the scenario has the kinds of servers that were installed for it. */
export function requireServers(
  { cluster }: Scenario,
  { release, changes }: { readonly release: string; readonly changes?: KafkaChanges },
): void {
  if (changes?.zookeeper !== undefined && cluster.zookeeper === 0)
    throw new CannotRunKafka(
      "--zookeeper: the cluster has KRaft controllers instead of ZooKeeper servers",
    );
  if (release === ZOOKEEPER_ALONE && cluster.brokers > 0)
    throw new CannotRunKafka(
      "cluster.brokers: only ZooKeeper was installed. Write the number of brokers in the scenario",
    );
}

/** Throws CannotRunKafka if the JVMs do not fit in memory. */
export function requireMemory(machines: number, advice = ""): void {
  const available = process.availableMemory();
  const needed = machines * MACHINE_BYTES + SPARE_BYTES;
  if (needed <= available) return;
  throw new CannotRunKafka(
    `${machines} JVMs need ${gigabytes(needed)} of memory, but only ${gigabytes(available)} is free.${advice}`,
  );
}
