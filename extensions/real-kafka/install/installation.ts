/**
 * Everything that a trial's JVMs need: Kafka's jars, templates of formatted disks, the logging
 * configuration, and either a warm image or a class archive. It is prepared once, in the user's
 * cache folder.
 */

import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { type JvmStart, type KafkaChanges, ZOOKEEPER_ALONE } from "../../../src/cluster/backend.ts";
import { CannotRunKafka } from "../../../src/cluster/errors.ts";
import { cacheFolder, isCached } from "../../runtime/cache-folder.ts";
import { stampOf } from "../../runtime/jvm/cache.ts";
import { type ChangedClasses, changedClasses } from "../../runtime/jvm/changed-classes.ts";
import { installation as findAgent, NoImage } from "../../runtime/jvm/index.ts";
import { sameStartImage } from "../../runtime/jvm/same-start.ts";
import { isBeforeKafka39 } from "../limits.ts";
import { TEMPLATE_CLUSTER_ID } from "../nodes/format-disk.ts";
import { type Installation, jvmStartOf } from "../nodes/kafka-jvm.ts";
import { normalCheckpoint } from "./checkpoint.ts";
import { createArchive } from "./class-archive.ts";
import { checkedJvmOptions } from "./jvm-options.ts";
import {
  classPathOf,
  fetchKafka,
  jarsIn,
  KAFKA_JAR,
  make,
  releaseFolder,
  runTool,
} from "./kafka-jars.ts";
import { log4j, log4j2, loggingOptions, writeLogging } from "./logging.ts";
import { checkPlatform } from "./required-tools.ts";
import { redefinedImage, warmImage } from "./warm-image.ts";
import { ensembleImage, zooKeeperFiles } from "./zookeeper.ts";

export type { Installation };

/**
 * A downloaded release logs through reload4j. It would also initialize Log4j 2, only for JMX, which
 * takes a tenth of the startup time.
 */
const SECOND_LOGGER = /^log4j-core-/;

const WRITE_ERRORS = ["EACCES", "EPERM", "EROFS", "ENOSPC", "EDQUOT", "ENOTDIR"];

export interface InstallOptions {
  /** For benchmarks. Changed classes run faster, but a seed is another trial than without them. */
  readonly compilesChanges?: true;
  /** How JVMs should start. If they cannot start warm, `say` explains why and they start cold. */
  readonly start: JvmStart;
  /** If true, it is an error if JVMs cannot start as requested. */
  readonly isRequired?: boolean;
  readonly changes?: KafkaChanges;
  /** Prints one line. */
  readonly say: (text: string) => void;
  /** Shows how far a long task is. The last call has 100. */
  readonly progress?: (task: string, percent: number) => void;
}

/**
 * `kafka` is a release or a folder of jars. Throws NoJava or CannotRunKafka if something is
 * missing.
 */
export async function installKafka(kafka: string, options: InstallOptions): Promise<Installation> {
  try {
    const { changes = {} } = options;
    if (changes.zookeeper === undefined) return { ...(await install(kafka, options)), changes };
    const zooKeeper = await installZooKeeper(changes.zookeeper, options);
    if (kafka === ZOOKEEPER_ALONE) return { ...zooKeeper, changes };
    // A result has one `jvmStart`, so both must start in the same way.
    const alike = { ...options, start: jvmStartOf(zooKeeper), isRequired: true };
    return { ...(await install(kafka, alike)), zooKeeper, changes };
  } catch (error) {
    const { code = "", path = "" } = error as NodeJS.ErrnoException;
    const cache = cacheFolder();
    if (!WRITE_ERRORS.includes(code) || !path.startsWith(cache)) throw error;
    throw new CannotRunKafka(
      `cannot write to the cache folder ${cache} (${code}). Set XDG_CACHE_HOME to a writable folder`,
    );
  }
}

async function installZooKeeper(version: string, options: InstallOptions): Promise<Installation> {
  const { start, say, progress, changes = {} } = options;
  const jvmOptions = checkedJvmOptions(changes);
  const cold = { ...(await zooKeeperFiles(version, say)), jvmOptions };
  if (start === "cold") return cold;
  const task = `warming up a JVM with ZooKeeper ${version} (once)`;
  const reporter = { say, progress: (percent: number) => progress?.(task, percent) };
  const image = await ensembleImage(cold, reporter).catch((error) => withoutImage(error, options));
  return image === undefined ? cold : { ...cold, image };
}

async function install(kafka: string, options: InstallOptions): Promise<Installation> {
  const { start, say, changes = {} } = options;
  const jvmOptions = checkedJvmOptions(changes);
  const release = await installFiles(kafka, say);
  const classes = await classesOf(release, changes, say);
  const changed = classes === null ? {} : { changedCode: classes.code, changedJar: classes.jar };
  const withClassesFirst = async (): Promise<Installation> =>
    classes === null ? release : { ...(await installFiles(kafka, say, classes.jar)), ...changed };
  if (start === "warm") {
    if (classes?.obstacle != null) {
      say(`the change needs its own warm image (or --cold), because ${classes.obstacle}`);
    }
    const redefined = classes?.obstacle === null ? classes.redefiningJar : undefined;
    const code = redefined === undefined ? await withClassesFirst() : { ...release, ...changed };
    const image = await imageOf({ ...code, jvmOptions }, options, redefined);
    if (image !== undefined) {
      const warm = { ...code, jvmOptions, image };
      if (classes === null) return warm;
      if (redefined !== undefined && !options.compilesChanges)
        return { ...warm, reportsProbes: true };
      return { ...warm, otherTrial: classes.obstacle ?? "its changed classes were compiled" };
    }
  }
  // The archive is shared, so it is made without the user's options.
  const cold = { ...withArchive(await withClassesFirst(), say), jvmOptions };
  if (classes === null || start === "cold") return cold;
  return { ...cold, otherTrial: "its JVMs could not start warm" };
}

