/** Builds and caches the jars of our own Java code that runs next to Kafka's. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { cachedJar, type JavaSources, jarWithAgent } from "../../runtime/jvm/compiled-jar.ts";
import { classPathOf, KAFKA_JAR } from "./kafka-jars.ts";

/**
 * Returns the path of a cached jar whose classes may use the agent's. Folders may be relative to the `java`
 * folder. Throws NoJava if the compiler reports an error or a warning.
 */
export function compiledJar(sources: JavaSources, adapt?: (text: string) => string): string {
  return jarWithAgent({ ...sources, folders: sources.folders.map(placeOf) }, adapt);
}

const RECORDS = "org.apache.kafka.common.record.";
const MOVED_RECORDS = `${RECORDS}internal.`;

/**
 * Like `compiledJar`, for sources that are compiled against several releases and need no agent. `jars` is
 * the folder of a release. What is deprecated differs between releases, so warnings are off.
 */
export function compiledForRelease(name: string, folders: readonly string[], jars: string): string {
  const clients = readdirSync(jars).find((one) => KAFKA_JAR.test(one)) ?? "";
  // A jar stores its file names as plain text.
  const moved = `${MOVED_RECORDS.replaceAll(".", "/")}Record`;
  const records = readFileSync(join(jars, clients)).includes(moved) ? MOVED_RECORDS : RECORDS;
  const javacOptions = ["-nowarn", "-Xlint:-removal", "-XDignore.symbol.file"];
  const sources = {
    name,
    folders: folders.map(placeOf),
    classPath: classPathOf(jars),
    javacOptions,
  };
  return cachedJar(sources, (text) => text.replaceAll(RECORDS, records));
}

/** The `java` folder is next to this folder, or next to the bundle. */
function placeOf(folder: string): string {
  const here = dirname(fileURLToPath(import.meta.url));
  return resolve(here, existsSync(join(here, "java")) ? "java" : "../java", folder);
}
