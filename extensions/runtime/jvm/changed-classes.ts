/** Prepares the classes that `--patch` replaces and `--base` measures, with the tool in java/changes. */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ChangedCode, ChangedMethod } from "../../../src/cluster/real-evidence.ts";
import { cacheFolder, isCached } from "../cache-folder.ts";
import { guardedFolder } from "../temporary-folder.ts";
import { cached, publish, stampOf } from "./cache.ts";
import { jarWithAgent } from "./compiled-jar.ts";
import { installation as findAgent, sourceFolder } from "./installation.ts";
import { pomOf } from "./pom.ts";
import { NoJava, runTool } from "./run-tool.ts";

/** The main class that reports probes. See java/changes/node/Launcher.java for its arguments. */
export const LAUNCHER = "kafkatrial.changes.Launcher";

/** Raise this with each change to java/changes/node, whose classes are part of a patch's digest. */
const LAUNCHER_VERSION = 2;

const TOOL_OPTIONS = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];
const ASM_VERSION = "9.8";
const ASM = [`org.ow2.asm:asm-commons:${ASM_VERSION}`];

/** The changed classes have probes, and both jars include the launcher that starts a node. */
export interface ChangedClasses {
  /** For the front of the class path. */
  readonly jar: string;
  /** For a JVM that is restored from the image without the changes. */
  readonly redefiningJar: string;
  /** Why that image cannot take the changes, or null if it can. */
  readonly obstacle: string | null;
  readonly code: ChangedCode;
}

export interface Comparison {
  /** The jars that the nodes run. */
  readonly classPath: string;
  /** A jar or folder of classes that replace theirs. */
  readonly patch?: string | undefined;
  /** The class path to compare with. The default is `classPath` without the patch. */
  readonly base?: string | undefined;
}

/** Throws NoJava if the patch is invalid or nothing has changed. */
export function changedClasses(
  { classPath, patch = "", base = "" }: Comparison,
  say: (text: string) => void,
): ChangedClasses {
  const flags = [patch && `--patch ${patch}`, base && "--base"].filter(Boolean).join(" and ");
  if (patch !== "" && !existsSync(patch)) {
    throw new NoJava(`--patch ${patch}: no such folder or jar`);
  }
  const tool = compileTool(say);
  const launcher = compileLauncher();
  const stamps = [classPath, base].map((jars) => jars.split(":").map(stampOf).join());
  const ofPatch = patch && digestOf(patch);
  const folder = cached("changes", [tool, launcher, ofPatch, ...stamps], (into) => {
    const commandLine = [...TOOL_OPTIONS, "-cp", tool, "Changes"];
    const operands = [classPath, patch, base, launcher, into];
    const { command } = findAgent().java;
    const { status, stderr } = spawnSync(command, [...commandLine, ...operands], {
      encoding: "utf8",
    });
    if (status !== 0) throw new NoJava(`${flags}: ${stderr.trim()}`);
  });
  const jar = join(folder, "classes.jar");
  return {
    jar,
    redefiningJar: join(folder, "redefining.jar"),
    obstacle: readFileSync(join(folder, "obstacle.txt"), "utf8") || null,
    code: {
      digest: digestOf(jar).slice(0, 16),
      ...(ofPatch && { patchDigest: ofPatch.slice(0, 16) }),
      launcherVersion: LAUNCHER_VERSION,
      ...parseMethods(readFileSync(join(folder, "methods.tsv"), "utf8")),
    },
  };
}

/** Adds a probe to the start of each of Kafka's methods. `methods` has their names by probe. Throws NoJava. */
export function probedMethods(
  classPath: string,
  say: (text: string) => void,
): { readonly jar: string; readonly methods: readonly string[] } {
  const library = compileTool(say);
  const launcher = compileLauncher();
  const folders = [join(toolSources(), "methods")];
  const tool = jarWithAgent({ name: "method-tool", folders, classPath: library });
  const key = [tool, launcher, ...classPath.split(":").map(stampOf)];
  const folder = cached("probed-methods", key, (into) => {
    const commandLine = [...TOOL_OPTIONS, "-cp", `${tool}:${library}`, "MethodProbes"];
    const operands = [classPath, launcher, into];
    runTool(findAgent().java.command, [...commandLine, ...operands], "to add probes", into);
  });
  const methods = readFileSync(join(folder, "methods.txt"), "utf8").split("\n");
  return { jar: join(folder, "classes.jar"), methods };
}

/** The name that `probedMethods` gives a method. */
export function methodName(method: ChangedMethod): string {
  return `${method.class}.${method.name}${method.descriptor}`;
}

function compileLauncher(): string {
  return jarWithAgent({ name: "change-launcher", folders: [join(toolSources(), "node")] });
}

/** Reads the table that java/changes/Instrumenter.java writes. */
function parseMethods(table: string): Omit<ChangedCode, "digest"> {
  const classes = new Set<string>();
  const methods: ChangedMethod[] = [];
  for (const row of table.split("\n").slice(0, -1)) {
    const [owner = "", name, descriptor = "", probe, isInInitializer, lines, branches, file = ""] =
      row.split("\t");
    classes.add(owner);
    if (name === undefined) continue;
    methods.push({
      class: owner,
      name,
      descriptor,
      probe: Number(probe),
      lines: lines ? lines.split(",").map(Number) : [],
      branches: branches ? branches.split(",").map(Number) : [],
      file,
      isInInitializer: isInInitializer === "true",
    });
  }
  return { classes: [...classes], methods };
}

/** Depends on the contents only, so that compiling the same code again needs no new image. */
function digestOf(path: string): string {
  const digest = createHash("sha256");
  if (!statSync(path).isDirectory()) return digest.update(readFileSync(path)).digest("hex");
  for (const name of (readdirSync(path, { recursive: true }) as string[]).sort()) {
    if (name.endsWith(".class")) digest.update(name).update(readFileSync(join(path, name)));
  }
  return digest.digest("hex");
}

function toolSources(): string {
  return join(sourceFolder(), "java", "changes");
}

/** Returns the class path of the tool that compares classes. */
function compileTool(say: (text: string) => void): string {
  const jars = join(cacheFolder(), `asm-${ASM_VERSION}`);
  if (!isCached(jars)) {
    say(`downloading ASM ${ASM_VERSION} with Maven (once) into ${jars}`);
    fetchAsm(jars);
  }
  const names = readdirSync(jars).filter((name) => name.endsWith(".jar"));
  const classPath = names
    .sort()
    .map((name) => join(jars, name))
    .join(":");
  const tool = jarWithAgent({ name: "change-tool", folders: [toolSources()], classPath });
  return `${tool}:${classPath}`;
}

function fetchAsm(folder: string): void {
  const { path, remove } = guardedFolder(`${folder}.partial-`);
  try {
    writeFileSync(join(path, "pom.xml"), pomOf(ASM));
    const copy = ["-q", "-B", "dependency:copy-dependencies", `-DoutputDirectory=${path}`];
    runTool("mvn", copy, "to download ASM", path);
    publish(path, folder);
  } finally {
    remove();
  }
}
