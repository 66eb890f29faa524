/** The Kafka releases on which trials run: 2.8.0 and newer, with their patch releases. */

import { findRelease, NEWEST_KAFKA, OLDEST_KAFKA } from "../scenario/cluster/kafka-release.ts";
import { isOlder } from "../util/versions.ts";
import { CannotRunKafka } from "./errors.ts";

/** Returns the version on Maven Central for `4.4` or `4.4.0`. Throws CannotRunKafka for any other release. */
export function releaseNamed(name: string = NEWEST_KAFKA.name): string {
  const release = /^\d+(\.\d+){0,2}$/.test(name) && findRelease(name);
  if (release) return name.split(".").length === 3 ? name : release.patch;
  throw new CannotRunKafka(
    `--kafka ${name}: the releases supported on real Kafka are ${OLDEST_KAFKA.name} to ${NEWEST_KAFKA.name}, and their patch releases`,
  );
}

const OLDEST_ZOOKEEPER = "3.5.9";

/** Throws CannotRunKafka unless trials run on this release of ZooKeeper. */
export function zooKeeperNamed(name: string): string {
  if (/^\d+\.\d+\.\d+$/.test(name) && !isOlder(name, OLDEST_ZOOKEEPER)) return name;
  throw new CannotRunKafka(
    `--zookeeper ${name}: expected a release such as 3.9.3, from ${OLDEST_ZOOKEEPER} on`,
  );
}
