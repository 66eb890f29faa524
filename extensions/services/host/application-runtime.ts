/**
 * The interface between a trial and the runtime that executes its applications.
 *
 * Applications need Node's promises, sockets and timers. Only the runtime uses them, so that the code in
 * this folder stays deterministic.
 */

import type { JvmStart } from "../../../src/cluster/backend.ts";
import type { ChangedCode, InstrumentedKafka } from "../../../src/cluster/real-evidence.ts";
import type { SocketHandler, VirtualSocket } from "../../../src/cluster/sockets.ts";
import type { Login } from "../../../src/cluster/wire/wire-login.ts";
import type { Decompress } from "../../../src/protocol/record-batch.ts";
import type { ServiceSpec } from "../../../src/scenario/applications/services-schema.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import type { Disk, Process, ProcessContext, World } from "../../../src/sim/index.ts";
import type { Dependencies } from "../../../src/trial/applications/records.ts";
import type { TrialParts } from "../../../src/trial/extension.ts";
import type { ChosenEngine, ServiceData } from "./neighbors/service-host.ts";
import type { SchemaFormats } from "./schemas/codec.ts";
import type { SecretValues } from "./secrets.ts";

export type { SocketHandler, VirtualSocket };

export type Application = Scenario["apps"][number];

/** How to run the driver of a client library. */
export type DriverProgram = Pick<Application, "module" | "command" | "env" | "args">;

/** A driver that is ready to run. */
export interface PreparedDriver extends DriverProgram {
  /** A digest of a shipped driver's sources. */
  readonly digest?: string;
  /** Only for the shipped Java driver. */
  readonly java?: {
    readonly start: JvmStart;
    /** Why it starts cold although it was asked to start warm. */
    readonly obstacle?: string;
    /** The changes that its probes measure, unless they are those of the brokers. */
    readonly code?: ChangedCode;
    /** True if it runs the changed classes of the brokers. */
    readonly sharesChanges: boolean;
  };
}

/** The machine, as seen by one incarnation of an application instance. */
export interface ApplicationHost {
  readonly context: ProcessContext;
  /** The machine's name, such as `shop1`. */
  readonly name: string;
  /** Path of the module that is run, or the working directory of `command`. */
  readonly module: string;
  /** A Linux program and its first arguments. */
  readonly command?: readonly string[] | undefined;
  readonly env: { readonly [name: string]: string };
  readonly args: readonly string[];
  /**
   * A JSON array of arguments for the function that the module exports. If absent, the module is
   * only loaded.
   */
  readonly input?: string;
  /** True if the trial only shows how the applications start, so that slow preparations do not pay. */
  readonly isBrief?: boolean;
  /** True if the program sees the host's own paths and settings, as `hostView: real` asks. */
  readonly seesRealHost?: boolean;
  /** True for a driver that kafka-trial has built, whose own files a failure file does not list. */
  readonly isShipped?: boolean;
  /** True if a Java driver is restored from the image that `driver` has prepared. */
  readonly isWarm?: boolean;
  /** Called when changed Java code first reaches one of its probes. */
  readonly probed?: (probe: number) => void;
  /** Equal for trials that can have the same kinds of faults. */
  readonly faults?: string;
  /** The broker addresses, as in `bootstrap.servers`. */
  readonly brokers: readonly string[];
  /**
   * Connects to a broker, application, service or the local machine. Returns null if the address is
   * unknown.
   */
  connect(host: string, port: number, handler: SocketHandler): VirtualSocket | null;
  /**
   * Accepts connections on a port until the process ends or the returned function is called.
   * Returns null if the port is taken. `from` is the peer machine's name. If `address` is a loopback
   * address, other applications reach the port only as `localhost`.
   */
  listen(
    port: number,
    accept: (socket: VirtualSocket, from: string) => SocketHandler,
    address?: string,
  ): (() => void) | null;
  /** The names that stand for exactly one machine of an application, each with that node's ID. */
  peers?(): [name: string, node: number][];
  print(text: string, stream: "out" | "err"): void;
  /** Reports a failed assertion. */
  asserted(observed: string): void;
  /** Ends the process. `reason` is set if the exit was not voluntary. */
  exit(code: number, reason: string | null): void;
  /** Ends the trial, because the application does something that cannot be simulated. */
  inconclusive(why: string): void;
  /** Reports that a command has asked for a feature that its machine does not have. */
  lacked?(feature: string): void;
  /** Adds a limit to the result. */
  noted?(text: string): void;
}

export interface ApplicationRuntime {
  readonly schemas: SchemaFormats;
  readonly decompress: Decompress;
  /** `guess` lists possible passwords, for a client that does not run in this process. */
  readonly login: (mechanism: string, guess?: () => readonly string[]) => Login;
  /**
   * Does slow setup work, such as a build, before the trial. Returns why the application cannot
   * run, or null.
   */
  prepare(application: Application, isBrief: boolean): string | null;
  /** Fetches and builds a client library's driver if necessary. Returns why it cannot run otherwise. */
  driver(
    clients: NonNullable<Scenario["clients"]>,
    brokers?: InstrumentedKafka,
  ): PreparedDriver | string;
  /** Creates the disk of a machine that runs a command. */
  commandDisk(world: World, machine: string): Disk;
  /** Names files relative to `folder` if they are in it. */
  dependencies(world: World, folder: string | null): Dependencies;
  secrets(scenario: Scenario): SecretValues;
  /** True for a program that runs in a process of its own, such as a JVM. */
  isExternal(program: DriverProgram): boolean;
  launch(host: ApplicationHost): Process;
  /** Returns the engine that a service runs on. Throws ScenarioError if a required one is not installed. */
  engine(service: ServiceSpec): ChosenEngine;
  /** Creates the nth service of its kind in a trial, counting from 0. */
  service(service: ServiceSpec, place: number, world: World): ServiceData;
  /** Returns the text of a script, or null if `file` is anything else. */
  source(file: string): string | null;
  /** Returns a module's leading comment, or null. */
  sentence(module: string): string | null;
  /** Interrupts a process that never yields, and then throws the error that `hung` returns. */
  watch(
    world: World,
    applications: readonly DriverProgram[],
    hung: (name: string, seconds: number) => Error,
  ): void;
}

/** A scenario with `missing` cannot pass. It runs only to show how its applications start. */
export function isBrief(scenario: { readonly missing?: unknown }): boolean {
  return scenario.missing !== undefined;
}

/** A trial, and the runtime for its programs. */
export interface HostParts extends TrialParts {
  readonly runtime: ApplicationRuntime;
}
