/**
 * Builds the image of a JVM in which Kafka has run. A node that starts from it loads and compiles almost
 * nothing, which makes a trial about ten times cheaper. One image serves all roles of a release.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TIMEOUTS } from "../../../src/scenario/cluster/timeouts.ts";
import { World } from "../../../src/sim/index.ts";
import { isOlder } from "../../../src/util/versions.ts";
import {
  cachedImage,
  cachedSmallImage,
  type ImageReporter,
  type JvmImage,
  NoImage,
  NoJava,
} from "../../runtime/jvm/index.ts";
import { isBeforeKafka4, isBeforeKafka39 } from "../limits.ts";
import {
  FEW_THREADS,
  propertiesOf,
  type Settings,
  smallSegmentKey,
} from "../nodes/broker-settings.ts";
import { formatDisk, TEMPLATE_CLUSTER_ID } from "../nodes/format-disk.ts";
import { type Code, HEAP, type Installation } from "../nodes/kafka-jvm.ts";
import {
  writeServerId,
  ZOOKEEPER_DATA,
  ZOOKEEPER_OPTIONS,
  zooKeeperSettings,
} from "../nodes/zookeeper-server.ts";
import { compiledJar } from "./java-sources.ts";

// These numbers and class names must match those in java/warm-up.
export const ROUNDS = [0, 1, 2];
const BROKERS = [1, 2, 3];
export const SERVERS = [4, 5, 6];
const KRAFT = "KRaftNodes";
const ZOOKEEPER = "ZooKeeperNodes";
const PATIENT = "PatientNodes";
const portOf = (node: number, kind = 0) => 9000 + 100 * kind + node;
export const ENSEMBLE = SERVERS.map((id) => `localhost:${portOf(id)}`).join();

/** The package of KafkaYammerMetrics since 3.3. */
const METRICS_PACKAGE = "org.apache.kafka.server.metrics";

const REDEFINER = "kafkatrial.changes.Redefiner";

const OPTIONS = [
  // The heap has its full size from the start, because an image's free pages cost nothing.
  ...[HEAP, "-Xms256m", "-Xmn20m"],
  // Most of what survives one collection was created at startup and lives on, so copy it only once.
  ...["-XX:MaxTenuringThreshold=0", "-XX:SurvivorRatio=64"],
  "-XX:-BytecodeVerificationRemote",
];

/** The warnings that are off depend on the user's jars. */
const JAVAC_OPTIONS = ["-Xlint:-path,-removal,-classfile"];

/** Makes the cleaner, retention and snapshots run within the warm-up's few seconds. */
const BROKER_SETTINGS: Settings = {
  ...FEW_THREADS,
  ...TIMEOUTS.fast.broker,
  "offsets.topic.num.partitions": 2,
  "transaction.state.log.num.partitions": 2,
  "log.cleaner.backoff.ms": 1000,
  "log.initial.task.delay.ms": 500,
  "log.retention.check.interval.ms": 1000,
  "metadata.log.max.record.bytes.between.snapshots": 3000,
};

/** The session timeout of a patient warm-up, which outlasts the restart of a ZooKeeper server. */
const PATIENT_SESSION_MS = 10_000;

/**
 * Returns the image for this installation, building it if necessary. Throws NoImage.
 *
 * The plain warm-up stops a broker right after it has restarted a ZooKeeper server. Depending on a release's
 * timing, that broker is the last one in sync or stays registered, and the warm-up stalls. A patient one
 * then follows. The plain one comes first, because another image would change every stored trial.
 */
export async function warmImage(
  kafka: Installation,
  reporter: ImageReporter,
  cache: typeof cachedImage | typeof cachedSmallImage = cachedImage,
): Promise<JvmImage> {
  const options = imageOptions(kafka, `${kafka.jars}:${compileWarmUp(kafka)}`);
  const attempt = (isPatient: boolean): JvmImage | Promise<JvmImage> => {
    const { words, prepare } = clustersOf(kafka, isPatient);
    return cache({ options, command: ["WarmUp", ...words], prepare }, reporter);
  };
  // No stored trial ran warm on the releases that come with this ZooKeeper.
  if (kafka.jars.includes("zookeeper-3.6.3")) return attempt(true);
  try {
    return await attempt(false);
  } catch (error) {
    const hasFailed = error instanceof NoImage && error.isPermanent;
    if (!hasFailed || !modesOf(kafka.version).includes(ZOOKEEPER)) throw error;
    return attempt(true);
  }
}

export function imageOptions({ logging, jvmOptions = [] }: Code, classPath: string): string[] {
  return [...logging, ...OPTIONS, ...ZOOKEEPER_OPTIONS, ...jvmOptions, "-cp", classPath];
}

/**
 * Returns a copy of an image in which the jar's classes have been redefined. A redefinition visits all loaded
 * classes, which would cost each node more than its startup. It also discards their compiled code, so for
 * several classes a short warm-up pays off. Unlike with `sameStartImage`, each seed becomes another trial, so
 * this serves only the benchmarks of mutants. Throws NoImage.
 */
