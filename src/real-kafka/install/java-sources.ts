/** Compiles the Java sources in the `java` folder, which is next to this folder or next to the bundle. */
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { cached } from "../../runtime/jvm/cache.ts";
import { installation as findAgent, runTool } from "../../runtime/jvm/installation.ts";
import { packJar } from "../../runtime/jvm/jar.ts";

export interface JavaSources {
  /** Names the jar and its place in the cache. */
  readonly name: string;
  /** Relative to the `java` folder. */
  readonly folders: readonly string[];
  /** The jars that the sources need in addition to the agent. */
  readonly classPath?: string;
  /** Changes whenever a jar on that class path does. */
  readonly classPathKey?: string;
  readonly javacOptions?: readonly string[];
}

/** Returns the path of a cached jar. Throws NoJava if the compiler reports an error or a warning. */
export function compiledJar(sources: JavaSources): string {
  const { name, folders, classPath, classPathKey = "", javacOptions = ["-Xlint:all"] } = sources;
  const { java, library } = findAgent();
  const files = folders.flatMap(javaFilesIn);
  const key = [
    library,
    classPath ?? "",
    classPathKey,
    ...files.map((one) => readFileSync(one, "utf8")),
  ];
  const folder = cached(`${name}s`, key, (into) => {
    const classes = join(into, "classes");
    const jars = [classPath, join(dirname(library), "machine.jar")].filter(Boolean).join(":");
    const flags = ["-proc:none", ...javacOptions, "-Werror", "-cp", jars, "-d", classes];
    runTool(join(java.home, "bin/javac"), [...flags, ...files], `to compile the ${name}`);
    packJar(classes, join(into, `${name}.jar`));
    rmSync(classes, { recursive: true });
  });
  return join(folder, `${name}.jar`);
}

function javaFilesIn(folder: string): string[] {
  const here = dirname(fileURLToPath(import.meta.url));
  const path = join(here, existsSync(join(here, "java")) ? "java" : "../java", folder);
  const names = readdirSync(path).filter((name) => name.endsWith(".java"));
  return names.sort().map((name) => join(path, name));
}
