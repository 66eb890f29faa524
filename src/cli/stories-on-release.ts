/** `trial stories --kafka`: stories in the model of one release, as `trial compare` plays them. */

import { findRelease, KAFKA_RELEASES, type KafkaRelease } from "../scenario/kafka-release.ts";
import { StoryError } from "../stories/arguments.ts";
import { formatStory, parseStory } from "../stories/format.ts";
import { featuresOf, producerFeaturesOf } from "../stories/real/versions.ts";
import { clusterOf, isToldIn, rehearse } from "../stories/script.ts";
import { UsageError } from "../util/usage-error.ts";
import type { StoryFile } from "./story-files.ts";

/** What its file says is of another release, so nothing is held against that. */
export type Played =
  | { readonly outcome: "played"; readonly text: string }
  | { readonly outcome: "not run" | "stopped"; readonly why: string };

/** Throws UsageError. */
export function releaseOfStories(word: string): KafkaRelease {
  const release = findRelease(word);
  if (release !== undefined) return release;
  const known = KAFKA_RELEASES.map(({ name }) => name).join(", ");
  throw new UsageError(`--kafka ${word}: no such release here. Known: ${known}.`);
}

export function playOn(release: KafkaRelease, { text }: StoryFile): Played {
  const features = featuresOf(release);
  const producer = producerFeaturesOf(release);
  try {
    const mode = release.modes.find((one) => isToldIn(text, one));
    if (mode === undefined) {
      const needed = isToldIn(text, "kraft") ? "KRaft" : "ZooKeeper";
      return { outcome: "not run", why: `it needs ${needed}` };
    }
    if (clusterOf(text, features) === null) {
      return { outcome: "not run", why: "it is about other releases" };
    }
    const printed = new Map(
      rehearse(text, { features, producer, mode }).map((one) => [one.line, one.printed]),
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