export function redefinedImage(
  kafka: Installation,
  parent: JvmImage,
  jar: string,
  say: ImageReporter["say"],
): JvmImage {
  const reporter = { say, progress: () => {} };
  const redefinition = { parent, options: ["-cp", jar], command: [REDEFINER, jar] };
  if (kafka.changedCode?.classes.length === 1) return cachedSmallImage(redefinition, reporter);
  const { words, prepare } = clustersOf(kafka);
  const command = ["Recompile", ...redefinition.command, ...words];
  try {
    return cachedSmallImage({ ...redefinition, command, prepare }, reporter);
  } catch (error) {
    if (!(error instanceof NoImage)) throw error;
    say(`the changed classes will not be compiled, because ${error.message}`);
    return cachedSmallImage(redefinition, reporter);
  }
}

function modesOf(version: string): string[] {
  if (isBeforeKafka39(version)) return [ZOOKEEPER];
  return isBeforeKafka4(version) ? [KRAFT, ZOOKEEPER] : [KRAFT];
}

/** Returns a warm-up's arguments, and the function that writes the files of its clusters. */
function clustersOf(
  kafka: Installation,
  isPatient = false,
): { words: string[]; prepare: (disk: string) => void } {
  const major = Number.parseInt(kafka.version, 10);
  const modes = modesOf(kafka.version).map((mode) =>
    isPatient && mode === ZOOKEEPER ? PATIENT : mode,
  );
  const prepare = (disk: string): void => {
    for (const round of ROUNDS) {
      if (modes.includes(KRAFT)) prepareKRaft(disk, `${round}/${KRAFT}`, kafka.formatted);
      if (modes.includes(ZOOKEEPER)) prepareZooKeeper(disk, `${round}/${ZOOKEEPER}`);
      if (modes.includes(PATIENT))
        prepareZooKeeper(disk, `${round}/${PATIENT}`, PATIENT_SESSION_MS);
    }
  };
  return { words: [String(major), smallSegmentKey(kafka.version), ...modes], prepare };
}

/** Returns the path of the warm-up's jar. Throws NoImage if it does not compile against these jars. */
function compileWarmUp({ jars, formatted, version }: Installation): string {
  const modes = modesOf(version);
  const sources = {
    name: "warm-up",
    folders: [
      "warm-up",
      "warm-up/pools",
      "warm-up/watches",
      ...(modes.includes(ZOOKEEPER) ? ["warm-up/zookeeper"] : []),
    ],
    excluded: modes.includes(KRAFT) ? [] : [`${KRAFT}.java`],
    classPath: jars,
    // The path of the formatted disks changes whenever a jar does.
    classPathKey: formatted,
    javacOptions: JAVAC_OPTIONS,
  };
  const metrics = isOlder(version, "3.3") ? "kafka.metrics" : METRICS_PACKAGE;
  try {
    return compiledJar(sources, (text) => text.replace(METRICS_PACKAGE, metrics));
  } catch (error) {
    throw error instanceof NoJava ? new NoImage(error.message) : error;
  }
}

function prepareKRaft(disk: string, cluster: string, formatted: string): void {
  const random = new World({ seed: cluster }).random.stream("real/disk");
  for (const id of [...SERVERS, ...BROKERS]) {
    const roles = BROKERS.includes(id) ? "broker" : "controller";
    formatDisk(join(disk, cluster, String(id)), {
      nodeId: id,
      clusterId: TEMPLATE_CLUSTER_ID,
      template: join(formatted, roles),
      directories: ["logs"],
      random,
    });
    writeSettings(disk, cluster, id, {
      ...kafkaSettings(cluster, id),
      "node.id": id,
      "process.roles": roles,
      "controller.listener.names": "CONTROLLER",
      "controller.quorum.voters": SERVERS.map((one) => `${one}@localhost:${portOf(one)}`).join(),
    });
  }
}

export function prepareEnsemble(disk: string, cluster: string, sessionMs?: number): void {
  const peers = SERVERS.map((id) => [
    `server.${id}`,
    `localhost:${portOf(id, 1)}:${portOf(id, 2)}`,
  ]);
  for (const id of SERVERS) {
    writeServerId(join(disk, cluster, String(id)), id);
    writeSettings(disk, cluster, id, {
      ...zooKeeperSettings([], { ...TIMEOUTS.fast.zookeeper, snapCount: 100 }),
      ...Object.fromEntries(peers),
      ...(sessionMs && { maxSessionTimeout: sessionMs }),
      dataDir: `./${cluster}/${id}/${ZOOKEEPER_DATA}`,
      clientPort: portOf(id),
    });
  }
}

function prepareZooKeeper(disk: string, cluster: string, sessionMs?: number): void {
  prepareEnsemble(disk, cluster, sessionMs);
  for (const id of BROKERS) {
    writeSettings(disk, cluster, id, {
      ...kafkaSettings(cluster, id),
      "broker.id": id,
      "zookeeper.connect": ENSEMBLE,
      "zookeeper.connection.timeout.ms": 30_000,
      ...(sessionMs && { "zookeeper.session.timeout.ms": sessionMs }),
    });
  }
}

function kafkaSettings(cluster: string, id: number): Settings {
  return {
    ...BROKER_SETTINGS,
    "log.dirs": `${cluster}/${id}/logs`,
    listeners: `${BROKERS.includes(id) ? "PLAINTEXT" : "CONTROLLER"}://localhost:${portOf(id)}`,
  };
}

function writeSettings(disk: string, cluster: string, id: number, settings: Settings): void {
  const folder = join(disk, cluster, String(id));
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "server.properties"), propertiesOf(settings));
}
