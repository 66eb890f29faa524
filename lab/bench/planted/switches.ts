/** Switches one planted bug on, and notes which bugs would have changed a run. */
import { isDeepStrictEqual } from "node:util";

interface Switches {
  active: string | null;
  readonly changing: Set<string>;
  /** Called when the active bug changes a value. It returns false to keep the right one. */
  takesEffect: () => boolean;
}

export const switches: Switches = { active: null, changing: new Set(), takesEffect: () => true };

export function plant<Value>(name: string, right: Value, wrong: Value): Value {
  if (right === wrong || (typeof right === "object" && isDeepStrictEqual(right, wrong)))
    return right;
  switches.changing.add(name);
  return switches.active === name && switches.takesEffect() ? wrong : right;
}
