/** Locates Kafka's jars: a release, which the local Maven downloads once, or the user's own build. */
import { spawn } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CannotRunKafka } from "../../../src/cluster/errors.ts";
import { cacheFolder, isCached } from "../../runtime/cache-folder.ts";
import { publish } from "../../runtime/jvm/cache.ts";
import { pomOf } from "../../runtime/jvm/pom.ts";
import { guardedFolder } from "../../runtime/temporary-folder.ts";
import type { Keeper } from "./keeper.ts";

/**
 * Runs a build tool, and throws CannotRunKafka with the end of its output if it fails. With a `keeper`, the
 * tool runs in its own process group and the keeper ends it.
 */
export function runTool(
  command: string,
  args: string[],
  cwd: string,
  keeper?: Keeper,
): Promise<void> {
  const detached = keeper !== undefined;
  const child = spawn(command, args, { cwd, detached, stdio: ["ignore", "pipe", "pipe"] });
  keeper?.keep(child);
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (chunk: Buffer) => {
      output = (output + chunk).slice(-2000);
    });
  }
  return new Promise((resolve, reject) => {
    const fail = (message: string) => reject(new CannotRunKafka(message));
    child.once("error", () => fail(`real Kafka needs ${command}, which was not found`));
    child.once("close", (code) => {
      if (code === 0) resolve();
      else fail(`${command} failed (${code ?? "killed"}):\n${output.trim()}`);
    });
  });
}

/** The cache folder of a release. */
export function releaseFolder(release: string): string {
  return join(cacheFolder(), `kafka-${release}`);
}

/** Downloads a release if necessary, and returns the folder of its jars. */
export async function fetchKafka(
  release: string,
  say: (text: string) => void,
  keeper?: Keeper,
): Promise<string> {
  const folder = releaseFolder(release);
  const jars = join(folder, "jars");
  if (isCached(jars)) return jars;
  say(`downloading Kafka ${release} with Maven (once) into ${folder}`);
  const logging = "org.slf4j:slf4j-reload4j:1.7.36";
  await fetchJars(jars, [`org.apache.kafka:kafka_2.13:${release}`, logging], keeper);
  return jars;
}

/** Downloads artifacts, given as `group:name:version`, and their dependencies into a new folder. */
export function fetchJars(
  folder: string,
  artifacts: readonly string[],
  keeper?: Keeper,
): Promise<void> {
  return make(folder, async (made) => {
    writeFileSync(join(made, "pom.xml"), pomOf(artifacts));
    const copy = ["-q", "-B", "dependency:copy-dependencies", "-DincludeScope=runtime"];
    await runTool("mvn", [...copy, `-DoutputDirectory=${made}`], made, keeper);
  });
}

export const KAFKA_JAR = /^kafka-clients-(\d.*)\.jar$/;

/** Returns the folder itself, or `libs` if it is an unpacked release. Throws CannotRunKafka. */
export function jarsIn(folder: string): string {
  for (const one of [folder, join(folder, "libs")]) {
    const isThere = existsSync(one) && statSync(one).isDirectory();
    if (isThere && readdirSync(one).some((name) => KAFKA_JAR.test(name))) return one;
  }
  throw new CannotRunKafka(
    `${folder}: expected a folder with Kafka's jars, or an unpacked release`,
  );
}

/** Creates a folder atomically. */
export async function make(
  folder: string,
  fill: (folder: string) => Promise<void> | void,
): Promise<void> {
  mkdirSync(join(folder, ".."), { recursive: true });
  const partial = guardedFolder(`${folder}.partial-`);
  try {
    await fill(partial.path);
    publish(partial.path, folder);
  } finally {
    partial.remove();
  }
}

/** The jars are sorted by name. With a wildcard, their order would depend on the file system. */
export function classPathOf(folder: string, leftOut = /^$/): string {
  const names = readdirSync(folder).filter((name) => name.endsWith(".jar"));
  return names
    .filter((name) => !leftOut.test(name))
    .sort()
    .map((name) => join(folder, name))
    .join(":");
}
