/**
 * Gives a large trial a larger young generation. V8 fixes its size when a thread starts, so the command
 * starts over in a worker thread, and the main thread serves as its terminal.
 */
import { once } from "node:events";
import { statSync } from "node:fs";
import { getHeapStatistics } from "node:v8";
import { type MessagePort, Worker } from "node:worker_threads";
import { YOUNG_GENERATION_MB } from "../campaign/workers/young-generation.ts";
import type { ExitCode } from "./exit-code.ts";
import { reportError } from "./report-error.ts";
import { StartOver, type Terminal } from "./terminal.ts";

/** With less memory than this, the old generation needs all of it. */
const LEAST_HEAP = 1e9;

/** What a thread cannot find out about the terminal by itself. */
export interface Screen extends Pick<Terminal, "terminal" | "color"> {
  readonly columns: number | undefined;
}

type Request = readonly ["out" | "err" | "data", string] | readonly ["listen" | "release"];

export interface Command {
  readonly args: readonly string[];
  readonly columns: number | undefined;
  /** Called if the command starts over. Returns the script that runs it. */
  readonly script: () => URL;
}

/** Its command starts over before a large trial, unless it has printed something or may have read a pipe. */
export function startingOver(terminal: Terminal, command: Command): Terminal {
  let hasWritten = false;
  const noted =
    (write: (text: string) => void) =>
    (text: string): void => {
      hasWritten = true;
      write(text);
    };
  return {
    ...terminal,
    out: noted(terminal.out),
    err: noted(terminal.err),
    data: noted(terminal.data ?? terminal.out),
    beforeLargeTrial() {
      const isShort = getHeapStatistics().heap_size_limit < LEAST_HEAP;
      if (hasWritten || isShort || command.args.some(canBeReadOnlyOnce)) return;
      throw new StartOver(() => runInThread(terminal, command));
    },
  };
}

/** A pipe may also be named after the `=` of a flag. */
function canBeReadOnlyOnce(argument: string): boolean {
  return [argument, ...argument.split("=")].some((path) => {
    try {
      return path === "-" || path.startsWith("/dev/") || statSync(path).isFIFO();
    } catch {
      return false;
    }
  });
}

async function runInThread(io: Terminal, { args, columns, script }: Command): Promise<ExitCode> {
  const worker = new Worker(script(), {
    argv: [...args],
    workerData: { terminal: io.terminal, color: io.color, columns } satisfies Screen,
    resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB },
  });
  let release = (): void => {};
  worker.on("message", ([request, text = ""]: Request) => {
    if (request === "listen") release = io.onInterrupt(() => worker.postMessage("interrupt"));
    else if (request === "release") release();
    else (io[request] ?? io.out)(text);
  });
  try {
    return (await once(worker, "exit"))[0];
  } catch (error) {
    return reportError(error, args, io);
  } finally {
    release();
  }
}

/** The terminal of the command in the worker thread. */
export function threadTerminal(own: Terminal, screen: Screen, port: MessagePort): Terminal {
  const send = (...request: Request): void => port.postMessage(request);
  return {
    ...own,
    terminal: screen.terminal,
    color: screen.color,
    out: (text) => send("out", text),
    err: (text) => send("err", text),
    data: (text) => send("data", text),
    onInterrupt(listener) {
      if (port.listenerCount("message") === 0) send("listen");
      // Like a signal handler, the listener does not keep the command running.
      port.on("message", listener).unref();
      return () => {
        if (port.off("message", listener).listenerCount("message") === 0) send("release");
      };
    },
  };
}
