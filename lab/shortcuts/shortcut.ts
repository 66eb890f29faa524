/** What an entry of the table of shortcuts is. */
import type { Fields } from "../../src/scenario/fields.ts";
import type { RandomStream } from "../../src/sim/index.ts";

/** A question as a user would ask it, apart from its condition. */
export interface Form {
  /** Its fields, or the name of a shipped one. */
  readonly scenario: Fields | string;
  /** The text of each file for `--config`, by its name. */
  readonly files?: { readonly [name: string]: string };
  /** The command and its flags. The default is `run`. */
  readonly command?: readonly string[];
  /** True if the condition goes into the scenario's `failOn`, and not into `--fail-on`. */
  readonly statesCondition?: boolean;
  /** True if the only question is whether an outage never ends, as in a search with `--fail-on unavailable`. */
  readonly asksRecovery?: boolean;
}

/** One small scenario in two forms. */
export interface Pair {
  readonly withShortcut: Form;
  /** It runs as an ordinary trial. What the other form cannot know is a `pick` here, and so counts as noise. */
  readonly without: Fields;
}

export interface Shortcut {
  readonly name: string;
  generate(random: RandomStream): Pair;
  /** Seeds of cheap pairs that reach these conditions, which the gate runs. */
  readonly inGate: { readonly [seed: number]: readonly string[] };
}
