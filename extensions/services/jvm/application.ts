/** Runs a Java application in a trial, from a jar, a `java` argument file, or a project folder. */

import { existsSync, mkdirSync, readdirSync, rmSync, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { isFolder } from "../../../src/campaign/files/paths.ts";
import {
  type Disk,
  MILLISECOND,
  type Process,
  SECOND,
  type World,
} from "../../../src/sim/index.ts";
import { JVM_SOURCES } from "../../../src/trial/applications/records.ts";
import { noteHostPart } from "../../runtime/host-parts.ts";
import { markUsed, stampOf } from "../../runtime/jvm/cache.ts";
import { JvmDisk, type PowerLossSettings } from "../../runtime/jvm/disk.ts";
import { checkJavaPlatform } from "../../runtime/jvm/installation.ts";
import { programOfJar } from "../../runtime/jvm/jar.ts";
import { Jvm, type JvmOptions } from "../../runtime/jvm/jvm.ts";
import type { Program } from "../../runtime/jvm/program.ts";
import { NoJava } from "../../runtime/jvm/run-tool.ts";
import { FIRST_PORT, hostsOf } from "../../runtime/jvm/tcp.ts";
import { temporaryFolder } from "../../runtime/temporary-folder.ts";
import type { ApplicationHost } from "../host/application-runtime.ts";
import { digestOfFile } from "../native/dependencies.ts";
import { archiveOptions, HEAP, makeArchive } from "./archive.ts";
import { programOfArguments } from "./argument-file.ts";
import { buildToolOf } from "./build-tools.ts";
import { inFixedView, type ShownProgram } from "./fixed-view.ts";
import { digestOfSources, programOfProject, stampsOfProject } from "./project.ts";
import { warmStartOf } from "./warm-start.ts";
import { copyWorkingFiles } from "./working-files.ts";

/** The virtual time from process start until the application runs. */
const STARTS_IN = 500 * MILLISECOND;
/** How long the supervisor waits after SIGTERM. */
const GRACE = 10 * SECOND;
/** Without these, class loading triggers full collections, and soft references expire by real time. */
const COLLECTOR = ["-XX:MetaspaceSize=256m", "-XX:SoftRefLRUPolicyMSPerMB=1000000"];
/**
 * A marker on the simulated disk. If it is missing, the disk was wiped and the real files are
 * stale.
 */
const MARK = "java";

export function isJava(module: string): boolean {
  return /\.(jar|args)$/.test(module) || buildToolOf(module) !== undefined;
}

/** The real folders of one world's machines. */
class Machines {
  readonly #folder = temporaryFolder("java");
  readonly #disks = new Map<Disk, { readonly folder: string; readonly files: JvmDisk }>();

  constructor(world: World) {
    world.observers.on("NodePoweredOff", (_, id) => {
      const node = world.nodes[id];
      const disk = node && this.#disks.get(node.disk);
      if (node === undefined || disk === undefined) return;
      disk.files.losePower(world.random.stream(`java/disk/${node.name}`), powerLossOf(node.disk));
    });
    world.whenClosed(this.#folder.remove);
  }

  /** Returns a machine's folder, which persists across restarts until its disk is wiped. */
  of(
    name: string,
    disk: Disk,
    fill: (folder: string) => void,
  ): { readonly folder: string; readonly files: JvmDisk } {
    const known = disk.exists(MARK) ? this.#disks.get(disk) : undefined;
    if (known !== undefined) return known;
    const folder = join(this.#folder.path, name);
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(join(folder, "disk"), { recursive: true });
    fill(join(folder, "disk"));
    const made = { folder, files: new JvmDisk(join(folder, "disk"), { overwrites: true }) };
    disk.cell(MARK);
    this.#disks.set(disk, made);
    return made;
  }
}

/**
 * Where a fault leaves the outcome open, an application loses all unsynced data and no write is torn.
 * Stored failures depend on this.
 */
function powerLossOf({ unsynced, tearing, tearPerMille }: Disk): PowerLossSettings {
  if (tearing && tearPerMille === 1000) return { unsynced, tearing, tearPerMille };
  return { unsynced: unsynced === "kept" ? "kept" : "lost", tearing: false, tearPerMille };
}

const machines = new WeakMap<object, Machines>();

interface Prepared {
  readonly program: Program;
  /** Absent as long as only brief trials have run it. */
  readonly archive?: string;
}

const prepared = new Map<string, Prepared>();

function remember(path: string, program: Program, isBrief: boolean): Prepared {
  // An archive takes as long to make as ten starts, so a brief trial is faster without one.
  const made = isBrief
    ? { program }
    : { program, archive: makeArchive(program, inFixedView(program, path)) };
  prepared.set(path, made);
  return made;
}

/** Finds Java, rebuilds the application if needed, and creates its class archive. Throws NoJava. */
export function prepareJava(
  module: string,
  isBrief: boolean,
  together: readonly string[] = [],
): Prepared {
  checkJavaPlatform();
  const path = resolve(module);
  const others = together.map((one) => resolve(one));
  return remember(path, programOf(path, others), isBrief);
}

/** Reuses the last preparation, so that all trials of a command run the same code. Throws NoJava. */
function preparedJava(module: string, isBrief: boolean): Prepared {
  const path = resolve(module);
  const known = prepared.get(path);
  const folders = [known?.archive, known?.program.folder].filter((one) => one !== undefined);
  if (known === undefined || !folders.every(markUsed)) return prepareJava(module, isBrief);
  // An archive shifts identity hashes, so a brief trial does not use one that happens to exist.
  if (isBrief) return { program: known.program };
  return known.archive === undefined ? remember(path, known.program, false) : known;
}

/** Prepares the application if necessary. Returns why it cannot run, or null. */
export function obstacleOfJava(module: string, isBrief: boolean): string | null {
  try {
    preparedJava(module, isBrief);
    return null;
  } catch (error) {
    if (error instanceof NoJava) return error.message;
    throw error;
  }
}

/** Returns strings that change whenever the code or resources of the application do. It builds nothing. */
export function stampsOfJava(path: string): string[] {
  const filesOf = (entry: string): string[] =>
    statSync(entry, { throwIfNoEntry: false })?.isDirectory()
      ? (readdirSync(entry, { recursive: true }) as string[]).sort().map((one) => join(entry, one))
      : [entry];
  try {
    const tool = buildToolOf(path);
    if (tool !== undefined) return stampsOfProject(path, tool);
    return [path, ...programOf(path, []).classPath.flatMap(filesOf)].map(stampOf);
  } catch (error) {
    // Preparing the application reports the problem.
    if (error instanceof NoJava) return [];
    throw error;
  }
}

/** Modules in `together` that belong to the same build are compiled with it. */
function programOf(path: string, together: readonly string[]): Program {
  if (!existsSync(path)) throw new NoJava(`${path}: no such file`);
  const tool = buildToolOf(path);
  if (tool !== undefined) return programOfProject(path, tool, together);
  return path.endsWith(".jar") ? programOfJar(path) : programOfArguments(path);
}

function heapOf(env: ApplicationHost["env"]): string[] {
  const own = `${env["JAVA_TOOL_OPTIONS"]} ${env["JDK_JAVA_OPTIONS"]}`;
  return own.includes("-Xmx") ? [] : [HEAP];
}

/** `folder` is the cache folder that holds the program's jars, if the program sees its real name. */
type Start = Pick<JvmOptions, "commandLine" | "image" | "mounts"> & {
  readonly folder?: string | undefined;
};

function coldStartOf(host: ApplicationHost): Start {
  const { module, isBrief, env, args, seesRealHost } = host;
  const { program, archive } = preparedJava(module, isBrief === true);
  if (host.isShipped !== true) {
    noteLibraries(host.context.kernel, program);
    noteSources(host.context.kernel, resolve(module), program);
  }
  const shown: ShownProgram = seesRealHost ? program : inFixedView(program, resolve(module));
  const sharing =
    archive === undefined
      ? []
      : archiveOptions(seesRealHost ? makeArchive(program, shown) : archive);
  const commandLine = [...sharing, ...COLLECTOR, ...heapOf(env), ...shown.commandLine, ...args];
  return seesRealHost
    ? { commandLine, folder: program.folder }
    : { commandLine, mounts: shown.mounts };
}

/** The jars that were packed into the cache are the application itself, and differ from build to build. */
function noteLibraries(world: object, { classPath, folder }: Program): void {
  for (const jar of classPath) {
    if (dirname(jar) === folder || !existsSync(jar) || isFolder(jar)) continue;
    noteHostPart(world, `the library ${basename(jar)}`, digestOfFile(jar));
  }
}

const sourceDigests = new WeakMap<Program, string>();

function noteSources(world: object, module: string, program: Program): void {
  const tool = buildToolOf(module);
  if (!tool) return;
  if (!sourceDigests.has(program)) sourceDigests.set(program, digestOfSources(module, tool));
  noteHostPart(world, JVM_SOURCES, sourceDigests.get(program) as string);
}

/** The failure files of earlier releases see the real host, and were recorded with an empty folder. */
function fillDisk(host: ApplicationHost, disk: string): void {
  if (host.isShipped || host.isWarm || host.seesRealHost) return;
  const { classPath } = preparedJava(host.module, host.isBrief === true).program;
  const omitted = copyWorkingFiles(host.module, classPath, disk);
  if (omitted !== null)
    host.noted?.(
      `the folder of ${basename(host.module)} is too large to copy, so its working directory lacks files such as ${omitted}`,
    );
}

export function launchJar(host: ApplicationHost): Process {
  const { context, name, env } = host;
  const world = context.kernel as World;
  const own = machines.get(world) ?? new Machines(world);
  machines.set(world, own);
  const { folder, files } = own.of(name, context.disk, (disk) => fillDisk(host, disk));
  const hosts = hostsOf(world);
  let nextPort = FIRST_PORT;
  const { folder: built, ...start }: Start =
    host.isWarm === true ? warmStartOf(host) : coldStartOf(host);
  const jvm = new Jvm({
    context,
    folder,
    ...start,
    env,
    hosts,
    network: {
      connect: host.connect,
      // The port cannot be taken, because the Java side already rejects a second bind.
      listen: (port, accept) =>
        host.listen(port, (socket, from) => accept(socket, `${hosts.get(from)} ${nextPort++}`)) ??
        (() => {}),
    },
    startsIn: STARTS_IN,
    shuffles: true,
    redirectsWrites: true,
    // Spring prints the jar's path, which varies between builds.
    printed: (text, stream) =>
      host.print(built === undefined ? text : text.replaceAll(built, "/app"), stream),
    probed: host.probed,
    exited: host.exit,
    synced: (inode, length) => files.synced(inode, length),
  });
  return {
    shutdown() {
      jvm.shutdown();
      context.after(GRACE, () => host.exit(137, "still running 10 s after SIGTERM"));
    },
    ended: () => jvm.ended(),
  };
}
