/**
 * Downloads a Kafka release with the local Maven and compiles the Java helpers against it. Both are
 * kept in the user's cache folder, per version.
 */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Mode } from "../../scenario/mode.ts";
import { CannotRunKafka } from "../limits.ts";
import { classPathOf, fetchKafka, make, releaseFolder, runTool } from "./kafka-jars.ts";
import type { Keeper } from "./keeper.ts";

export interface Installation {
  readonly kafka: string;
  /** The ZooKeeper version, or null in KRaft mode. */
  readonly zooKeeper: string | null;
  readonly classPath: string;
  /** The folder of the compiled helpers. */
  readonly folder: string;
}

const JAVA_NEEDED = 17;

/** Throws CannotRunKafka with a list of the missing tools. */
export function checkTools(): void {
  const missing = missingTools();
  if (process.platform !== "linux") {
    missing.unshift("Linux");
  }
  if (missing.length === 0) return;
  throw new CannotRunKafka(`real Kafka needs ${missing.join(", and ")}`);
}

/** Lists the tools for downloading and compiling that are not installed. */
export function missingTools(): string[] {
  const missing: string[] = [];
  const java = majorVersion(output("javac", "-version"));
  if (java === null || java < JAVA_NEEDED) {
    missing.push(
      `a JDK of Java ${JAVA_NEEDED} or newer (javac: ${java === null ? "not found" : `Java ${java}`})`,
    );
  }
  if (output("mvn", "--version") === null) missing.push("Maven (mvn: not found)");
  return missing;
}

function output(command: string, argument: string): string | null {
  try {
    return execFileSync(command, [argument], {
      encoding: "utf8",
      stdio: ["ignore", "pipe", "pipe"],
    });
  } catch {
    return null;
  }
}

function majorVersion(text: string | null): number | null {
  const match = /(\d+)/.exec(text ?? "");
  return match === null ? null : Number(match[1]);
}

/** The release on Maven Central, and its metadata mode. */
export interface Wanted {
  readonly release: string;
  readonly mode: Mode;
}

/** Downloads and compiles whatever is not cached yet. `sources` is the folder of the Java helpers. */
export async function install(
  { release: kafka, mode }: Wanted,
  sources: string,
  keeper: Keeper,
  say: (text: string) => void,
): Promise<Installation> {
  const folders = [sources, join(sources, mode)];
  const { jars, classes } = await installHelpers({ kafka, folders }, keeper, say);
  const zooKeeper = readdirSync(jars).map((name) => /^zookeeper-(\d.*)\.jar$/.exec(name)?.[1]);
  return {
    kafka,
    zooKeeper: (mode === "zookeeper" && zooKeeper.find((one) => one !== undefined)) || null,
    classPath: `${join(classes, "helpers.jar")}:${classPathOf(jars)}`,
    folder: classes,
  };
}

/**
 * Returns a release's jars, and a folder with `helpers.jar`, compiled from the Java files in
 * `folders`.
 */
export async function installHelpers(
  { kafka, folders }: { readonly kafka: string; readonly folders: readonly string[] },
  keeper: Keeper,
  say: (text: string) => void,
): Promise<{ readonly jars: string; readonly classes: string }> {
  const jars = await fetchKafka(kafka, say, keeper);
  const helpers = folders.flatMap((at) => {
    return readdirSync(at)
      .filter((name) => name.endsWith(".java"))
      .map((name) => ({ name, text: readFileSync(join(at, name), "utf8") }));
  });
  const digest = createHash("sha256");
  for (const { text } of helpers) digest.update(text);
  const classes = join(releaseFolder(kafka), `helpers-${digest.digest("hex").slice(0, 12)}`);
  if (!existsSync(classes)) {
    say("compiling the helpers");
    const packages = recordPackage(jars);
    await make(classes, async (made) => {
      const files = helpers.map(({ name, text }) => {
        writeFileSync(join(made, name), text.replaceAll(RECORDS, packages));
        return name;
      });
      await runTool(
        "javac",
        ["-nowarn", "-cp", `${jars}/*`, "-d", "classes", ...files],
        made,
        keeper,
      );
      await runTool("jar", ["cf", "helpers.jar", "-C", "classes", "."], made, keeper);
    });
  }
  return { jars, classes };
}

const RECORDS = "org.apache.kafka.common.record.";

/**
 * The package of the record classes in this release. It can be found by searching, because a jar
 * stores file names as plain text.
 */
function recordPackage(jars: string): string {
  const moved = `${RECORDS}internal.`;
  const clients = readdirSync(jars).find((name) => name.startsWith("kafka-clients-")) ?? "";
  const isMoved = readFileSync(join(jars, clients)).includes(`${moved.replaceAll(".", "/")}Record`);
  return isMoved ? moved : RECORDS;
}
