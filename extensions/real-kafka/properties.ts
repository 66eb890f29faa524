/** Gives synchronous properties a real Kafka backend. */

import { resolve } from "node:path";
import { changesOf, ZOOKEEPER_ALONE } from "../../src/cluster/backend.ts";
import { releaseNamed } from "../../src/cluster/real-releases.ts";
import { ZOOKEEPER_RELEASE } from "../../src/model/zookeeper/config.ts";
import { installNow } from "./install/install-now.ts";
import { onRealKafka } from "./real-trial.ts";

/** Returns the trial options for a release or a folder of jars, downloading the release if necessary. */
export function realKafkaFor(
  kafka: string | { readonly folder: string },
  zookeeper?: string,
): ReturnType<typeof onRealKafka> {
  if (kafka === ZOOKEEPER_ALONE)
    return onRealKafka(
      installNow({ install: kafka, changes: { zookeeper: zookeeper ?? ZOOKEEPER_RELEASE } }),
    );
  const source = typeof kafka === "string" ? releaseNamed(kafka) : resolve(kafka.folder);
  return onRealKafka(installNow({ install: source, changes: changesOf({ zookeeper }) }));
}
