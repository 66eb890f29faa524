/** Kills a leader on one release of real Kafka or ZooKeeper, in a trial that runs twice. */
import { resolve } from "node:path";
import type { TrialResult } from "../../../src/trial/result.ts";
import { timedCommand } from "../real/timed-command.ts";

/** `release` is Kafka's, such as `3.3.2`, or ZooKeeper's, such as `zookeeper-3.6.3`. */
export function tryRelease(
  release: string,
  cwd: string,
  flags: readonly string[] = [],
): { result: TrialResult & { readonly headline: string }; seconds: number } {
  const zookeeper = /^zookeeper-(.*)/.exec(release)?.[1];
  const trial =
    zookeeper === undefined
      ? [resolve("lab/bench/releases/leader-crash.yaml"), "--kafka", release]
      : [resolve("lab/bench/releases/ensemble.yaml"), "--zookeeper", zookeeper];
  const words = ["run", ...trial, "--seed", "1", "--real", "--verify", "--json", ...flags];
  const { stdout, seconds } = timedCommand(words, cwd);
  return { result: JSON.parse(stdout), seconds };
}
