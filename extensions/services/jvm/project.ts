/** Runs a Maven or Gradle project as a program, rebuilding it when its sources change. */

import {
  copyFileSync,
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import { isCached } from "../../runtime/cache-folder.ts";
import { cached, entryOf, stampOf } from "../../runtime/jvm/cache.ts";
import { packJar, programOfJar } from "../../runtime/jvm/jar.ts";
import { type Program, programOnClassPath } from "../../runtime/jvm/program.ts";
import { NoJava } from "../../runtime/jvm/run-tool.ts";
import { digestOfFile, digestOfText } from "../native/dependencies.ts";
import { type BuildTool, buildToolOf, type Compiled, QUARKUS_PLUGIN } from "./build-tools.ts";

const BUILT = "program.json";
const NO_SOURCES = /^(\..*|node_modules)$/;
/** Output folders. A module may have the same name, and is recognized by its build file. */
const OUTPUT = /^(target|build)$/;
const BUILD_FILES = ["pom.xml", "build.gradle", "build.gradle.kts"];
const SOURCE =
  /^pom\.xml$|\.(java|kts?|scala|groovy|gradle|properties|toml|proto|avsc|config|lockfile)$/;
/** Maven's own settings for a build, in its `.mvn` folder. */
const MAVEN_SETTINGS = ["maven.config", "jvm.config", "extensions.xml"];
/** Spring Boot also excludes these from its jars. They restart the application or start containers. */
const FOR_DEVELOPMENT = /^spring-boot-(devtools|docker-compose)-/;
/** The main method's name and descriptor, as stored in a class's constant pool. */
const MAIN_METHOD = ["\x01\x00\x04main", "\x01\x00\x16([Ljava/lang/String;)V"];

/** Modules in `together` that belong to the same build are compiled with this one. */
export function programOfProject(
  project: string,
  tool: BuildTool,
  together: readonly string[] = [],
): Program {
  const root = tool.rootOf(project);
  const stamps = stampsOfSources(root);
  const key = [project, ...stamps];
  if (isQuarkus(project, tool)) {
    // Quarkus generates its main class while it is packaged.
    const packaged = cached("programs", key, (into) =>
      cpSync(tool.packageQuarkus(project, root), into, { recursive: true }),
    );
    return { ...programOfJar(join(packaged, "quarkus-run.jar")), folder: packaged };
  }
  const folder = cached("programs", key, (into) => {
    const siblings = together.filter(
      (one) => buildToolOf(one) === tool && tool.rootOf(one) === root && !isQuarkus(one, tool),
    );
    const compiled = tool.compile({
      project,
      root,
      scratch: into,
      siblings,
      version: stamps.join(),
    });
    const built = pack(project, root, compiled, into);
    writeFileSync(join(into, BUILT), JSON.stringify(built));
  });
  const { classPath, main } = builtIn(folder);
  if (classPath.every(existsSync)) return { ...programOnClassPath(classPath, main), folder };
  // The build tool's cache was cleared, so rebuild.
  rmSync(folder, { recursive: true });
  return programOfProject(project, tool);
}

/** Covers the project's sources, and its libraries if it has been built. It builds nothing. */
export function stampsOfProject(project: string, tool: BuildTool): string[] {
  const stamps = stampsOfSources(tool.rootOf(project));
  const folder = entryOf("programs", [project, ...stamps]);
  const classPath =
    isCached(folder) && existsSync(join(folder, BUILT)) ? builtIn(folder).classPath : [];
  return [...stamps, ...classPath.map(stampOf)];
}

/** Unlike the stamps, it is the same in every checkout of the same sources. */
export function digestOfSources(project: string, tool: BuildTool): string {
  const root = tool.rootOf(project);
  const files = sourcesIn(root, false).sort();
  return digestOfText(files.map((path) => `${relative(root, path)} ${digestOfFile(path)}`).join());
}

function stampsOfSources(root: string): string[] {
  return sourcesIn(root, false).sort().map(stampOf);
}

/** Returns the build in a cache folder, with absolute paths. */
function builtIn(folder: string): Compiled {
  const { classPath, main } = JSON.parse(readFileSync(join(folder, BUILT), "utf8")) as Compiled;
  return { classPath: classPath.map((entry) => resolve(folder, entry)), main };
}

function isQuarkus(project: string, tool: BuildTool): boolean {
  const builds = tool.files.map((name) => join(project, name)).filter(existsSync);
  return builds.some((path) => QUARKUS_PLUGIN.test(readFileSync(path, "utf8")));
}

/** `isMain` is true under `src/main`, where every file counts as a source. */
export function sourcesIn(folder: string, isMain: boolean): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (!entry.isDirectory()) return isMain || SOURCE.test(entry.name) ? [path] : [];
    if (isMain || path.endsWith("/src/main")) return sourcesIn(path, true);
    if (entry.name === ".mvn")
      return MAVEN_SETTINGS.map((name) => join(path, name)).filter(existsSync);
    if (NO_SOURCES.test(entry.name) || path.endsWith("/src/test")) return [];
    const isOutput =
      OUTPUT.test(entry.name) && !BUILD_FILES.some((name) => existsSync(join(path, name)));
    return isOutput ? [] : sourcesIn(path, false);
  });
}

/**
 * Packs the build output into jars, because only jars can be archived and a later build will not
 * modify them.
 */
function pack(
  project: string,
  root: string,
  { classPath, main }: Compiled,
  into: string,
): Compiled {
  const entries = classPath.filter(
    (one) => existsSync(one) && !FOR_DEVELOPMENT.test(basename(one)),
  );
  const folders = entries.filter((one) => statSync(one).isDirectory());
  return {
    main:
      main ||
      onlyMainClass(
        project,
        folders.filter((one) => one.startsWith(`${project}/`)),
      ),
    classPath: entries.map((entry, i) => {
      const name = `${i}-${basename(entry, ".jar")}.jar`;
      if (folders.includes(entry)) packJar(entry, join(into, name));
      else if (entry.startsWith(`${root}/`)) copyFileSync(entry, join(into, name));
      else return entry;
      return name;
    }),
  };
}

function onlyMainClass(project: string, folders: readonly string[]): string {
  const hasMain = (bytes: Buffer) => MAIN_METHOD.every((text) => bytes.includes(text));
  const found = folders.flatMap((folder) =>
    (readdirSync(folder, { recursive: true }) as string[])
      .filter((name) => name.endsWith(".class") && hasMain(readFileSync(join(folder, name))))
      .map((name) => name.slice(0, -".class".length).replaceAll("/", ".")),
  );
  if (found.length === 1) return found[0] as string;
  throw new NoJava(
    found.length === 0
      ? `${project}: no class has a main method. If the project has modules, use the folder of one of them`
      : `${project}: ${found.sort().join(", ")} each have a main method. Set mainClass in the build, or use a .args file`,
  );
}