/** Returns null if there is neither a patch nor a base. */
async function classesOf(
  { jars: classPath }: Installation,
  { patch, base }: KafkaChanges,
  say: InstallOptions["say"],
): Promise<ChangedClasses | null> {
  if (base === undefined)
    return patch === undefined ? null : changedClasses({ classPath, patch }, say);
  const folder = base.includes("/") ? jarsIn(base) : await fetchKafka(base, say);
  return changedClasses({ classPath, patch, base: classPathOf(folder) }, say);
}

/** Returns undefined, and says why, if JVMs have to start cold. `redefined` is a jar of changed classes. */
export async function imageOf(
  installation: Installation,
  options: InstallOptions,
  redefined?: string,
): Promise<Installation["image"]> {
  const { say, progress, compilesChanges } = options;
  const { version, jvmOptions = [] } = installation;
  const task = `warming up a JVM with Kafka ${[version, ...jvmOptions].join(" ")} (once)`;
  try {
    const progressOf = (percent: number): void => progress?.(task, percent);
    const image = await warmImage(installation, { say, progress: progressOf });
    if (redefined === undefined) return image;
    if (!compilesChanges) return sameStartImage(image, redefined, say);
    return redefinedImage(installation, image, redefined, say);
  } catch (error) {
    return withoutImage(error, options);
  }
}

function withoutImage(error: unknown, { isRequired, say }: InstallOptions): undefined {
  if (!(error instanceof NoImage)) throw error;
  if (isRequired === true) {
    throw new CannotRunKafka(`JVMs cannot start warm here (see --cold), because ${error.message}`);
  }
  say(`JVMs will start cold, which is about ten times slower, because ${error.message}`);
  return undefined;
}

function withArchive(installation: Installation, say: InstallOptions["say"]): Installation {
  const archive = join(installation.formatted, "..", "startup.jsa");
  if (!isCached(archive)) {
    say("creating a class archive (once)");
    createArchive(installation, archive);
  }
  return { ...installation, sharing: [`-XX:SharedArchiveFile=${archive}`] };
}

/** Installs what both warm and cold JVMs need. The classes in `firstJar` hide Kafka's. */
export async function installFiles(
  kafka: string,
  say: InstallOptions["say"],
  firstJar?: string,
): Promise<Installation> {
  checkPlatform();
  const isFolder = kafka.includes("/");
  const release = isFolder ? jarsIn(resolve(kafka)) : kafka;
  const { java } = findAgent();
  const from = isFolder ? release : await fetchKafka(kafka, say);
  const names = readdirSync(from)
    .filter((name) => name.endsWith(".jar"))
    .sort();
  const version = names.map((name) => KAFKA_JAR.exec(name)?.[1]).find(Boolean) ?? "";
  const own = isFolder ? classPathOf(from) : classPathOf(from, SECOND_LOGGER);
  const jars = firstJar === undefined ? own : `${firstJar}:${own}`;
  // A local Kafka build may produce different jars under the same names, and the JVM silently
  // ignores a class archive if a jar has another modification time.
  const digest = createHash("sha256").update(`${java.version} ${jars} ${log4j()} ${log4j2()}`);
  for (const name of names) {
    const { size, mtimeMs } = statSync(join(from, name));
    digest.update(`${name} ${size} ${mtimeMs}\n`);
  }
  if (firstJar !== undefined) digest.update(stampOf(firstJar));
  // The files that belong to changed classes are evicted from the cache together with them.
  const folder =
    firstJar === undefined ? releaseFolder(isFolder ? "own" : kafka) : dirname(firstJar);
  const made = join(folder, `trial-${digest.digest("hex").slice(0, 12)}`);
  if (!isCached(made)) {
    const hasKRaft = !isBeforeKafka39(version);
    if (hasKRaft) say("formatting disks (once)");
    await make(made, (at) => prepare(at, jars, java.command, hasKRaft));
  }
  return {
    release,
    version,
    jars,
    formatted: join(made, "formatted"),
    logging: [
      ...loggingOptions(made),
      // Otherwise Log4j 2 reports its missing core as an error.
      ...(isFolder ? [] : ["-Dlog4j2.StatusLogger.level=OFF"]),
    ],
  };
}

async function prepare(
  folder: string,
  jars: string,
  java: string,
  hasKRaft: boolean,
): Promise<void> {
  writeLogging(folder);
  for (const role of hasKRaft ? ["controller", "broker"] : []) {
    const at = join(folder, "formatted", role);
    const port =
      role === "controller" ? "CONTROLLER://localhost:9093" : "PLAINTEXT://localhost:9092";
    mkdirSync(at, { recursive: true });
    const properties = join(folder, `${role}.properties`);
    writeFileSync(
      properties,
      `process.roles=${role}\nnode.id=1\nlog.dirs=${at}\nlisteners=${port}\n` +
        `controller.listener.names=CONTROLLER\ncontroller.quorum.voters=${role === "broker" ? 2 : 1}@localhost:9093\n`,
    );
    const tool = ["kafka.tools.StorageTool", "format", "-t", TEMPLATE_CLUSTER_ID, "-c", properties];
    await runTool(java, ["-XX:TieredStopAtLevel=1", "-cp", jars, ...tool], folder);
    for (const name of readdirSync(at, { recursive: true }) as string[]) {
      if (!name.endsWith(".checkpoint")) continue;
      const file = join(at, name);
      writeFileSync(`${file}.new`, normalCheckpoint(readFileSync(file)));
      renameSync(`${file}.new`, file);
    }
  }
}
