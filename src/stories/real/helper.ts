/**
 * Questions to one life of a Java process, and its answers: a JSON object per line, as `java/Lines.java` says.
 * They pass outside of the simulated network, so that no fault holds them up.
 */

import type { SocketHandler, VirtualSocket } from "../../apps/host/application-runtime.ts";
import type { ProcessContext } from "../../sim/index.ts";

/** Where the process connects to get its questions. */
export const HELPER_PORT = 1;

export interface Call {
  /** null until it is there. */
  result: { readonly value?: unknown; readonly error?: string } | null;
}

export class Helper {
  readonly #context: ProcessContext;
  readonly #open = new Map<number, Call>();
  #socket: SocketHandler | null = null;
  #unsent = "";
  #last = 0;

  constructor(context: ProcessContext) {
    this.#context = context;
  }

  /** The process is ready for questions. */
  connect(socket: SocketHandler): VirtualSocket {
    this.#context.after(0, () => {
      this.#socket = socket;
      socket.opened();
      this.#send();
    });
    const write = (bytes: Uint8Array) => this.#received(Buffer.from(bytes).toString());
    return { write, finish: () => {}, end: () => {} };
  }

  ask(op: string, fields: object): Call {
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

  /** Each answer is written at once. */
  #received(line: string): void {
    const { id, ...result } = JSON.parse(line) as { id: number } & Call["result"];
    (this.#open.get(id) as Call).result = result;
    this.#open.delete(id);
  }
}
