/**
 * One incarnation of a Node application, with its realm and modules.
 *
 * All of its code runs in turns of its machine's process, so faults affect it like any other node.
 * As in Node, it exits when its event loop is empty.
 */

import { existsSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { MILLISECOND, type Process, SECOND } from "../../../src/sim/index.ts";
import { RETURNED_FALSE } from "../../../src/trial/own-parts.ts";
import { noteHostPart } from "../../runtime/host-parts.ts";
import { load } from "../../runtime/load.ts";
import { WORKING_FOLDER } from "../../runtime/working-folder.ts";
import type { ApplicationHost } from "../host/application-runtime.ts";
import { blobsOf } from "./builtins/blobs.ts";
import { builtinOf, type Machine } from "./builtins/builtins.ts";
import { randomBytesOf, webCryptoOf } from "./builtins/chance.ts";
import { consoleOf } from "./builtins/console.ts";
import type { OwnFiles } from "./builtins/files.ts";
import { setGlobals } from "./builtins/globals.ts";
import { fixLocale, withOwnDates } from "./builtins/locale.ts";
import { HostNames } from "./builtins/names.ts";
import { EXITED, type OwnProcess, processOf } from "./builtins/process.ts";
import { timersOf } from "./builtins/timers.ts";
import { webGlobals } from "./builtins/web.ts";
import { Modules } from "./modules.ts";
import { noteModule } from "./packages.ts";
import { FixedPaths, type Paths, REAL_PATHS } from "./paths.ts";
import { Realm } from "./realm.ts";

/** The virtual time from process start until the application runs. */
export const STARTS_IN = 200 * MILLISECOND;
/** How long the supervisor waits after SIGTERM. */
const GRACE = 10 * SECOND;

const disks = new WeakMap<object, OwnFiles>();

export function launch(host: ApplicationHost): Process {
  const incarnation = new Incarnation(host);
  host.context.after(STARTS_IN, () => incarnation.begin());
  return { shutdown: () => incarnation.terminate() };
}

/** Launches the application and exposes its realm's global object. */
export function live(host: ApplicationHost): Process & { readonly global: Realm["global"] } {
  const incarnation = new Incarnation(host);
  host.context.after(0, () => incarnation.begin());
  return { global: incarnation.global };
}

class Incarnation {
  readonly #host: ApplicationHost;
  readonly #realm: Realm;
  readonly #handles = new Set<object>();
  readonly #process: OwnProcess;
  readonly #modules: Modules;
  readonly #paths: Paths;
  /** True if `beforeExit` was emitted and no new work has started since. */
  #emittedBeforeExit = false;
  /** The last failed assertion that was reported to the trial. */
  #asserted = "";

  constructor(host: ApplicationHost) {
    const exit = (code: number, reason: string | null) => {
      this.#realm.end();
      host.exit(code, reason);
    };
    const asserted = (observed: string) => {
      this.#asserted = observed;
      host.asserted(observed);
    };
    this.#host = { ...host, exit, asserted };
    this.#realm = new Realm({
      name: host.name,
      uncaught: (error) => this.#failed("uncaughtException", error),
      rejected: (reason, promise) => this.#failed("unhandledRejection", reason, promise),
      idle: () => this.#runsOut(),
    });
    const realm = this.#realm;
    const { context } = host;
    const timers = timersOf(realm, context, this.#handles);
    const surroundings = {
      realm,
      host: this.#host,
      timers,
      handles: this.#handles,
      names: new HostNames(),
      own: (name: string) => this.#modules.load(load.resolve(name)),
      builtin: (name: string) => this.#modules.builtinOf(name),
    };
    const project = projectOf(resolve(host.module));
    // Windows would add a drive to the fixed paths.
    const paths = host.seesRealHost || sep !== "/" ? REAL_PATHS : new FixedPaths(project);
    this.#paths = paths;
    const main = host.seesRealHost ? host.module : paths.shown(resolve(host.module));
    noteHostPart(context.kernel, "the Node.js version", process.versions.node);
    this.#process = processOf(surroundings, paths.shown(project), main);
    const random = randomBytesOf(context.random);
    const files = disks.get(context.machine) ?? new Map();
    disks.set(context.machine, files);
    const machine: Machine = {
      ...surroundings,
      random,
      files,
      paths,
      process: this.#process,
      console: consoleOf(this.#process, () => context.now() / 1000, asserted),
      performance: performanceOf(context),
      modules: {
        requireFrom: (path) => this.#modules.requireFrom(paths.real(path), false),
        resolve: (from, name) => this.#modules.requireFrom(paths.real(from), false).resolve(name),
      },
    };
    this.#modules = new Modules(
      realm,
      paths,
      (name) => builtinOf(machine, name),
      (path) => noteModule(context.kernel, path, project),
    );
    this.#setGlobals(machine);
  }

  #setGlobals(machine: Machine): void {
    const { realm, host, paths, timers, random } = machine;
    const { context } = host;
    const { Promise: Inner } = realm.global;
    if (!host.seesRealHost) fixLocale(realm);
    setGlobals(
      realm,
      paths,
      {
        now: () => context.wallMillis(),
        random: () => (context.random.bits() >>> 0) / 2 ** 32,
      },
      {
        ...timers,
        process: this.#process,
        console: machine.console,
        performance: machine.performance,
        crypto: webCryptoOf(machine, random),
        ...blobsOf(realm),
        queueMicrotask: (callback: () => void) => void Inner.resolve().then(callback),
      },
      webGlobals(machine),
    );
    if (host.seesRealHost) return;
    realm.global["structuredClone"] = (...args: Parameters<typeof structuredClone>): unknown =>
      withOwnDates(realm, structuredClone(...args));
  }

  get global(): Realm["global"] {
    return this.#realm.global;
  }

  /**
   * Handles an empty event loop. Returns true if `beforeExit` listeners ran and may have started
   * new work.
   */
  #runsOut(): boolean {
    if (this.#handles.size > 0) {
      this.#emittedBeforeExit = false;
      return false;
    }
    const code = Number(this.#process.exitCode ?? 0);
    if (!this.#emittedBeforeExit && this.#process.listenerCount("beforeExit") > 0) {
      this.#emittedBeforeExit = true;
      this.#process.emit("beforeExit", code);
      return true;
    }
    this.#process.emit("exit", code);
    this.#host.exit(Number(this.#process.exitCode ?? 0), null);
    return false;
  }

  begin(): void {
    const path = resolve(this.#host.module);
    const { input } = this.#host;
    this.#realm.turn(() => {
      if (input === undefined) this.#modules.run(path);
      else this.#call(this.#modules.load(path), input);
    });
  }

  /** Calls the module's exported function with the JSON input. It fails by returning false, or a promise of that. */
  #call(exports: unknown, input: string): void {
    const { default: byName } = (exports ?? {}) as { readonly default?: unknown };
    const main = typeof exports === "function" ? exports : byName;
    if (typeof main !== "function") {
      const text = `${this.#host.module}: expected the module to export a function`;
      throw this.#realm.error(text, { code: "ERR_NO_FUNCTION" });
    }
    const returned: unknown = main(...(this.#realm.global["JSON"] as JSON).parse(input));
    this.#realm.global.Promise.resolve(returned).then((result: unknown) => {
      if (result === false) this.#host.asserted(RETURNED_FALSE);
    });
  }

  /** Sends SIGTERM, and kills the process if it is still running after the grace period. */
  terminate(): void {
    const { context } = this.#host;
    context.after(0, () => {
      this.#realm.turn(() => {
        if (!this.#process.emit("SIGTERM", "SIGTERM")) this.#host.exit(143, null);
      });
    });
    context.after(GRACE, () => this.#host.exit(137, "still running 10 s after SIGTERM"));
  }

  /** An error that Node itself has thrown has the real paths. */
  #shortened(line: string): string {
    if (this.#host.seesRealHost) return shortened(line);
    const shown = line.replace(/\/[^():]+(?=:\d)/, (path) =>
      existsSync(path) ? this.#paths.inStack(path) : path,
    );
    return shown.replace(`${WORKING_FOLDER}/`, "");
  }

  #failed(event: string, thrown: unknown, promise?: unknown): void {
    if (thrown === EXITED) return;
    // Node's emitters wrap an unhandled error from another realm, because they do not recognize it
    // as an Error.
    const { code, context } = (thrown ?? {}) as {
      readonly code?: string;
      readonly context?: unknown;
    };
    const error = code === "ERR_UNHANDLED_ERROR" ? (context ?? thrown) : thrown;
    const { name = "", message = String(error), stack = message } = (error ?? {}) as Partial<Error>;
    if (name.startsWith("AssertionError") && message !== this.#asserted) {
      this.#host.asserted(message);
    }
    if (this.#process.emit(event, error, promise ?? event)) return;
    const own = ownFolders();
    for (const line of stack.split("\n")) {
      if (!own.some((folder) => line.includes(folder)))
        this.#host.print(this.#shortened(line), "err");
    }
    const [first = ""] = message.split("\n");
    this.#host.exit(1, `${name === "" ? "" : `${name}: `}${first}`);
  }
}

