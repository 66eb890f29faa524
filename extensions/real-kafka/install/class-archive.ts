/**
 * Creates the class data sharing archive, which speeds up the start of brokers and controllers.
 *
 * An archive changes how a JVM runs: loading a class from a jar reads the clock, which advances
 * virtual time, and uses up identity hashes. So the archive must exist before the first trial, and
 * its classes come from a fixed training run, never from a user's scenario.
 */

import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { threadId } from "node:worker_threads";
import { Cluster } from "../../../src/cluster/cluster.ts";
import { CannotRunKafka } from "../../../src/cluster/errors.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { SECOND } from "../../../src/sim/index.ts";
import { publish } from "../../runtime/cache-folder.ts";
import { installation as findAgent } from "../../runtime/jvm/index.ts";
import { temporaryFolder } from "../../runtime/temporary-folder.ts";
import { RealCluster } from "../cluster.ts";
import { isBeforeKafka39 } from "../limits.ts";
import { HEAP, type Installation } from "../nodes/kafka-jvm.ts";

/** The archive works only in JVMs with the same options. */
const LIKE_TRIALS = ["-XX:+UseSerialGC", HEAP];
const LIST = "classes.lst";
const SEED = "archive";
const BOOT_LIMIT = 30 * SECOND;
const trainingWith = (servers: "controllers" | "zookeeper"): string => `
name: class-archive
description: Boots a broker and a controller.
duration: 1s
cluster: { brokers: 1, ${servers}: 1 }
topics: [{ name: unused, replicationFactor: 1 }]
`;

/** Writes the archive to `path`. Throws CannotRunKafka if that fails. */
export function createArchive(installation: Installation, path: string): void {
  const folder = temporaryFolder();
  const partial = `${path}.partial-${process.pid}-${threadId}`;
  try {
    const list = join(folder.path, LIST);
    writeFileSync(list, `${loadedClasses(installation, folder.path).join("\n")}\n`);
    const files = [`-XX:SharedClassListFile=${list}`, `-XX:SharedArchiveFile=${partial}`];
    const commandLine = [
      "-Xshare:dump",
      "-Xlog:disable",
      "-Xlog:all=error",
      ...files,
      ...LIKE_TRIALS,
    ];
    const { command } = findAgent().java;
    const dump = spawnSync(command, [...commandLine, "-cp", installation.jars], {
      encoding: "utf8",
    });
    if (dump.status !== 0) {
      const reason = dump.error?.message ?? dump.signal ?? `${dump.stdout}${dump.stderr}`.trim();
      throw new CannotRunKafka(`cannot create the class archive ${path}: ${reason}`);
    }
    publish(partial, path);
  } finally {
    rmSync(partial, { force: true });
    folder.remove();
  }
}

/** Boots one controller or ZooKeeper server and one broker, and returns the classes that they load. */
function loadedClasses(installation: Installation, logs: string): string[] {
  const training = trainingWith(
    isBeforeKafka39(installation.version) ? "zookeeper" : "controllers",
  );
  const { scenario } = resolveScenario(parseScenarioFile(training, "class-archive.yaml"), SEED);
  const recording = { ...installation, sharing: [`-XX:DumpLoadedClassList=${LIST}`] };
  const cluster = new Cluster({
    seed: SEED,
    backend: (world) => new RealCluster(world, scenario, { installation: recording, logs }),
  });
  try {
    cluster.boot(BOOT_LIMIT, [], () => false);
    cluster.world.runUntil(cluster.world.now + SECOND);
  } finally {
    cluster.world.close();
  }
  const nodes = readdirSync(logs).sort();
  const lines = new Set(nodes.flatMap((node) => linesOf(join(logs, node, "disk", LIST))));
  return [...lines].filter((line) => line !== "" && !/^(#|kafkatrial\/)|source:/.test(line));
}

/**
 * Drops the last line, which a kill may have truncated, and the ids that are valid only within one
 * list.
 */
function linesOf(list: string): string[] {
  return readFileSync(list, "utf8")
    .replaceAll(/ id: \d+$/gm, "")
    .split("\n")
    .slice(0, -1);
}
