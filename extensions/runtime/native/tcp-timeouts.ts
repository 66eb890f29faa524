/** TCP's keepalive and user timeout for one connection, as in tcp(7). */
import {
  MILLISECOND,
  type Micros,
  type ProcessContext,
  SECOND,
  type Timer,
  type Transport,
} from "../../../src/sim/index.ts";

export class TcpTimeouts {
  readonly #context: ProcessContext;
  readonly #transport: Transport;
  readonly #fail: (reason: "timeout" | "reset") => void;
  readonly #keepalive: Timer;
  readonly #retransmission: Timer;
  /** `idle` is 0 without keepalive, and `userTimeout` is 0 if it is not set. */
  #settings = { idle: 0, interval: 0, probes: 0, userTimeout: 0 };
  #lastHeard: Micros;
  #lostProbes = 0;

  constructor(
    context: ProcessContext,
    transport: Transport,
    fail: (reason: "timeout" | "reset") => void,
  ) {
    this.#context = context;
    this.#transport = transport;
    this.#fail = fail;
    this.#keepalive = context.timer(() => this.#probe());
    this.#retransmission = context.timer(() => this.#checkStall());
    this.#lastHeard = context.kernel.now;
  }

  /** Takes the body of a `K` message. */
  configure(body: Buffer): void {
    const settings = {
      idle: body.readInt32LE(0) * SECOND,
      interval: body.readInt32LE(4) * SECOND,
      probes: body.readInt32LE(8),
      userTimeout: Math.max(0, body.readInt32LE(12)) * MILLISECOND,
    };
    this.#settings = settings;
    this.cancel();
    if (settings.idle > 0) this.#keepalive.set(settings.idle);
    this.sent();
  }

  heard(): void {
    this.#lastHeard = this.#context.kernel.now;
    this.#lostProbes = 0;
  }

  sent(): void {
    const { userTimeout } = this.#settings;
    if (userTimeout > 0 && this.#transport.stalledSince() === null)
      this.#retransmission.set(userTimeout);
    else if (userTimeout > 0) this.#retransmission.set(0);
  }

  cancel(): void {
    this.#keepalive.cancel();
    this.#retransmission.cancel();
  }

  #checkStall(): void {
    const since = this.#transport.stalledSince();
    if (since === null) return;
    const left = since + this.#settings.userTimeout - this.#context.kernel.now;
    if (left > 0) this.#retransmission.set(left);
    else this.#fail("timeout");
  }

  #probe(): void {
    const { idle, interval, probes, userTimeout } = this.#settings;
    // No probes are sent while data is being retransmitted.
    if (this.#transport.stalledSince() !== null) this.heard();
    const silence = this.#context.kernel.now - this.#lastHeard;
    const hasExpired =
      userTimeout > 0 ? this.#lostProbes > 0 && silence >= userTimeout : this.#lostProbes >= probes;
    if (silence < idle) this.#keepalive.set(idle - silence);
    else if (hasExpired) this.#fail("timeout");
    else {
      const outcome = this.#transport.probe();
      if (outcome === "acknowledged") this.heard();
      else this.#lostProbes++;
      if (outcome === "reset") this.#fail("reset");
      else this.#keepalive.set(outcome === "lost" ? interval : idle);
    }
  }
}
