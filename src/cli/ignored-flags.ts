/** Rejects the flags that one form of a command would ignore. */
import { UsageError } from "../util/usage-error.ts";

/** Throws UsageError for the first given option that is not in `used`. `why` follows the flag's name. */
export function rejectOtherFlags(options: object, used: readonly string[], why: string): void {
  for (const [name, value] of Object.entries(options)) {
    // A flag that may be repeated defaults to an empty list.
    if ([value ?? []].flat().length === 0 || used.includes(name)) continue;
    const flag = name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    throw new UsageError(`--${flag}: ${why}`);
  }
}
