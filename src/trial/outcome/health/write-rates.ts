/** Measures the mean rate at which the load adds bytes to each broker's logs. */
import { type Micros, SECOND } from "../../../sim/index.ts";
import { getOrCreate } from "../../../util/maps.ts";

export class WriteRates {
  readonly #writes = new Map<number, { readonly from: Micros; to: Micros; bytes: number }>();

  add(broker: number, bytes: number, at: Micros): void {
    const writes = getOrCreate(this.#writes, broker, () => ({ from: at, to: at, bytes: 0 }));
    writes.to = at;
    writes.bytes += bytes;
  }

  bytesPerSecond(broker: number): number {
    const { from = 0, to = 0, bytes = 0 } = this.#writes.get(broker) ?? {};
    return (bytes * SECOND) / Math.max(SECOND, to - from);
  }
}
