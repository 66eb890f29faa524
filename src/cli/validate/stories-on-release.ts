/** `trial stories --kafka` runs stories on the model of one release, as `trial compare` does. */

import {
  findRelease,
  KAFKA_RELEASES,
  type KafkaRelease,
} from "../../scenario/cluster/kafka-release.ts";
import { StoryError } from "../../stories/arguments.ts";
import { formatStory, parseStory } from "../../stories/format.ts";
import { clusterOf, runScript, supportsMode } from "../../stories/script.ts";
import { featuresOf, producerFeaturesOf } from "../../stories/versions.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { StoryFile } from "./story-files.ts";

/** The output is not compared with the file, whose expectations are for another release. */
export type Played =
  | { readonly outcome: "played"; readonly text: string }
  | { readonly outcome: "not run" | "stopped"; readonly why: string };

/** Throws UsageError for an unknown release. */
export function releaseOfStories(word: string): KafkaRelease {
  const release = findRelease(word);
  if (release !== undefined) return release;
  const known = KAFKA_RELEASES.map(({ name }) => name).join(", ");
  throw new UsageError(`--kafka ${word}: no such release. Known: ${known}.`);
}

export function playOn(release: KafkaRelease, { text }: StoryFile): Played {
  const features = featuresOf(release);
  const producer = producerFeaturesOf(release);
  try {
    const mode = release.modes.find((one) => supportsMode(text, one));
    if (mode === undefined) {
      const needed = supportsMode(text, "kraft") ? "KRaft" : "ZooKeeper";
      return { outcome: "not run", why: `it needs ${needed}` };
    }
    if (clusterOf(text, features) === null) {
      return { outcome: "not run", why: "none of its clusters matches this release" };
    }
    const printed = new Map(
      runScript(text, { features, producer, mode }).map((one) => [one.line, one.printed]),
    );
    const parts = parseStory(text);
    const outputs = parts.flatMap((part) => {
      return part.kind === "prose"
        ? []
        : [part.commands.flatMap(({ line }) => printed.get(line) ?? [])];
    });
    return { outcome: "played", text: formatStory(parts, outputs) };
  } catch (error) {
    if (error instanceof StoryError) return { outcome: "stopped", why: error.message };
    throw error;
  }
}