/**
 * Returns the working directory: the folder with the application's `package.json` and `.env`. A
 * tool in its node_modules, such as a migration runner, starts there too.
 */
export function projectOf(module: string): string {
  const [project = "", ...packages] = module.split(`${sep}node_modules${sep}`);
  let folder = packages.length === 0 ? dirname(module) : project;
  while (!existsSync(join(folder, "package.json"))) {
    const above = dirname(folder);
    if (above === folder) return dirname(module);
    folder = above;
  }
  return folder;
}

function performanceOf(context: ApplicationHost["context"]): object {
  const now = () => context.now() / MILLISECOND;
  const timeOrigin = context.wallMillis() - Math.floor(now());
  const nothing = () => undefined;
  const marks = { mark: nothing, measure: nothing, clearMarks: nothing, clearMeasures: nothing };
  const resources = { markResourceTiming: nothing, clearResourceTimings: nothing };
  const entries = { getEntries: () => [], getEntriesByName: () => [], getEntriesByType: () => [] };
  const loop = { idle: 0, active: 0, utilization: 0 };
  const eventLoopUtilization = () => loop;
  const timerify = (work: unknown) => work;
  return { now, timeOrigin, ...marks, ...resources, ...entries, eventLoopUtilization, timerify };
}

/**
 * Our own file or folders, whose frames are removed from stack traces. They are read from a real stack
 * trace, because cached compiled code keeps the paths of the machine that compiled it.
 */
function ownFolders(): string[] {
  const [, file = "kafka-trial"] =
    /(?:\(|at |file:\/\/)((?:kafka-trial)?\/[^()]*?):\d+:\d+/.exec(new Error().stack ?? "") ?? [];
  // Without a bundle, the frames come from the core's folder and from that of the extensions.
  const [, root] = /^(.*\/)extensions\/services\/node\/[^/]+\.ts$/.exec(file) ?? [];
  if (root !== undefined) return [`${root}src/`, `${root}extensions/`];
  return [file.replace(/([/\\](?:src|dist)[/\\]).*/, "$1")];
}

/** Shortens the absolute path in a stack trace line. */
function shortened(line: string): string {
  return line.replace(/(\(|at |file:\/\/)(\/[^():]+)/, (_, before: string, path: string) => {
    const short = relative(process.cwd(), path);
    return (before === "file://" ? "" : before) + (short.startsWith("..") ? path : short);
  });
}
