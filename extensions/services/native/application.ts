/** Runs any Linux program as an application, on the kernel of `extensions/runtime/native`. */

import { join, relative } from "node:path";
import { type Process, SECOND, type World } from "../../../src/sim/index.ts";
import type { Dependencies } from "../../../src/trial/applications/records.ts";
import { addressOfNode } from "../../runtime/jvm/tcp.ts";
import { isAtOrBelow, realPathOf } from "../../runtime/mounts.ts";
import { CannotRun, kernelPath } from "../../runtime/native/kernel-installation.ts";
import type { Program } from "../../runtime/native/kernel-process.ts";
import { type FileUse, Machine } from "../../runtime/native/machine.ts";
import type { Network } from "../../runtime/native/machine-network.ts";
import { NativeDisk } from "../../runtime/native/native-disk.ts";
import { temporaryFolder } from "../../runtime/temporary-folder.ts";
import { TOP_FOLDER } from "../../runtime/working-folder.ts";
import type { ApplicationHost } from "../host/application-runtime.ts";
import { type Command, programOf } from "./command.ts";
import { dependenciesOf, type UsedFiles } from "./dependencies.ts";
import { inFixedView, LAUNCHERS } from "./fixed-view.ts";
import { isKnownToRepeat, rememberRepeating, type Start } from "./known-to-repeat.ts";

/** How long the supervisor waits after SIGTERM. */
const GRACE = 10 * SECOND;
/** A twin that was killed sooner than this has not shown that the program repeats. */
const CONVINCING_RUN = 5 * SECOND;

/** The programs of one world. */
class Programs {
  /** The real paths of all the files that were opened. */
  readonly #opened = new Set<string>();
  /** The paths that move with the project are relative. */
  readonly used: UsedFiles = {
    opened: new Set(),
    examined: new Set(),
    dated: new Set(),
    listed: new Set(),
  };
  /** True if a program saw the user's PATH, or ran a tool that only that PATH finds. */
  usedPath = false;
  readonly #folder = temporaryFolder("programs");
  readonly #started = new Set<string>();
  /** The programs whose twins have done the same as they did. */
  readonly #repeated: Start[] = [];
  #hasFailed = false;

  constructor(world: World) {
    world.whenClosed(() => {
      this.#folder.remove();
      if (this.#hasFailed) return;
      for (const start of this.#repeated) rememberRepeating(start, this.#opened);
    });
  }

  newDisk(name: string): NativeDisk {
    return new NativeDisk(join(this.#folder.path, name));
  }

  #noteUse(
    { isShipped }: ApplicationHost,
    { mounts = [], folder }: Program,
    path: string,
    use: FileUse,
  ): void {
    if (isAtOrBelow(path, LAUNCHERS)) {
      this.usedPath ||= use === "opened";
      return;
    }
    const real = realPathOf(mounts, path);
    if (use === "opened") this.#opened.add(real);
    const movesWithProject = isAtOrBelow(path, mounts.length === 0 ? folder : TOP_FOLDER);
    if (!movesWithProject) this.used[use].add(real);
    else if (!isShipped) this.used[use].add(relative(".", real));
  }

  launch(host: ApplicationHost, program: Program): Process {
    const { context, name } = host;
    const world = context.kernel as World;
    const start = { program, isRestart: this.#started.has(name), faults: host.faults };
    const disk = context.disk as NativeDisk;
    const twinDisk = isKnownToRepeat(start) ? undefined : this.newDisk(`${name}.twin`);
    if (start.isRestart) twinDisk?.copyFrom(disk);
    this.#started.add(name);
    this.usedPath ||= host.seesRealHost === true;
    const noteRepeated = (): void => {
      if (twinDisk !== undefined) this.#repeated.push(start);
    };
    const machine = new Machine({
      context,
      program,
      address: addressOfNode(context.node),
      hosts: new Map(host.peers?.().map(([peer, node]) => [peer, addressOfNode(node)])),
      network: networkOf(host, world),
      disk,
      twinDisk,
      printed: host.print,
      used: (path, use) => this.#noteUse(host, program, path, use),
      lacked: (feature) => host.lacked?.(feature),
      exited: (code) => {
        if (code === 0) noteRepeated();
        host.exit(code, null);
      },
      failed: (why) => {
        this.#hasFailed = true;
        host.inconclusive(`${name} cannot be simulated: ${why}`);
      },
    });
    const startedAt = world.now;
    return {
      shutdown: () => {
        machine.shutdown();
        context.after(GRACE, () => host.exit(137, "still running 10 s after SIGTERM"));
      },
      ended: () => {
        machine.ended();
        if (world.now - startedAt >= CONVINCING_RUN) noteRepeated();
      },
    };
  }
}

const worlds = new WeakMap<object, Programs>();

function programsOf(world: World): Programs {
  const programs = worlds.get(world) ?? new Programs(world);
  worlds.set(world, programs);
  return programs;
}

function networkOf(host: ApplicationHost, { nodes }: World): Network {
  const nameAt = (address: string): string =>
    nodes.find(({ id }) => addressOfNode(id) === address)?.name ?? address;
  const addressOf = (name: string): string =>
    addressOfNode(nodes.findIndex((node) => node.name === name));
  return {
    connect: (address, port, handler) => host.connect(nameAt(address), port, handler),
    // The port cannot be taken, because the kernel's listeners on one port share an ID.
    listen: (port, accept, address) =>
      host.listen(port, (socket, from) => accept(socket, addressOf(from)), address) as () => void,
  };
}

/** Compiles the kernel if necessary. Returns why the command cannot run, or null. */
export function obstacleOfCommand(command: Command): string | null {
  try {
    kernelPath();
    programOf(command);
    return null;
  } catch (error) {
    if (error instanceof CannotRun) return error.message;
    throw error;
  }
}

export function diskOfCommand(world: World, machine: string): NativeDisk {
  return programsOf(world).newDisk(machine);
}

export function launchCommand(host: ApplicationHost, command: readonly string[]): Process {
  try {
    const found = programOf({ ...host, command });
    const program = host.seesRealHost ? found : inFixedView(found, "PATH" in host.env);
    return programsOf(host.context.kernel as World).launch(host, program);
  } catch (error) {
    if (!(error instanceof CannotRun)) throw error;
    host.inconclusive(`${host.name} cannot start: ${error.message}`);
    return {};
  }
}

/** `folder` is the working directory of the scenario's first command, if it has one. */
export function dependenciesOfCommands(world: World, folder: string | null): Dependencies {
  const programs = worlds.get(world);
  return programs === undefined ? {} : dependenciesOf(programs, folder);
}
