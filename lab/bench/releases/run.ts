/**
 * Kills a leader on every minor release of real Kafka, and runs each trial twice to see that it repeats. Run
 * `npm run build`, then `npm run bench -- releases [RELEASE...]`. The JVMs start cold, because a warm image
 * would cost more than the two trials.
 */
import { resolve } from "node:path";
import { ALL_RELEASES } from "../../../src/scenario/cluster/kafka-release.ts";
import { timedCommand } from "../real/timed-command.ts";

const named = process.argv.slice(2);
const scenario = resolve("lab/bench/releases/leader-crash.yaml");
for (const release of named.length > 0 ? named : ALL_RELEASES.map(({ patch }) => patch).sort()) {
  const flags = ["--seed", "1", "--real", "--cold", "--kafka", release, "--verify", "--json"];
  try {
    const { stdout, seconds } = timedCommand(["run", scenario, ...flags], "store/releases");
    const { status, fingerprint, coverage, headline } = JSON.parse(stdout);
    const checks = `${coverage.evaluated.length} checks`;
    console.log(
      `${release}  ${status} twice  ${fingerprint}  ${checks}  ${seconds} CPU s  ${headline}`,
    );
    if (status !== "passed") process.exitCode = 1;
  } catch (error) {
    console.log(`${release}  ${error}`);
    process.exitCode = 1;
  }
}
