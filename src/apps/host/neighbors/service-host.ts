/** What a service is to a trial, and what its machine gives it. */

import type { SocketHandler, VirtualSocket } from "../../../cluster/sockets.ts";
import type { Micros, Process, ProcessContext } from "../../../sim/index.ts";

/** What a service may ask of its machine, in one life. */
export interface ServiceHost {
  readonly context: ProcessContext;
  readonly port: number;
  listen(accept: (socket: VirtualSocket, from: string) => SocketHandler): void;
  /** Whether a client really encrypts when it asks for TLS: Java does, JavaScript in a trial does not. */
  encrypts(client: string): boolean;
  /** Something that readers of the verdict should know; told once. */
  note(text: string): void;
  /** The service cannot start, so the trial proves nothing. */
  failed(why: string): void;
  print(text: string): void;
  /** What a client has written is there from now on. */
  committed(client: string, what: string): void;
  /** One client has waited for another, which it would not have elsewhere. */
  waited(words: string, duration: Micros): void;
  /** It waits and waits: nothing can be said of what would have come. */
  stuck(words: string): void;
}

/** A service with its data, over all lives of its machine. */
export interface ServiceData {
  launch(host: ServiceHost): Process;
}

/** A client has written something to a service, and it stays. */
export interface ServiceWritten {
  readonly kind: "ServiceWritten";
  readonly service: string;
  readonly client: string;
  readonly what: string;
}
