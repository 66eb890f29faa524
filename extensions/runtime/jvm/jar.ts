/**
 * Runs a jar as a program. Spring Boot jars are unpacked, because classes in nested jars cannot be
 * archived.
 */
import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { cached, stampOf } from "./cache.ts";
import { installation } from "./installation.ts";
import { packClasses } from "./javac.ts";
import { type Program, programOnClassPath } from "./program.ts";
import { NoJava, runTool } from "./run-tool.ts";

const MANIFEST = "META-INF/MANIFEST.MF";
const INDEX = "BOOT-INF/classpath.idx";
const UNPACKED = "application.jar";
const BOOT_LAUNCHER = /^org\.springframework\.boot\.loader\.(launch\.)?JarLauncher$/;
/** Manifest attributes that only `java -jar` honors. */
const OF_THE_LAUNCHER = ["Add-Opens", "Add-Exports", "Launcher-Agent-Class", "Class-Path"];

export function programOfJar(jar: string): Program {
  const commandLine = ["-jar", jar];
  // A JRE without the JDK's tools can still run the jar as it is.
  if (!existsSync(jarTool())) return { commandLine, classPath: [jar] };
  const folder = cached("programs", [stampOf(jar)], (into) => examine(jar, into));
  const manifest = manifestIn(folder);
  if (!existsSync(join(folder, UNPACKED))) {
    const others = (manifest.get("Class-Path")?.match(/\S+/g) ?? [])
      .map((one) => new URL(one, pathToFileURL(jar)))
      .filter(({ protocol }) => protocol === "file:");
    return { commandLine, classPath: [jar, ...others.map((one) => fileURLToPath(one))] };
  }
  const libraries = readFileSync(join(folder, INDEX), "utf8").match(/[^"]+\.jar(?=")/g) ?? [];
  const own = [UNPACKED, ...libraries.map((one) => join("lib", basename(one)))];
  const classPath = own.map((one) => join(folder, one));
  return { ...programOnClassPath(classPath, manifest.get("Start-Class") as string), folder };
}

export function packJar(folder: string, jar: string): void {
  packClasses(installation().java.home, folder, jar);
}

function jarTool(): string {
  return join(installation().java.home, "bin", "jar");
}

function examine(jar: string, into: string): void {
  runTool(jarTool(), ["xf", jar, MANIFEST, INDEX], `to read ${jar}`, into);
  const manifest = manifestIn(into);
  const main = manifest.get("Main-Class");
  if (main === undefined) {
    throw new NoJava(
      `${jar}: its manifest has no Main-Class. Use the project's folder, or a .args file with a class path and main class`,
    );
  }
  const isBoot =
    BOOT_LAUNCHER.test(main) && manifest.has("Start-Class") && existsSync(join(into, INDEX));
  if (!isBoot || OF_THE_LAUNCHER.some((name) => manifest.has(name))) return;
  const all = join(into, "all");
  mkdirSync(all);
  runTool(jarTool(), ["xf", jar, "META-INF", "BOOT-INF", "org"], `to read ${jar}`, all);
  renameSync(join(all, "BOOT-INF/lib"), join(into, "lib"));
  renameSync(join(all, "BOOT-INF/classes"), join(into, "classes"));
  rmSync(join(all, "BOOT-INF"), { recursive: true });
  cpSync(join(into, "classes"), all, { recursive: true, force: false });
  packJar(all, join(into, UNPACKED));
  for (const one of [all, join(into, "classes")]) rmSync(one, { recursive: true });
}

/** Returns the manifest's main attributes. */
function manifestIn(folder: string): Map<string, string> {
  const path = join(folder, MANIFEST);
  const text = existsSync(path) ? readFileSync(path, "utf8") : "";
  const [main = ""] = text.replace(/\r?\n /g, "").split(/\r?\n\r?\n/);
  const lines = [...main.matchAll(/^([\w-]+): (.*)/gm)];
  return new Map(lines.map(([, name = "", value = ""]) => [name, value.trim()]));
}
