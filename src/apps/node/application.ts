/**
 * One life of an application: its realm, its modules, and what ends it.
 *
 * Everything that it does is a turn of its machine's process, so it is killed, paused, slowed down and
 * skewed as any other node. It ends by itself when nothing is left that could call it, as Node does.
 */
import { existsSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { MILLISECOND, type Process, SECOND } from "../../sim/index.ts";
import type { ApplicationHost } from "../host/application-runtime.ts";
import { load } from "../load.ts";
import { blobsOf } from "./builtins/blobs.ts";
import { builtinOf, type Machine } from "./builtins/builtins.ts";
import { randomBytesOf, webCryptoOf } from "./builtins/chance.ts";
import { consoleOf } from "./builtins/console.ts";
import type { OwnFiles } from "./builtins/files.ts";
import { setGlobals } from "./builtins/globals.ts";
import { HostNames } from "./builtins/names.ts";
import { EXITED, type OwnProcess, processOf } from "./builtins/process.ts";
import { timersOf } from "./builtins/timers.ts";
import { webGlobals } from "./builtins/web.ts";
import { Modules } from "./modules.ts";
import { Realm } from "./realm.ts";

/** From the start of the process to the first line of the application. */
const STARTS_IN = 200 * MILLISECOND;
/** A supervisor waits so long after SIGTERM. */
const GRACE = 10 * SECOND;

const disks = new WeakMap<object, OwnFiles>();

export function launch(host: ApplicationHost): Process {
  const life = new Life(host);
  host.context.after(STARTS_IN, () => life.begin());
  return { shutdown: () => life.terminate() };
}

/** For who looks into its realm. */
export function live(host: ApplicationHost): Process & { readonly global: Realm["global"] } {
  const life = new Life(host);
  host.context.after(0, () => life.begin());
  return { global: life.global };
}

class Life {
  readonly #host: ApplicationHost;
  readonly #realm: Realm;
  readonly #handles = new Set<object>();
  readonly #process: OwnProcess;
  readonly #modules: Modules;
  /** `beforeExit` was emitted, and nothing has begun since. */
  #saidSo = false;
  /** Of failed assertions that the trial has heard of. */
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
    this.#process = processOf(surroundings, projectOf(resolve(host.module)));
    const random = randomBytesOf(context.random);
    const files = disks.get(context.machine) ?? new Map();
    disks.set(context.machine, files);
    const machine: Machine = {
      ...surroundings,
      random,
      files,
      process: this.#process,
      console: consoleOf(this.#process, () => context.now() / 1000, asserted),
      performance: performanceOf(context),
      modules: {
        requireFrom: (path) => this.#modules.requireFrom(path, false),
        resolve: (from, name) => this.#modules.requireFrom(from, false).resolve(name),
      },
    };
    this.#modules = new Modules(realm, (name) => builtinOf(machine, name));
    const { Promise: Inner } = realm.global;
    setGlobals(
      realm,
      {
        now: () => context.wallMillis(),
        random: () => (context.random.bits() >>> 0) / 2 ** 32,
      },
      {
        ...timers,
        process: this.#process,
        console: machine.console,
        performance: machine.performance,
        crypto: webCryptoOf(surroundings, random),
        ...blobsOf(realm),
        queueMicrotask: (callback: () => void) => void Inner.resolve().then(callback),
      },
      webGlobals(surroundings),
    );
  }

  get global(): Realm["global"] {
    return this.#realm.global;
  }

  /** Nothing is left that could call it. True: who hears of that has perhaps begun something. */
  #runsOut(): boolean {
    if (this.#handles.size > 0) {
      this.#saidSo = false;
      return false;
    }
    const code = Number(this.#process.exitCode ?? 0);
    if (!this.#saidSo && this.#process.listenerCount("beforeExit") > 0) {
      this.#saidSo = true;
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

  /** The function that a module exports, with all that it is to look at. */
  #call(exports: unknown, input: string): void {
    const { default: byName } = (exports ?? {}) as { readonly default?: unknown };
    const main = typeof exports === "function" ? exports : byName;
    if (typeof main !== "function") {
      const text = `${this.#host.module}: expected a function as its export`;
      throw this.#realm.error(text, { code: "ERR_NO_FUNCTION" });
    }
    main(...(this.#realm.global["JSON"] as JSON).parse(input));
  }

  /** SIGTERM: it may end in good order, and has some time for it. */
  terminate(): void {
    const { context } = this.#host;
    context.after(0, () => {
      this.#realm.turn(() => {
        if (!this.#process.emit("SIGTERM", "SIGTERM")) this.#host.exit(143, null);
      });
    });
    context.after(GRACE, () => this.#host.exit(137, "still there 10 s after SIGTERM"));
  }

  #failed(event: string, thrown: unknown, promise?: unknown): void {
    if (thrown === EXITED) return;
    // Node's emitters wrap errors of a realm that nobody listens for: they take them for something else.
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
    for (const line of stack.split("\n")) {
      if (!line.includes(OWN_FOLDER)) this.#host.print(shortened(line), "err");
    }
    const [first = ""] = message.split("\n");
    this.#host.exit(1, `${name === "" ? "" : `${name}: `}${first}`);
  }
}

/**
 * Where one starts an application: the folder of its `package.json`, which holds its `.env`, too. A tool among its
 * packages, such as one that makes the tables, is started there as well.
 */
function projectOf(module: string): string {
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
 * Of this tool, whose lines in stack traces help nobody: its folder, or its file where it is bundled into
 * one. As a trace of its own names it, since compiled code keeps the names of the machine that compiled it.
 */
const [, OWN_FILE = "kafka-trial"] =
  /(?:\(|at |file:\/\/)((?:kafka-trial)?\/[^()]*?):\d+:\d+/.exec(new Error().stack ?? "") ?? [];
const OWN_FOLDER = OWN_FILE.replace(/([/\\](?:src|dist)[/\\]).*/, "$1");

/** Paths as one types them. */
function shortened(line: string): string {
  return line.replace(/(\(|at |file:\/\/)(\/[^():]+)/, (_, before: string, path: string) => {
    const short = relative(process.cwd(), path);
    return (before === "file://" ? "" : before) + (short.startsWith("..") ? path : short);
  });
}
