/** The interface between a trial and a service such as a database. */

import type { SocketHandler, VirtualSocket } from "../../../cluster/sockets.ts";
import type { Micros, Process, ProcessContext } from "../../../sim/index.ts";

/** The machine, as seen by one incarnation of a service. */
export interface ServiceHost {
  readonly context: ProcessContext;
  readonly port: number;
  listen(accept: (socket: VirtualSocket, from: string) => SocketHandler): void;
  /**
   * True if the client's TLS is real. Java clients encrypt, but JavaScript clients in a trial do
   * not.
   */
  encrypts(client: string): boolean;
  /** Adds a note to show next to the verdict. Duplicates are dropped. */
  note(text: string): void;
  /** Reports that the service cannot start, which makes the trial inconclusive. */
  failed(why: string): void;
  print(text: string): void;
  /** Reports that a client's write has been committed. */
  committed(client: string, what: string): void;
  /** Reports that one client waited for another, which the real service might not have required. */
  waited(words: string, duration: Micros): void;
  /** Reports a wait that will never end, which makes the trial inconclusive. */
  stuck(words: string): void;
}

/** A service's data, which persists across its machine's restarts. */
export interface ServiceData {
  launch(host: ServiceHost): Process;
}

/** A client's write to a service has been committed. */
export interface ServiceWritten {
  readonly kind: "ServiceWritten";
  readonly service: string;
  readonly client: string;
  readonly what: string;
}
