/** The values that the files leave open. */
import type { Unknown } from "../unknown.ts";

/** A value that matters, but was neither read nor supplied by a known source. */
export interface Guess extends Pick<Unknown, "onlyAdds" | "onlyIf" | "onlyRefers" | "remedy"> {
  /** Its path in a scenario, or null if what was not read could change anything. */
  readonly key: string | null;
  /** Why it is unknown, if a file gives a reason. */
  readonly reason?: string | undefined;
  /** The value that is audited, if there is a single one. */
  readonly value?: string | undefined;
  /** True if `value` is the unsafe reading, and not only a usual value. */
  readonly isUnsafe: boolean;
  /** The two values that are tried. Absent if none are known to bound its effect. */
  readonly readings?: { readonly safe: string; readonly unsafe: string } | undefined;
  /** The file that leaves it open. Absent if no file mentions it. */
  readonly from?: string;
  readonly line?: number | undefined;
}
