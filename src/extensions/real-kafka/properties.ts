/** Gives synchronous properties a real Kafka backend. */

import { resolve } from "node:path";
import type { KafkaSettings } from "../../api/fast-check/generators.ts";
import { writtenValue } from "../../api/fast-check/implied-settings.ts";
import type { Override } from "../../scenario/overrides.ts";
import { installNow } from "./install/install-now.ts";
import { releaseNamed } from "./install/releases.ts";
import { onRealKafka } from "./real-trial.ts";

/** Returns what `--real` implies: a static KRaft quorum, unless the settings choose the kind of quorum. */
export function realKafkaOverrides(settings: KafkaSettings): Override[] {
  const key = "kraft.version";
  return writtenValue(settings, key) === undefined ? [{ key, value: "0" }] : [];
}

/** Returns the trial options for a release or a folder of jars, downloading the release if necessary. */
export function realKafkaFor(
  kafka: string | { readonly folder: string },
): ReturnType<typeof onRealKafka> {
  const source = typeof kafka === "string" ? releaseNamed(kafka) : resolve(kafka.folder);
  return onRealKafka(installNow({ install: source }));
}
