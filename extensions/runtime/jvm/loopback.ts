/**
 * Drives one JVM without a simulated world: time is virtual, nothing fails, and every connection leads
 * back into the same JVM. A program behaves the same in every such run, as it does in a trial.
 */
import { longOf, type Message, messageOf, type Pipe } from "../protocol.ts";

/** The wall clock at the start, in milliseconds. It is earlier than that of any trial on real Kafka. */
export const START_MILLIS: number = Date.UTC(2025, 0, 1);
const START_DATE = BigInt(START_MILLIS) * 1_000_000n;
const LATENCY_NANOS = 200_000;
/** How far time advances if no thread has a deadline, as before the first turn. */
const IDLE_NANOS = 1e9;
/** A program that reports no progress for this much virtual time is stuck. */
const STUCK_NANOS = 180e9;
/** The output stream of `Image.reportProgress`. */
const PROGRESS = 3;
const OUTPUT_KEPT = 20_000;
const FIRST_PORT = 30_000;

export interface LoopbackResult {
  /** The exit code, or why there is none. */
  readonly exit: number | "crashed" | "stuck";
  /** The end of the program's output. */
  readonly output: string;
}

/** Runs the JVM until it exits. `onTurn` is called after each turn with the progress, from 0 to 100. */
export function runOnLoopback(pipe: Pipe, onTurn: (percent: number) => void): LoopbackResult {
  const network = new Loopback();
  let [now, progressAt, percent, output] = [0, 0, 0, ""];
  for (let message = pipe.read(); message !== null; message = pipe.read()) {
    const { kind, number, body } = message;
    if (kind === "E") return { exit: number, output };
    if (kind === "P" && number === PROGRESS) [progressAt, percent] = [now, Number(`${body}`)];
    else if (kind === "P") output = `${output}${body}`.slice(-OUTPUT_KEPT);
    else if (kind !== "I") network.handle(message);
    else {
      const input = network.takeInput();
      const wakesAt = number < 0 ? now + IDLE_NANOS : Math.max(now, number);
      now = input.length > 0 ? now + LATENCY_NANOS : wakesAt;
      if (now - progressAt > STUCK_NANOS) return { exit: "stuck", output };
      pipe.write([...input, messageOf("T", now, longOf(START_DATE + BigInt(now)))]);
      onTurn(percent);
    }
  }
  return { exit: "crashed", output };
}

/** Connects the JVM's sockets to its own listeners, and completes its syncs. */
class Loopback {
  /** The listening socket of each port. */
  readonly #listeners = new Map<string, number>();
  readonly #peers = new Map<number, number>();
  #accepted = 0;
  #input: Buffer[] = [];

  takeInput(): Buffer[] {
    const input = this.#input;
    this.#input = [];
    return input;
  }

  handle({ kind, number, body }: Message): void {
    const peer = this.#peers.get(number);
    if (kind === "F") this.#input.push(messageOf("S", Number(body.readBigInt64LE(8))));
    else if (kind === "L") this.#listeners.set(portOf(body), number);
    else if (kind === "C") this.#connect(number, this.#listeners.get(portOf(body)));
    else if (kind === "X") this.#close(number, peer);
    else if (kind === "W" && peer !== undefined) this.#input.push(messageOf("R", peer, body));
    else if (kind === "H" && peer !== undefined) this.#input.push(messageOf("H", peer));
  }

  #connect(socket: number, listener: number | undefined): void {
    this.#input.push(messageOf(listener === undefined ? "B" : "O", socket));
    if (listener === undefined) return;
    this.#accepted += 2;
    const accepted = this.#accepted;
    this.#peers.set(socket, accepted).set(accepted, socket);
    const from = Buffer.from(`127.0.0.1 ${FIRST_PORT + (accepted % FIRST_PORT)}`);
    this.#input.push(messageOf("A", accepted, Buffer.concat([longOf(listener), from])));
  }

  #close(socket: number, peer: number | undefined): void {
    for (const [port, listener] of this.#listeners) {
      if (listener === socket) this.#listeners.delete(port);
    }
    if (peer === undefined) return;
    this.#input.push(messageOf("Z", peer));
    this.#peers.delete(socket);
    this.#peers.delete(peer);
  }
}

/** `body` is `host port`. */
function portOf(body: Buffer): string {
  return body.toString().split(" ")[1] ?? "";
}
