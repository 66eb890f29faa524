/**
 * Starts generated clusters of unmodified Kafka, each in one JVM, and requires that the built `trial audit
 * --bootstrap-server` reads back what was configured. It then measures that command's CPU time on a broker with
 * many topics. Run `npm run bench -- live-audit --clusters 10 --topics 5000`. It exits with 1 if anything differs,
 * or if a reading takes ten CPU seconds. `--seed` selects other clusters.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import fc from "fast-check";
import { temporaryFolder } from "../../../extensions/runtime/temporary-folder.ts";
import {
  assertReadBack,
  type Configuration,
  configure,
} from "../../../extensions/serve/describe/testing/configured.ts";
import { RealCluster } from "../../../extensions/serve/testing/real-cluster.ts";

const { values } = parseArgs({
  options: {
    clusters: { type: "string", default: "10" },
    topics: { type: "string", default: "5000" },
    seed: { type: "string", default: "1" },
  },
});
const folder = temporaryFolder("live-audit");
const CPU_SECONDS_MAX = 10;
/** The clusters take turns at these. */
const KINDS = [
  ["3.9.2", "ZooKeeper"],
  ["4.4.0", "combined"],
  ["3.9.2", "combined"],
  ["4.4.0", "dedicated"],
  ["3.9.2", "dedicated"],
] as const;

let seed = Number(values.seed) * 1_000_000;
const sample = <Value>(arbitrary: fc.Arbitrary<Value>): Value =>
  fc.sample(arbitrary, { seed: seed++, numRuns: 5, unbiased: true }).at(-1) as Value;
const pick = <Value>(...choices: Value[]): Value => sample(fc.constantFrom(...choices));
const some = <Value>(items: Value[], count: number): Value[] =>
  sample(fc.shuffledSubarray(items, { minLength: count, maxLength: count }));
const partOf = (settings: Configuration["common"]): Configuration["common"] =>
  Object.fromEntries(sample(fc.subarray(Object.entries(settings))));

function generate(
  [release, mode]: (typeof KINDS)[number],
  size: number,
  topics: number,
): Configuration {
  const ids = some([0, 1, 2, 3, 10, 11, 101, 999], size).sort((a, b) => a - b);
  const voters = {
    ZooKeeper: [],
    combined: some(ids, size < 3 ? 1 : 3),
    dedicated: [pick(5, 3000)],
  }[mode];
  const protective = () => ({
    "min.insync.replicas": pick(1, 2),
    "unclean.leader.election.enable": pick(true, false),
  });
  const config = {
    "offsets.topic.replication.factor": Math.min(3, size),
    ...partOf({
      ...protective(),
      "default.replication.factor": pick(1, size),
      "replica.lag.time.max.ms": pick(20_000, 45_000),
      "log.flush.interval.messages": pick(1, 10_000),
      "auto.create.topics.enable": pick(true, false),
    }),
  };
  const isNew = release.startsWith("4");
  const [hasRacks, isDynamic] = [pick(true, true, true, false), isNew && pick(true, false)];
  const [hasElr, hours] = [isNew && pick(true, false), pick(24, 72)];
  const levels = { "transaction.version": pick(0, 1, 2), "group.version": pick(0, 1) };
  const features = isNew ? { ...levels, "eligible.leader.replicas.version": Number(hasElr) } : {};
  return {
    ...{ release, voters, isDynamic },
    format: Object.entries(features).flatMap(([name, level]) => ["--feature", `${name}=${level}`]),
    brokers: ids.map((id) => ({
      id,
      config: {
        ...config,
        "log.retention.hours": hours,
        ...(hasRacks && { "broker.rack": pick("a", "eu-1b", "3") }),
      },
    })),
    common: {
      ...config,
      "log.retention.ms": hours * 3_600_000,
      ...(isNew && {
        ...levels,
        "kraft.version": Number(isDynamic),
        "eligible.leader.replicas.enable": hasElr,
      }),
      // With ELR, the controller's own value becomes the cluster-wide default, and overrides the brokers' files.
      ...(hasElr && mode === "dedicated" && { "min.insync.replicas": 1 }),
    },
    clusterWide: { "message.max.bytes": pick(500_000, 2_000_000), ...partOf(protective()) },
    topics: Array.from({ length: topics }, (_, i) => {
      const factor = sample(fc.integer({ min: 1, max: size }));
      return {
        name: `topic-${String(i).padStart(5, "0")}`,
        replicas: Array.from({ length: size === 1 ? 1 : pick(1, 2, 6) }, () => some(ids, factor)),
        config: partOf({
          ...protective(),
          "cleanup.policy": pick("compact", "compact,delete"),
          "retention.ms": 300_000,
        }),
      };
    }),
  };
}

async function measure(kind: (typeof KINDS)[number], size: number, topics: number): Promise<void> {
  const configured = generate(kind, size, topics);
  const name = `${kind.join(" ")}, ${size} brokers, ${configured.voters.length} voters, ${topics} topics`;
  const cluster = await RealCluster.start({ ...configured, launcher: folder.path });
  try {
    await configure(cluster, configured);
    const [server, file] = [
      cluster.address(pick(...configured.brokers).id),
      join(folder.path, "cluster.json"),
    ];
    const script =
      'TIMEFORMAT="%U %S"; time node bin/trial.js audit --bootstrap-server "$0" --snapshot "$1" --dry-run >/dev/null';
    const { status, stderr } = spawnSync("bash", ["-c", script, server, file], {
      encoding: "utf8",
    });
    if (status !== 0) throw new Error(stderr);
    const [user, system] = stderr.trim().split(/\s/).slice(-2);
    const seconds = Number(user) + Number(system);
    assertReadBack(readFileSync(file, "utf8"), configured);
    console.log(`${name}: read back in ${seconds.toFixed(2)} CPU seconds`);
    if (!(seconds < CPU_SECONDS_MAX)) process.exitCode = 1;
  } catch (error) {
    console.log(`${name}: FAILED: ${(error as Error).message}`);
    process.exitCode = 1;
  } finally {
    await cluster.stop();
  }
}

execFileSync("javac", [
  "-Xlint:all",
  "-Werror",
  "-d",
  folder.path,
  "lab/bench/live-audit/OneJvm.java",
]);
for (let i = 0; i < Number(values.clusters); i++)
  await measure(KINDS[i % KINDS.length] ?? KINDS[0], pick(2, 3, 4), pick(3, 8, 20));
if (Number(values.topics) > 0) await measure(KINDS[1], 1, Number(values.topics));
folder.remove();
