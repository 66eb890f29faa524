/** Installs a ZooKeeper release by itself. Its image is much quicker to build than Kafka's. */
import { join } from "node:path";
import { ZOOKEEPER_ALONE } from "../../../src/cluster/backend.ts";
import { CannotRunKafka } from "../../../src/cluster/errors.ts";
import { releaseNamed, zooKeeperNamed } from "../../../src/cluster/real-releases.ts";
import { cacheFolder, isCached } from "../../runtime/cache-folder.ts";
import { cachedImage, type ImageReporter, type JvmImage } from "../../runtime/jvm/index.ts";
import type { Code, Installation } from "../nodes/kafka-jvm.ts";
import { compiledJar } from "./java-sources.ts";
import { classPathOf, fetchJars, make } from "./kafka-jars.ts";
import { loggingOptions, writeLogging } from "./logging.ts";
import { checkPlatform } from "./required-tools.ts";
import { ENSEMBLE, imageOptions, prepareEnsemble, ROUNDS, SERVERS } from "./warm-image.ts";

/** A server needs these, although ZooKeeper's POM leaves them to its user. */
const PROVIDED = [
  "io.dropwizard.metrics:metrics-core:4.1.12.1",
  "org.xerial.snappy:snappy-java:1.1.10.5",
  "org.slf4j:slf4j-api:1.7.36",
  "org.slf4j:slf4j-reload4j:1.7.36",
];
const OTHER_LOGGERS = /^(logback-|log4j-|slf4j-log4j12)/;

/** ZooKeeper's classes have annotations that are not on its class path. */
const JAVAC_OPTIONS = ["-XDstringConcat=inline", "-Xlint:all,-path,-classfile"];

/** Returns an installation for cold JVMs. It has no Kafka, and stands in for the last one with ZooKeeper. */
export async function zooKeeperFiles(
  version: string,
  say: ImageReporter["say"],
): Promise<Installation> {
  checkPlatform();
  const folder = join(cacheFolder(), `zookeeper-${zooKeeperNamed(version)}`);
  const [jars, logging] = [join(folder, "jars"), join(folder, "logging")];
  if (!isCached(jars)) {
    say(`downloading ZooKeeper ${version} with Maven (once) into ${folder}`);
    await fetchJars(jars, [`org.apache.zookeeper:zookeeper:${version}`, ...PROVIDED]).catch(
      (error) => {
        if (!(error instanceof CannotRunKafka)) throw error;
        throw new CannotRunKafka(
          `--zookeeper ${version}: this release could not be downloaded. ${error.message}`,
        );
      },
    );
  }
  if (!isCached(logging)) await make(logging, writeLogging);
  const classPath = classPathOf(jars, OTHER_LOGGERS);
  const folders = ["zookeeper", "zookeeper/warm-up", "warm-up/pools", "warm-up/watches"];
  return {
    release: ZOOKEEPER_ALONE,
    version: releaseNamed("3.9"),
    jars: `${classPath}:${compiledJar({ name: "znode-driver", folders, classPath, javacOptions: JAVAC_OPTIONS })}`,
    formatted: "",
    logging: loggingOptions(logging),
  };
}

/** Throws NoImage. */
export function ensembleImage(code: Code, reporter: ImageReporter): Promise<JvmImage> {
  const prepare = (disk: string): void => {
    for (const round of ROUNDS) prepareEnsemble(disk, String(round));
  };
  const command = ["EnsembleWarmUp", ENSEMBLE, ...SERVERS.map(String)];
  return cachedImage({ options: imageOptions(code, code.jars), command, prepare }, reporter);
}

/** Adds the driver to the ZooKeeper that comes with Kafka. */
export function withZnodeDriver(installation: Installation): Code {
  if (installation.release === ZOOKEEPER_ALONE) return installation;
  const { jars: classPath, formatted: classPathKey } = installation;
  const jar = compiledJar({
    name: "znode-driver",
    folders: ["zookeeper"],
    classPath,
    classPathKey,
    javacOptions: JAVAC_OPTIONS,
  });
  return { ...installation, jars: `${classPath}:${jar}`, addedJar: jar };
}
