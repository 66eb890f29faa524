/** The Kafka versions that a story can run on, and the model's feature switches for each. */

import {
  brokerDefaultsOf,
  findRelease,
  type KafkaRelease,
  NEWEST_KAFKA,
} from "../scenario/cluster/kafka-release.ts";
import type { Mode } from "../scenario/cluster/mode.ts";

/** Settings that differ from the model's defaults, which are those of 3.9.2. */
export type Features = { readonly [key: string]: boolean | string };

export interface KafkaVersion {
  /** The display name, such as `3.9.2` or `3.9.2 with protocol 2.6`. */
  readonly name: string;
  /** The version on Maven Central. */
  readonly release: string;
  /** `inter.broker.protocol.version`, or null for the release's default. */
  readonly protocol: string | null;
  readonly mode: Mode;
  readonly features: Features;
  /** The feature switches of its producers. */
  readonly producer?: Features;
}

interface Known {
  readonly name: string;
  readonly features: Features;
}

/** A release's non-numeric defaults. Numeric ones are ordinary settings, which a story sets itself. */
export function featuresOf(release: KafkaRelease): Features {
  const all = Object.entries(brokerDefaultsOf({ release, from: null })).map(([key, value]) => {
    return [key, /^(transaction|group)\.version$/.test(key) ? String(value) : value];
  });
  return Object.fromEntries(all.filter(([, value]) => typeof value !== "number")) as Features;
}

/** Only the producer's feature switches. The story sets everything else. */
export function producerFeaturesOf({ producer }: KafkaRelease): Features {
  const switches = Object.entries(producer).filter(([key]) => key.startsWith("feature."));
  return Object.fromEntries(switches) as Features;
}

/**
 * KAFKA-18991 is modeled as a variant here. Its feature switch behaves the same, but also exempts the
 * affected replicas from the checks that a story is meant to show failing.
 */
const withZooKeeper = (name: string): Known => {
  const release = findRelease(name) as KafkaRelease;
  const { "feature.fetchAnswersFenced": isFenced, ...features } = featuresOf(release);
  const bug = isFenced === false && { variant: "fetch-answer-of-older-epoch" };
  return { name: release.patch, features: { ...features, ...bug } };
};

export const RELEASES: readonly Known[] = ["3.9", "3.6", "2.8"].map(withZooKeeper);

const BEFORE_2_7 = {
  "feature.truncationOnFetch": false,
  "feature.alterPartition": false,
} as const;

/**
 * Older inter-broker protocols, as used during an upgrade. Each brings back the behavior of its
 * version. The last one has leader epochs in record batches but does not use them for truncation
 * yet.
 */
export const PROTOCOLS: readonly Known[] = [
  { name: "2.6", features: BEFORE_2_7 },
  {
    name: "0.11.0-IV0",
    features: { ...BEFORE_2_7, "feature.truncation": "hw", "feature.fetchSessions": false },
  },
];

const WITH_ZOOKEEPER = { mode: "zookeeper" } as const;

const IN_KRAFT_MODE: readonly KafkaVersion[] = [
  {
    name: "3.9.2 in KRaft mode",
    release: "3.9.2",
    protocol: null,
    mode: "kraft",
    features: {},
  },
  {
    name: NEWEST_KAFKA.patch,
    release: NEWEST_KAFKA.patch,
    protocol: null,
    mode: "kraft",
    features: featuresOf(NEWEST_KAFKA),
    producer: producerFeaturesOf(NEWEST_KAFKA),
  },
];

/** All versions that can be compared, in the order of the columns of reports. */
export const VERSIONS: readonly KafkaVersion[] = [
  ...RELEASES.flatMap((release) => [
    { ...release, release: release.name, protocol: null, ...WITH_ZOOKEEPER },
    ...PROTOCOLS.map((protocol) => ({
      name: `${release.name} with protocol ${protocol.name}`,
      release: release.name,
      protocol: protocol.name,
      features: { ...release.features, ...protocol.features },
      ...WITH_ZOOKEEPER,
    })),
  ]),
  ...IN_KRAFT_MODE,
];

/** All releases, newest first. */
export const RELEASE_NAMES: readonly string[] = [...new Set(VERSIONS.map(({ release }) => release))]
  .sort()
  .reverse();

export interface WantedVersion {
  /** `3.9.2`, or `3.9` for short. */
  readonly release: string;
  /** null for the release's default. */
  readonly protocol: string | null;
  /** null prefers ZooKeeper. */
  readonly mode: Mode | null;
}

/** Returns undefined if no version matches. */
export function findVersion({ release, protocol, mode }: WantedVersion): KafkaVersion | undefined {
  return VERSIONS.find(
    (version) =>
      (version.release === release || version.release.startsWith(`${release}.`)) &&
      version.protocol === protocol &&
      (mode === null || version.mode === mode),
  );
}

/** The `trial compare` options that select the version with this name. */
export function optionsOf(name: string): string {
  const version = VERSIONS.find((one) => one.name === name);
  if (version === undefined) return "";
  const { release, protocol, mode } = version;
  const kafka = release === RELEASES[0]?.name ? "" : ` --kafka ${release}`;
  const how = findVersion({ release, protocol, mode: null }) === version ? "" : ` --mode ${mode}`;
  return kafka + (protocol === null ? "" : ` --protocol ${protocol}`) + how;
}
