/**
 * Starts releases warm, and runs a trial twice on each to see that it repeats. Run `npm run build`, then
 * `npm run bench -- releases [RELEASE...]`, with releases such as `3.3.2` or `zookeeper-3.6.3`. The default is
 * every minor release of Kafka. A line says how the JVMs started, and its CPU time includes the warm-up unless
 * the image was cached. The exit code is 1 unless every trial passes on warm JVMs.
 */
import { ALL_RELEASES } from "../../../src/scenario/cluster/kafka-release.ts";
import { tryRelease } from "./try-release.ts";

const named = process.argv.slice(2);
for (const release of named.length > 0 ? named : ALL_RELEASES.map(({ patch }) => patch).sort()) {
  try {
    const { result, seconds } = tryRelease(release, "store/releases");
    const { status, jvmStart, fingerprint, coverage, headline } = result;
    const checks = `${coverage.evaluated.length} checks`;
    console.log(
      `${release}  ${jvmStart}  ${status} twice  ${fingerprint}  ${checks}  ${seconds} CPU s  ${headline}`,
    );
    if (status !== "passed" || jvmStart !== "warm") process.exitCode = 1;
  } catch (error) {
    console.log(`${release}  ${error}`);
    process.exitCode = 1;
  }
}
