/** The interface that each kind of real database server implements. */

import type { ServiceSpec } from "../../../../src/scenario/applications/services-schema.ts";
import type { Flow, ProcessContext } from "../../../../src/sim/index.ts";
import type { NativeProgram } from "../../../runtime/native/native-process.ts";
import type { Row, ServiceHost, StoredKey } from "../../host/neighbors/service-host.ts";
import type { Channel } from "./channel.ts";

/** The server rejected a step of its setup, such as a statement in an init script. */
export class SetupError extends Error {}

/** An installed server, and the scenario's settings for it. */
export interface ServerSetup {
  readonly executable: string;
  readonly spec: ServiceSpec;
  readonly machine: string;
  readonly port: number;
}

export interface LocalServer {
  readonly context: ProcessContext;
  /** Connects from the server's own machine, where the administrator needs no password. */
  connectLocally(): Channel;
}

export interface RunningServer extends LocalServer {
  readonly host: ServiceHost;
  connectAsClient(): Channel;
}

/** Fills the data folder that each trial starts from. Its methods throw SetupError. */
export interface TemplateBuilder {
  readonly folder: string;
  /** Runs a single-threaded installer outside the simulation, with a frozen clock. */
  runInstaller(command: readonly string[]): void;
  /** Runs a program in a simulation until it exits. It is shut down once `configure`, if given, is done. */
  simulate(program: NativeProgram, configure?: (server: LocalServer) => Flow<void>): void;
}

/** Stands between one incarnation of a server and its clients. */
export interface Gateway {
  /** Waits until a new server is ready, then creates users and runs init scripts. Throws SetupError. */
  initialize(): Flow<void>;
  /** Admits a client, connects it to the server, and reports the writes that it commits. */
  serve(client: Channel, from: string): Flow<void>;
  /** Reads all committed rows. Throws SetupError. */
  rows?: () => Flow<Row[]>;
  /** Leaves a gap in every sequence. Throws SetupError. */
  advanceSequences?: () => Flow<void>;
  /** Reads all keys. Throws SetupError. */
  keys?: () => Flow<StoredKey[]>;
}

export interface ServerKind {
  readonly title: string;
  /** The executable's names, and the folders besides the PATH in which packages install it. */
  readonly executables: readonly string[];
  folders?(): readonly string[];
  /** Extracts the version from the output of `--version`. */
  readonly versionPattern: RegExp;
  readonly installHint: string;
  /** The signal with which the official container image is stopped, unless it is SIGTERM. */
  readonly stopSignal?: NodeJS.Signals;
  /** True if its behavior depends on memory addresses, for example as a random seed. */
  readonly dependsOnAddresses?: boolean;
  /** The settings that the template depends on. */
  templateKey?(setup: ServerSetup): string;
  buildTemplate?(setup: ServerSetup, builder: TemplateBuilder): void;
  /** Files to add to a new data folder, by name. */
  files?(setup: ServerSetup): { readonly [name: string]: string };
  program(setup: ServerSetup): NativeProgram;
  /** `opened` lists the databases that applications have opened, and outlives the incarnation. */
  gateway(setup: ServerSetup, server: RunningServer, opened: string[]): Gateway;
}

/** Returns the scenario's `config` as text, with the server's words for true and false. */
export function settingsOf(
  { config = {} }: ServiceSpec,
  yes: string,
  no: string,
): [string, string][] {
  return Object.entries(config).map(([name, value]) => [
    name,
    value === true ? yes : value === false ? no : String(value),
  ]);
}
