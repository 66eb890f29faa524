/** Applies the delays and faults of a simulated disk to a native program, through the protocol's messages. */
import type { ProcessContext } from "../../../src/sim/index.ts";
import { messageOf } from "../protocol.ts";
import type { NativeDisk } from "./native-disk.ts";

const HEALTHY = "0-";

export class DiskFaults {
  readonly #context: ProcessContext;
  readonly #disk: NativeDisk;
  /** The state that was last sent to the program. */
  #state = HEALTHY;

  constructor(context: ProcessContext, disk: NativeDisk) {
    this.#context = context;
    this.#disk = disk;
  }

  /** The messages that bring the program up to date, at the start of a turn. */
  changes(): Buffer[] {
    const disk = this.#disk;
    const { tripwire, failing, full, lying } = disk;
    disk.hasMisbehaved ||= failing || full || lying;
    const writes = tripwire?.step === "write" ? tripwire.left : 0;
    const health = failing ? "e" : full ? "f" : "-";
    // The program counts down to a crash point, so its copy of the state is current only without one.
    if (writes === 0 && this.#state === `0${health}`) return [];
    this.#state = `${writes}${health}`;
    return [messageOf("D", writes, Buffer.from(health))];
  }

  /** Starts the sync that an `F` message with this body asks for. `send` gets the response. */
  sync(body: Buffer, send: (message: Buffer) => void): void {
    const [context, disk] = [this.#context, this.#disk];
    const ticket = Number(body.readBigInt64LE(8));
    const outcome = Buffer.from(disk.lying ? "ignored" : "");
    context.after(disk.syncDelay(context.kernel.now), () => {
      disk.step("sync");
      send(messageOf("S", ticket, outcome));
    });
  }

  /** Takes over the program's count at the end of a turn. */
  countedDown(writesUntilCrash: number): void {
    const { tripwire } = this.#disk;
    if (tripwire?.step === "write" && writesUntilCrash > 0) tripwire.left = writesUntilCrash;
  }

  reachedCrashPoint(): void {
    const disk = this.#disk;
    if (disk.tripwire !== null) disk.tripwire.left = 1;
    disk.step("write");
  }
}
