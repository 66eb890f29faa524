/** Makes the model coordinator's random choices, IDs and hash map order, match Kafka's side. */
import { javaBucket } from "../../../../src/model/protocol/internal-topics.ts";
import type { RandomStream } from "../../../../src/sim/index.ts";

const UUID_START = "-00000000-0000-4000-8000-0000000000";

export const whole = (memberId: string): string => memberId.replace(".", UUID_START);
export const brief = (memberId: string): string => memberId.replace(UUID_START, ".");

export class ScriptedRandom implements Pick<RandomStream, "below" | "between" | "pick"> {
  /** Set when two keys share the first bucket, where Java and Scala iterate in different orders. */
  isOpen = false;
  #digits: string[] = [];
  #base64: number[] = [];

  /** Makes the next UUID end in this number, which must be below 256. */
  setNextUuid(end: number): void {
    this.#digits = [...UUID_START.replaceAll("-", ""), ...end.toString(16).padStart(2, "0")];
    // The same bytes in the form of Kafka's `Uuid`.
    this.#base64 = [
      0,
      0,
      0,
      0,
      0,
      0,
      0,
      0,
      16,
      0,
      2,
      ...Array(9).fill(0),
      end >> 2,
      (end & 3) << 4,
    ];
  }

  below(bound: number): number {
    if (bound === 64) return this.#base64.shift() ?? 0;
    return Number.parseInt(this.#digits.shift() ?? "0", 16);
  }

  between(low: number): number {
    return low;
  }

  pick<T>(keys: readonly T[]): T {
    const buckets = keys.map((key) => javaBucket(String(key)));
    const first = Math.min(...buckets);
    if (buckets.indexOf(first) !== buckets.lastIndexOf(first)) this.isOpen = true;
    return keys[buckets.indexOf(first)] as T;
  }
}
