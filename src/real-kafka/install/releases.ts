/** The Kafka releases on which real trials have been tested. */
import { CannotRunKafka } from "../limits.ts";

/** Maps a short name to the version on Maven Central. The first release is the default. */
export const RELEASES: { readonly [name: string]: string } = {
  "4.4": "4.4.0",
  "4.0": "4.0.0",
  "3.9": "3.9.2",
};

/** False for the older releases that only stories run on, with ZooKeeper and on cold JVMs. */
export function isForTrials(release: string): boolean {
  return Object.values(RELEASES).includes(release);
}

/** Accepts `4.4` or `4.4.0`. Throws CannotRunKafka for an untested release. */
export function releaseNamed(name = "4.4"): string {
  const release = RELEASES[name] ?? Object.values(RELEASES).find((one) => one === name);
  if (release !== undefined) return release;
  const known = Object.keys(RELEASES).join(", ");
  throw new CannotRunKafka(`--kafka ${name}: the releases supported on real Kafka are ${known}`);
}
