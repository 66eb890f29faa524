/**
 * What runs applications in a trial, and what it may ask of their machine.
 *
 * Applications are promises, sockets and timers, which only Node has: `src/apps` provides them, and a
 * page has nobody who does.
 */

import type { SocketHandler, VirtualSocket } from "../../cluster/sockets.ts";
import type { Login } from "../../cluster/wire/wire-login.ts";
import type { Decompress } from "../../protocol/record-batch.ts";
import type { Process, ProcessContext, World } from "../../sim/index.ts";
import type { ServiceData } from "./neighbors/service-host.ts";

export type { SocketHandler, VirtualSocket };

/** One life of one instance, from its start to its end. */
export interface ApplicationHost {
  readonly context: ProcessContext;
  /** Of the machine, such as `shop1`. */
  readonly name: string;
  /** Path of the module that is run. */
  readonly module: string;
  readonly env: { readonly [name: string]: string };
  readonly args: readonly string[];
  /** A list in JSON: what the function gets that the module exports; absent: the module is all there is. */
  readonly input?: string;
  /** Where brokers can be reached, as in `bootstrap.servers`. */
  readonly brokers: readonly string[];
  /** To a broker, another application, a service, or its own machine; null: nobody has the address. */
  connect(host: string, port: number, handler: SocketHandler): VirtualSocket | null;
  /**
   * Accepts connections at a port until the process ends or the returned function is called; null: the port
   * is taken. `from` is the name of the machine at the other end.
   */
  listen(
    port: number,
    accept: (socket: VirtualSocket, from: string) => SocketHandler,
  ): (() => void) | null;
  print(text: string, stream: "out" | "err"): void;
  /** It has seen that something does not hold. */
  asserted(observed: string): void;
  /** The process ends; `reason` when it was not by its own will. */
  exit(code: number, reason: string | null): void;
}

export interface ApplicationRuntime {
  readonly decompress: Decompress;
  readonly login: (mechanism: string) => Login;
  /** Before the trial: what takes long, such as a build. Returns why it cannot run, or null. */
  prepare(module: string): string | null;
  launch(host: ApplicationHost): Process;
  /** The n-th service of its kind in a trial, from 0. Throws where it is not installed. */
  service(kind: string, place: number, init: readonly string[]): ServiceData;
  /** The comment that a module begins with; null without one. */
  sentence(module: string): string | null;
  /** Ends a process that never gives its turn back: then what `hung` makes is thrown. */
  watch(
    world: World,
    modules: readonly string[],
    hung: (name: string, seconds: number) => Error,
  ): void;
}

let installed: ApplicationRuntime | null = null;

/** Called once by who has one. */
export function provideApplications(runtime: ApplicationRuntime): void {
  installed = runtime;
}

/** Throws where there is none. */
export function applicationRuntime(): ApplicationRuntime {
  if (installed !== null) return installed;
  throw new Error(
    "this scenario runs applications (apps:), which takes Node: " +
      'use the command "trial", or expectTrial of "kafka-trial/testing"',
  );
}
