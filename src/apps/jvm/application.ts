/** A Java application in a trial: a jar, a file of arguments for `java`, or the folder of a project. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { type Disk, MILLISECOND, type Process, SECOND, type World } from "../../sim/index.ts";
import type { ApplicationHost } from "../host/application-runtime.ts";
import { archiveOptions, HEAP, makeArchive } from "./archive.ts";
import { programOfArguments } from "./argument-file.ts";
import { buildToolOf } from "./build-tools.ts";
import { markUsed } from "./cache.ts";
import { JvmDisk } from "./disk.ts";
import { NoJava } from "./installation.ts";
import { programOfJar } from "./jar.ts";
import { Jvm } from "./jvm.ts";
import type { Program } from "./program.ts";
import { programOfProject } from "./project.ts";
import { FIRST_PORT, hostsOf } from "./tcp.ts";

/** From the start of the process to the first line of the application. */
const STARTS_IN = 500 * MILLISECOND;
/** A supervisor waits so long after SIGTERM. */
const GRACE = 10 * SECOND;
/** Otherwise loading classes starts full collections, and real time decides on soft references. */
const COLLECTOR = ["-XX:MetaspaceSize=256m", "-XX:SoftRefLRUPolicyMSPerMB=1000000"];
/** Tells that the disk is still the one with these files. */
const MARK = "java";
const PREFIX = "trial-java-";

export function isJava(module: string): boolean {
  return /\.(jar|args)$/.test(module) || buildToolOf(module) !== undefined;
}

/** The folders of the machines of one world. */
class Machines {
  readonly #folder = makeFolder();
  readonly #disks = new Map<Disk, { readonly folder: string; readonly files: JvmDisk }>();

  constructor(world: World) {
    world.observers.on("NodePoweredOff", (_, id) => {
      const node = world.nodes[id];
      const disk = node && this.#disks.get(node.disk);
      if (disk !== undefined && node?.disk.unsynced !== "kept") disk.files.losePower();
    });
    world.whenClosed(() => rmSync(this.#folder, { recursive: true, force: true }));
  }

  /** The same over all lives of a machine, until its disk is lost. */
  of(name: string, disk: Disk): { readonly folder: string; readonly files: JvmDisk } {
    const known = disk.exists(MARK) ? this.#disks.get(disk) : undefined;
    if (known !== undefined) return known;
    const folder = join(this.#folder, name);
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(join(folder, "disk"), { recursive: true });
    const made = { folder, files: new JvmDisk(join(folder, "disk")) };
    disk.cell(MARK);
    this.#disks.set(disk, made);
    return made;
  }
}

const machines = new WeakMap<object, Machines>();

/** Each folder names its process, so that those of killed ones can be removed. */
function makeFolder(): string {
  for (const name of readdirSync(tmpdir())) {
    const owner = name.startsWith(PREFIX) ? name.slice(PREFIX.length).split("-")[0] : undefined;
    if (owner === undefined || existsSync(`/proc/${owner}`)) continue;
    rmSync(join(tmpdir(), name), { recursive: true, force: true });
  }
  return mkdtempSync(join(tmpdir(), `${PREFIX}${process.pid}-`));
}

interface Prepared {
  readonly program: Program;
  readonly archive: string;
}

const prepared = new Map<string, Prepared>();

/** Looks for Java, builds what has changed, and makes what speeds up a start. Throws NoJava. */
export function prepareJava(module: string): Prepared {
  const path = resolve(module);
  const program = programOf(path);
  const made = { program, archive: makeArchive(program) };
  prepared.set(path, made);
  return made;
}

/** As it was prepared last, so that all trials of a command run the same code. Throws NoJava. */
function preparedJava(module: string): Prepared {
  const known = prepared.get(resolve(module));
  const folders = [known?.archive, known?.program.folder].filter((one) => one !== undefined);
  return known !== undefined && folders.every(markUsed) ? known : prepareJava(module);
}

/** Prepares it, unless that has been done. Returns why it cannot run, or null. */
export function obstacleOfJava(module: string): string | null {
  try {
    preparedJava(module);
    return null;
  } catch (error) {
    if (error instanceof NoJava) return error.message;
    throw error;
  }
}

function programOf(path: string): Program {
  if (!existsSync(path)) throw new NoJava(`${path}: no such file`);
  const tool = buildToolOf(path);
  if (tool !== undefined) return programOfProject(path, tool);
  return path.endsWith(".jar") ? programOfJar(path) : programOfArguments(path);
}

function heapOf(env: ApplicationHost["env"]): string[] {
  const own = `${env["JAVA_TOOL_OPTIONS"]} ${env["JDK_JAVA_OPTIONS"]}`;
  return own.includes("-Xmx") ? [] : [HEAP];
}

export function launchJar(host: ApplicationHost): Process {
  const { context, name, env, args } = host;
  const world = context.kernel as World;
  const own = machines.get(world) ?? new Machines(world);
  machines.set(world, own);
  const { folder, files } = own.of(name, context.disk);
  const hosts = hostsOf(world);
  let nextPort = FIRST_PORT;
  const { program, archive } = preparedJava(host.module);
  const jvm = new Jvm({
    context,
    folder,
    words: [...archiveOptions(archive), ...COLLECTOR, ...heapOf(env), ...program.words, ...args],
    env,
    hosts,
    network: {
      connect: host.connect,
      // A program listens once at a port; the JVM sees to that.
      listen: (port, accept) =>
        host.listen(port, (socket, from) => accept(socket, `${hosts.get(from)} ${nextPort++}`)) ??
        (() => {}),
    },
    startsIn: STARTS_IN,
    shuffles: true,
    // Spring prints where its jar is, which differs from build to build.
    printed: (text, stream) =>
      host.print(
        program.folder === undefined ? text : text.replaceAll(program.folder, "/app"),
        stream,
      ),
    exited: host.exit,
    synced: (inode, length) => files.synced(inode, length),
  });
  return {
    shutdown() {
      jvm.shutdown();
      context.after(GRACE, () => host.exit(137, "still there 10 s after SIGTERM"));
    },
    ended: () => jvm.ended(),
  };
}
