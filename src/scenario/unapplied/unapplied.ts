/** Describes a value that a trial does not apply as it is written. */
import type { Fields } from "../fields.ts";
import { type Consequence, harmless } from "../settings/read-settings.ts";

export type Path = readonly (string | number)[];

export interface Unapplied {
  readonly path: Path;
  /** What becomes of the value, such as `is cut short`. Without this, it has no effect. */
  readonly outcome?: string;
  readonly reason: string;
  /** Without it, a field is a mistake. An `UnappliedSetting` has to state it. */
  readonly consequence?: Consequence;
  /** True if it follows from the mode or the release, which a flag or the seed may have chosen. */
  readonly isConversion?: boolean;
  /** The field that takes precedence. If `--set` or the seed gives that field, the user meant it to. */
  readonly overriddenBy?: Path;
}

export interface UnappliedSetting extends Unapplied {
  readonly consequence: Consequence;
}

/** The consequence of a setting that Kafka ignores, caps or overrides in the same way. */
export const AS_IN_KAFKA: Consequence = harmless("as-in-kafka");

export function valueAt(root: unknown, path: Path): unknown {
  return path.reduce((inner, step) => (inner as Fields | null | undefined)?.[step], root);
}
