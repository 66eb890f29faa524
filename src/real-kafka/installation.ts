/**
 * What the JVMs of a trial are started with: Kafka's jars, what a formatted disk holds, how much is logged,
 * and an archive of classes, which halves the time of a start. All of it is made once, in the user's cache
 * folder.
 */
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join, resolve } from "node:path";
import { installation as findAgent } from "../apps/jvm/index.ts";
import { BROKER_LOGGERS, PARTITION_LOGGER } from "./broker-lines.ts";
import { normalCheckpoint } from "./checkpoint.ts";
import { classPathOf, fetchKafka, jarsIn, KAFKA_JAR, make, releaseFolder } from "./kafka-jars.ts";
import { CannotRunKafka } from "./limits.ts";

export interface Installation {
  /** As on Maven Central, or the folder that the jars are in. */
  readonly release: string;
  /** By the name of a jar, such as `4.4.0`. */
  readonly version: string;
  /** Their class path. */
  readonly jars: string;
  /** Folders `broker` and `controller`: what a formatted disk has besides the names of its owner. */
  readonly formatted: string;
  /** Settings of what is logged. */
  readonly logging: readonly string[];
  /** Classes as a JVM has read them before; there from the second trial on. */
  readonly archive: string;
}

/** These tell who leads, and what becomes of logs; the rest costs time, and says little. */
const TOLD = [
  ...[
    "org.apache.kafka.raft.QuorumState",
    "org.apache.kafka.controller.QuorumController",
    "org.apache.zookeeper.server.quorum.QuorumPeer",
    ...BROKER_LOGGERS,
  ].map((name) => [name, "INFO"]),
  [PARTITION_LOGGER, "DEBUG"],
];

/** Most of what a partition says at the level DEBUG. */
const OF_EACH_FETCH = "Recorded replica";

/** A fetched release logs by reload4j. It would set up Log4j 2 as well, for JMX alone: a tenth of a start. */
const SECOND_LOGGER = /^log4j-core-/;

/** `kafka`: a release, or a folder of jars. Throws NoJava or CannotRunKafka with what is missing. */
export async function installKafka(
  kafka: string,
  say: (text: string) => void,
): Promise<Installation> {
  const isFolder = kafka.includes("/");
  const release = isFolder ? jarsIn(resolve(kafka)) : kafka;
  const { java } = findAgent();
  const from = isFolder ? release : await fetchKafka(kafka, run, say);
  const names = readdirSync(from)
    .filter((name) => name.endsWith(".jar"))
    .sort();
  const version = names.map((name) => KAFKA_JAR.exec(name)?.[1]).find(Boolean) ?? "";
  const jars = isFolder ? classPathOf(from) : classPathOf(from, SECOND_LOGGER);
  // Whoever builds anew has other files under the same names.
  const digest = createHash("sha256").update(`${java.version} ${jars} ${log4j()} ${log4j2()}`);
  for (const name of names) {
    const { size, mtimeMs } = statSync(join(from, name));
    digest.update(`${name} ${size} ${isFolder ? mtimeMs : ""}\n`);
  }
  const folder = releaseFolder(isFolder ? "own" : kafka);
  const made = join(folder, `trial-${digest.digest("hex").slice(0, 12)}`);
  if (!existsSync(made)) {
    say("formatting disks, once");
    await make(made, (at) => prepare(at, jars, java.command));
  }
  return {
    release,
    version,
    jars,
    formatted: join(made, "formatted"),
    logging: [
      `-Dlog4j.configuration=file:${join(made, "log4j.properties")}`,
      `-Dlog4j2.configurationFile=${join(made, "log4j2.properties")}`,
      // Or it would call its missing core an error.
      ...(isFolder ? [] : ["-Dlog4j2.StatusLogger.level=OFF"]),
    ],
    archive: join(made, "classes.jsa"),
  };
}

async function prepare(folder: string, jars: string, java: string): Promise<void> {
  writeFileSync(join(folder, "log4j.properties"), log4j());
  writeFileSync(join(folder, "log4j2.properties"), log4j2());
  for (const role of ["controller", "broker"]) {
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
    const tool = [
      "kafka.tools.StorageTool",
      "format",
      "-t",
      "a2Fma2EtdHJpYWwtMDAwMQ",
      "-c",
      properties,
    ];
    await run(java, ["-XX:TieredStopAtLevel=1", "-cp", jars, ...tool], folder);
    for (const name of readdirSync(at, { recursive: true }) as string[]) {
      if (!name.endsWith(".checkpoint")) continue;
      const file = join(at, name);
      writeFileSync(`${file}.new`, normalCheckpoint(readFileSync(file)));
      renameSync(`${file}.new`, file);
    }
  }
}

function log4j(): string {
  const loggers = TOLD.map(([name, level]) => `log4j.logger.${name}=${level}\n`);
  return (
    "log4j.rootLogger=WARN, out\nlog4j.appender.out=org.apache.log4j.ConsoleAppender\n" +
    "log4j.appender.out.layout=org.apache.log4j.PatternLayout\n" +
    "log4j.appender.out.filter.1=org.apache.log4j.varia.StringMatchFilter\n" +
    `log4j.appender.out.filter.1.StringToMatch=${OF_EACH_FETCH}\n` +
    "log4j.appender.out.filter.1.AcceptOnMatch=false\n" +
    `log4j.appender.out.layout.ConversionPattern=%p %m%n\n${loggers.join("")}`
  );
}

function log4j2(): string {
  const loggers = TOLD.map(
    ([name, level], i) => `logger.l${i}.name=${name}\nlogger.l${i}.level=${level}\n`,
  );
  return (
    "rootLogger.level=WARN\nrootLogger.appenderRef.out.ref=out\nappender.out.type=Console\nappender.out.name=out\n" +
    `appender.out.layout.type=PatternLayout\nappender.out.layout.pattern=%p %m%n\n${loggers.join("")}`
  );
}

/** Throws CannotRunKafka with the last words of a command that fails. */
function run(command: string, words: readonly string[], cwd: string): Promise<void> {
  const child = spawn(command, words, { cwd, stdio: ["ignore", "pipe", "pipe"] });
  let said = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (chunk: Buffer) => {
      said = (said + chunk).slice(-2000);
    });
  }
  return new Promise((done, failed) => {
    child.once("error", () =>
      failed(new CannotRunKafka(`Kafka's own code needs ${command}: not found`)),
    );
    child.once("close", (code) => {
      if (code === 0) done();
      else failed(new CannotRunKafka(`${command} failed (${code ?? "killed"}):\n${said.trim()}`));
    });
  });
}
