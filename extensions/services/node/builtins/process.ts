/** The `process` object of an application, which describes its simulated machine. */
import { EventEmitter } from "node:events";
import { isBuiltin } from "node:module";
import { parseEnv } from "node:util";
import type { Surroundings } from "./net.ts";

/** Thrown to unwind the caller of `process.exit`, which must not return. */
export const EXITED = Symbol("exited");

type Line = (text: string) => void;

/** A line-buffered output stream. */
class Output extends EventEmitter {
  readonly isTTY = false;
  readonly writable = true;
  readonly fd: number;
  readonly #line: Line;
  readonly #nextTick: (callback: () => void) => void;
  #rest = "";

  constructor(fd: number, line: Line, nextTick: (callback: () => void) => void) {
    super();
    this.fd = fd;
    this.#line = line;
    this.#nextTick = nextTick;
  }

  write(data: string | Uint8Array, ...args: unknown[]): boolean {
    this.#rest += typeof data === "string" ? data : Buffer.from(data).toString();
    const lines = this.#rest.split("\n");
    this.#rest = lines.pop() as string;
    for (const line of lines) this.#line(line);
    const done = args.find((word) => typeof word === "function");
    if (done !== undefined) this.#nextTick(done as () => void);
    return true;
  }

  /** Prints any incomplete last line. */
  flush(): void {
    if (this.#rest !== "") this.#line(this.#rest);
    this.#rest = "";
  }

  end(): this {
    this.flush();
    return this;
  }
}

export interface OwnProcess extends EventEmitter {
  readonly env: { [name: string]: string | undefined };
  readonly stdout: Output;
  readonly stderr: Output;
  readonly argv: string[];
  cwd(): string;
  exitCode: number | string | undefined;
  exit(code?: number | string): never;
}

const MEMORY = { rss: 6e7, heapTotal: 3e7, heapUsed: 2e7, external: 1e6, arrayBuffers: 1e5 };

/** Properties that are the same for every application. */
const FIXED = {
  argv0: "node",
  allowedNodeEnvironmentFlags: new Set(),
  binding: () => ({}),
  chdir: () => {},
  umask: () => 18,
  getuid: () => 1000,
  geteuid: () => 1000,
  getgid: () => 1000,
  getegid: () => 1000,
  getActiveResourcesInfo: () => [],
  _getActiveHandles: () => [],
  _getActiveRequests: () => [],
  constrainedMemory: () => 0,
  setSourceMapsEnabled: () => {},
  hasUncaughtExceptionCaptureCallback: () => false,
};

/** `folder` is the working directory, and `main` is the entry module. */
export function processOf(around: Surroundings, folder: string, main: string): OwnProcess {
  const { realm, host, builtin } = around;
  const { context } = host;
  const started = context.now();
  const nextTick = (callback: () => void) => realm.nextTick(callback, []);
  const own = new EventEmitter();
  const hrtime = (since?: readonly [number, number]): [number, number] => {
    const nanos = context.now() * 1000;
    const [seconds, rest] = [Math.floor(nanos / 1e9), nanos % 1e9];
    if (since === undefined) return [seconds, rest];
    const [before, more] = since;
    return rest < more
      ? [seconds - before - 1, rest - more + 1e9]
      : [seconds - before, rest - more];
  };
  hrtime.bigint = () => BigInt(context.now()) * 1000n;
  const { version, versions, release, config, features } = process;
  const env: OwnProcess["env"] = { ...host.env };
  const stdout = new Output(1, (line) => host.print(line, "out"), nextTick);
  const stderr = new Output(2, (line) => host.print(line, "err"), nextTick);
  return Object.assign(own, {
    // axios checks this tag before it uses node:http.
    [Symbol.toStringTag]: "process",
    title: "node",
    pid: context.incarnation,
    ppid: 1,
    arch: "x64",
    platform: "linux",
    version,
    versions,
    release,
    config,
    features,
    execPath: "/usr/bin/node",
    execArgv: [],
    argv: ["/usr/bin/node", main, ...host.args],
    env,
    exitCode: undefined,
    stdout,
    stderr,
    stdin: Object.assign(new EventEmitter(), { isTTY: false, fd: 0 }),
    cwd: () => folder,
    getBuiltinModule: (name: string) =>
      isBuiltin(name) ? builtin(name.replace(/^node:/, "")) : undefined,
    loadEnvFile(path = ".env") {
      const text = (builtin("fs") as typeof import("node:fs")).readFileSync(path, "utf8");
      for (const [name, value] of Object.entries(parseEnv(text))) env[name] ??= value;
    },
    ...FIXED,
    uptime: () => (context.now() - started) / 1e6,
    hrtime,
    nextTick: (callback: (...args: unknown[]) => void, ...args: unknown[]) =>
      realm.nextTick(callback, args),
    memoryUsage: Object.assign(() => ({ ...MEMORY }), { rss: () => MEMORY.rss }),
    cpuUsage: () => ({ user: 0, system: 0 }),
    resourceUsage: () => ({ userCPUTime: 0, systemCPUTime: 0 }),
    emitWarning: (warning: unknown) => stderr.write(`(node) Warning: ${String(warning)}\n`),
    kill: (_pid: number, signal = "SIGTERM") => nextTick(() => own.emit(signal, signal)),
    abort: () => host.exit(134, "aborted"),
    exit(this: OwnProcess, code: number | string | undefined = this.exitCode): never {
      const number = Number(code ?? 0);
      this.emit("exit", number);
      stdout.flush();
      stderr.flush();
      host.exit(number, null);
      throw EXITED;
    },
  }) as unknown as OwnProcess;
}
