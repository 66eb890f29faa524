/** Makes the model coordinator's random choices, IDs and hash map order, match Kafka's side. */
import type { RandomStream } from "../../../sim/index.ts";

const UUID_START = "-00000000-0000-4000-8000-0000000000";
const BUCKETS = 16;

export const whole = (memberId: string): string => memberId.replace(".", UUID_START);
export const brief = (memberId: string): string => memberId.replace(UUID_START, ".");

function bucketOf(key: string): number {
  let hash = 0;
  for (let i = 0; i < key.length; i++) hash = (Math.imul(31, hash) + key.charCodeAt(i)) | 0;
  return (hash ^ (hash >>> 16)) & (BUCKETS - 1);
}

export class DictatedChance implements Pick<RandomStream, "below" | "between" | "pick"> {
  /** Set when two keys share the first bucket, where Java and Scala iterate in different orders. */
  isOpen = false;
  #digits: string[] = [];

  /** Makes the next UUID end in this number, which must be below 256. */
  dictate(end: number): void {
    this.#digits = [...UUID_START.replaceAll("-", ""), ...end.toString(16).padStart(2, "0")];
  }

  below(): number {
    return Number.parseInt(this.#digits.shift() ?? "0", 16);
  }

  between(low: number): number {
    return low;
  }

  pick<T>(keys: readonly T[]): T {
    const buckets = keys.map((key) => bucketOf(String(key)));
    const first = Math.min(...buckets);
    if (buckets.indexOf(first) !== buckets.lastIndexOf(first)) this.isOpen = true;
    return keys[buckets.indexOf(first)] as T;
  }
}
