/** Chooses the simulated release for the Kafka version that a settings file names. */
import { KAFKA_RELEASES, NEWEST_KAFKA } from "../kafka-release.ts";
import type { Mode } from "../mode.ts";

/** Returns the Kafka version in an image's tag, or undefined for tags such as `latest`. */
export function releaseOfImage(image: string): string | undefined {
  // Tags may begin with the version of Scala (`2.13-2.8.1`) or Strimzi (`0.45.0-kafka-3.9.0`).
  const [, major, minor] = /:(?:2\.1[1-3]-|.*-kafka-)?(\d+)\.(\d+)[^:/]*$/.exec(image) ?? [];
  if (major === undefined) return undefined;
  if (!/(^|\/)(cp-|confluent-local)/.test(image)) return `${major}.${minor}`;
  // Confluent Platform 7.x contains Kafka 3.x, and 8.x contains 4.x. 6.0 contains 2.6.
  if (Number(major) >= 7) return `${Number(major) - 4}.${minor}`;
  if (major === "6") return `2.${Number(minor) + 6}`;
  return major === "5" ? `2.${minor}` : undefined;
}

function ordinal(version: string): number {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  return major * 100 + minor;
}

/** Returns the oldest release in `mode` that is not older than `version`, or else the newest. */
export function nearestRelease(version: string, mode: Mode | null): string {
  const releases = KAFKA_RELEASES.filter(({ modes }) => mode === null || modes.includes(mode));
  const later = releases.findLast(({ name }) => ordinal(name) >= ordinal(version));
  return (later ?? releases[0] ?? NEWEST_KAFKA).name;
}
