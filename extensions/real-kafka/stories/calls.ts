/**
 * Calls into one incarnation of a Java process, as one JSON object per line (see
 * `real-kafka/java/client/Calls.java`). The calls bypass the simulated network, so faults do not affect them.
 */

import type { SocketHandler, VirtualSocket } from "../../../src/cluster/sockets.ts";
import type { ProcessContext } from "../../../src/sim/index.ts";

/** The port to which the process connects to receive calls. */
export const CALLS_PORT = 1;

export interface Call {
  /** null until the process responds. */
  result: { readonly value?: unknown; readonly error?: string } | null;
}

export class CallChannel {
  readonly #context: ProcessContext;
  readonly #open = new Map<number, Call>();
  #socket: SocketHandler | null = null;
  #unsent = "";
  #last = 0;

  constructor(context: ProcessContext) {
    this.#context = context;
  }

  /** Called when the process is ready for calls. */
  connect(socket: SocketHandler): VirtualSocket {
    this.#context.after(0, () => {
      this.#socket = socket;
      socket.opened();
      this.#send();
    });
    const write = (bytes: Uint8Array) => this.#received(Buffer.from(bytes).toString());
    return { write, finish: () => {}, end: () => {} };
  }

  call(op: string, fields: object): Call {
    if (!this.#context.alive) return { result: { error: "the process has ended" } };
    const id = ++this.#last;
    const call: Call = { result: null };
    this.#open.set(id, call);
    this.#unsent += `${JSON.stringify({ id, op, ...fields })}\n`;
    this.#context.after(0, () => this.#send());
    return call;
  }

  #send(): void {
    if (this.#socket === null || this.#unsent === "") return;
    const bytes = Buffer.from(this.#unsent);
    this.#unsent = "";
    this.#socket.received(bytes);
  }

  /** The process writes each result in a single write. */
  #received(line: string): void {
    const { id, ...result } = JSON.parse(line) as { id: number } & Call["result"];
    (this.#open.get(id) as Call).result = result;
    this.#open.delete(id);
  }
}
