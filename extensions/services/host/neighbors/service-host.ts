/** The interface between a trial and a service such as a database. */

import type { SocketHandler, VirtualSocket } from "../../../../src/cluster/sockets.ts";
import type { ServiceSpec } from "../../../../src/scenario/applications/services-schema.ts";
import type { Requirement } from "../../../../src/scenario/requirement.ts";
import type { Scenario } from "../../../../src/scenario/scenario.ts";
import type { Disk, Flow, Process, ProcessContext } from "../../../../src/sim/index.ts";
import type { ServiceEngine } from "../../../../src/trial/applications/records.ts";

/** No trial counts this far, so a number that has grown by this much comes from a sequence. */
export const SEQUENCE_GAP = 1_000_000;

export interface ChosenEngine extends ServiceEngine {
  /** Settings that do not take effect on this engine. */
  readonly warnings: readonly string[];
  /** Present if the scenario requires a real server of another version. */
  readonly untested?: Requirement;
  /** How to get the real server. */
  readonly installHint: string;
}

/** The machine, as seen by one incarnation of a service. */
export interface ServiceHost {
  readonly context: ProcessContext;
  readonly spec: ServiceSpec;
  readonly port: number;
  listen(accept: (socket: VirtualSocket, from: string) => SocketHandler): void;
  /** The application that runs on a machine. Absent for the machine of a check. */
  applicationOf(client: string): Scenario["apps"][number] | undefined;
  /**
   * True if the client's TLS is real. Java clients encrypt, but JavaScript clients in a trial do
   * not.
   */
  encrypts(client: string): boolean;
  print(text: string): void;
  /** Reports that a client's write has been committed: a command, or the SQL statements of a transaction. */
  committed(client: string, write: string | readonly string[]): void;
  /** Reports the committed statements that may have changed rows or documents. */
  changed(statements: readonly string[]): void;
  /** Reports a statement or command, and returns true if a fault rejects it. Null stands for a script. */
  rejects(statement: string | null): boolean;
  /** Reports a client's write to a key. Call the result if the server then refuses it. */
  wroteKey(client: string, command: readonly string[]): () => void;
  /** Ends the trial as inconclusive. */
  inconclusive(why: string): void;
  /** Ends the trial as inconclusive, because the service cannot start. */
  failed(why: string): void;
  /**
   * Ends the trial as inconclusive, because a stand-in cannot do what the real server would. `what`
   * continues the sentence "The embedded engine ...".
   */
  unsupported(what: string): void;
  /**
   * Reports that a stand-in delayed something. The trial continues, because a slow server could do the
   * same, but it can no longer pass.
   */
  delayed(what: string): void;
  /** Reports writes that a stand-in cannot see, and at which no fault is therefore aimed. */
  unseen(what: string): void;
  /** Lets the trial read all committed rows. A cache such as Redis does not call this. */
  offerRows(read: () => Flow<Row[]>): void;
  /** Lets a twin advance every sequence by at least `SEQUENCE_GAP`. */
  offerSequences(advance: () => Flow<void>): void;
  /** Lets the trial read all keys of Redis. */
  offerKeys(read: () => Flow<StoredKey[]>): void;
}

/** A service's data, which persists across its machine's restarts. */
export interface ServiceData {
  /** Replaces the machine's simulated disk. */
  readonly disk?: Disk;
  /** False until a new service accepts connections. If it is absent, the trial does not wait. */
  readonly isReady?: boolean;
  launch(host: ServiceHost): Process;
}

/** A client's write to a service has been committed. */
export interface ServiceWritten {
  readonly kind: "ServiceWritten";
  readonly service: string;
  readonly client: string;
  readonly what: string;
  /** Each verb with its table, such as `update stock`. `what` may be too short to have them. */
  readonly writes: readonly string[];
}

/** A Redis command that writes. */
export interface KeyWrite {
  readonly client: string;
  readonly command: readonly string[];
  readonly at: number;
}

export interface StoredKey {
  readonly key: string;
  readonly expires: boolean;
  /** Null for a type that is not read, such as a stream. */
  readonly value: unknown;
}

/** A row of a table, or a document of a collection. */
export interface Row {
  readonly table: string;
  readonly columns: unknown;
}
