/** The connection to one driver process. It has no latency, and network faults do not affect it. */

import type { SocketHandler, VirtualSocket } from "../../../../src/cluster/sockets.ts";
import type { LibraryFailed } from "../../../../src/model/clients/observations.ts";
import { decodeUtf8, encodeUtf8 } from "../../../../src/model/clients/serializers.ts";
import { bytesToText, textToBytes } from "../../../../src/protocol/bytes.ts";
import { Completion, type ProcessContext } from "../../../../src/sim/index.ts";
import { type DriverRequest, type Rebalance, type Reply, readMessage } from "./messages.ts";

const LONGEST_QUOTE = 200;

export class DriverLink {
  /** The current consumer's listener. */
  onRebalance: (event: Rebalance) => void = () => {};
  hasGreeted = false;
  /** Why the driver has no client. It is known as soon as it is written, because a crash often follows. */
  refusal: string | null = null;
  #opening: { readonly id: number; readonly op: string } | null = null;
  readonly #context: ProcessContext;
  readonly #broken: (why: string) => void;
  readonly #waiting = new Map<number, Completion<Reply>>();
  #handler: SocketHandler | null = null;
  #nextId = 1;
  #unsent = "";
  #unread = "";

  /** `broken` gets a sentence without its subject if the driver violates the protocol. */
  constructor(context: ProcessContext, broken: (why: string) => void) {
    this.#context = context;
    this.#broken = broken;
  }

  accept(handler: SocketHandler): VirtualSocket | null {
    if (this.#handler !== null) return null;
    this.#handler = handler;
    this.#context.after(0, () => handler.opened());
    // A driver that crashes closes the connection first, and its exit has the better explanation.
    const closed = (): void =>
      void this.#context.after(1_000_000, () => this.#broken("closed its connection to the trial"));
    return { write: (bytes) => this.#read(bytes), finish: closed, end: closed };
  }

  request(request: DriverRequest): Completion<Reply> {
    const id = this.#nextId++;
    const reply = new Completion<Reply>();
    this.#waiting.set(id, reply);
    const { op } = request;
    if (op === "producer" || op === "consumer") this.#opening = { id, op };
    if (this.#unsent === "" && this.hasGreeted) this.#context.after(0, () => this.#flush());
    this.#unsent += `${JSON.stringify({ id, ...request })}\n`;
    return reply;
  }

  #flush(): void {
    const text = this.#unsent;
    this.#unsent = "";
    if (text !== "") this.#handler?.received(textToBytes(encodeUtf8(text)));
  }

  /** Messages are handled after the driver's turn, which the simulation must not reenter. */
  #read(bytes: Uint8Array): void {
    const lines = (this.#unread + bytesToText(bytes)).split("\n");
    this.#unread = lines.pop() as string;
    for (const line of lines.map((one) => decodeUtf8(one))) {
      this.#noteRefusal(line);
      this.#context.after(0, () => this.#handle(line));
    }
  }

  #noteRefusal(line: string): void {
    if (this.#opening === null) return;
    const { id, op } = this.#opening;
    const message = readMessage(line, false);
    if (typeof message === "string" || !("id" in message) || message.id !== id) return;
    this.#opening = null;
    const { error } = message;
    if (error != null) this.refusal = `could not create a ${op}: ${error.message ?? error.code}`;
  }

  #handle(line: string): void {
    const message = readMessage(line, !this.hasGreeted);
    if (typeof message === "string") this.#refuse(line, message);
    else if ("event" in message) this.onRebalance(message);
    else if ("protocol" in message) {
      this.hasGreeted = true;
      this.#flush();
    } else {
      const reply = this.#waiting.get(message.id);
      this.#waiting.delete(message.id);
      if (message.error != null) this.#context.observeStep(stepOf(message.error));
      if (reply === undefined) this.#refuse(line, "no request with this id is waiting for a reply");
      else reply.resolve(message);
    }
  }

  #refuse(line: string, why: string): void {
    const quote = line.length > LONGEST_QUOTE ? `${line.slice(0, LONGEST_QUOTE)}...` : line;
    this.#broken(`sent an invalid message (${why}): ${quote}`);
  }
}

function stepOf({ code, message, recovery }: NonNullable<Reply["error"]>): LibraryFailed {
  return { kind: "LibraryFailed", code, message: message ?? "", isFatal: recovery === "close" };
}
