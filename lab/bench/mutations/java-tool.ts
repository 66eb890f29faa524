/** Compiles a benchmark's Java program against a library from Maven Central. */
import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import {
  classPathOf,
  fetchJars,
  runTool,
} from "../../../extensions/real-kafka/install/kafka-jars.ts";
import { cacheFolder } from "../../../extensions/runtime/cache-folder.ts";
import { findJava } from "../../../extensions/runtime/jvm/installation.ts";
import { compileJar } from "../../../extensions/runtime/jvm/javac.ts";

/** `library` is `group:artifact:version`. Returns a function that runs the program. */
export async function javaTool(
  source: string,
  library: string,
  folder: string,
): Promise<(args: readonly string[]) => Promise<void>> {
  const jars = join(cacheFolder(), library.split(":").slice(1).join("-"));
  if (!existsSync(jars)) await fetchJars(jars, [library]);
  const main = basename(source, ".java");
  const jar = join(folder, `${main}.jar`);
  const options = [
    "-cp",
    classPathOf(jars),
    "-sourcepath",
    dirname(source),
    "-Xlint:all",
    "-Werror",
  ];
  compileJar(findJava().home, { what: main, files: [source], options }, jar);
  const flags = ["-cp", `${classPathOf(jars)}:${jar}`, "-XX:TieredStopAtLevel=1"];
  return (args) => runTool("java", [...flags, main, ...args], ".");
}
