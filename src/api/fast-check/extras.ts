/** Generates the names for `clusters({ extras })`. */
import * as fc from "fast-check";
import { EXTRAS, FOLLOWER_READS_EXTRA } from "../../scenario/extras/list.ts";
import { checkList, checkNames } from "./options.ts";
import { Sublists } from "./shrink-list.ts";

/** A counterexample keeps only the extras that it needs. */
export function extrasOf(
  wanted: true | readonly string[],
  hasChosenReads: boolean,
): fc.Arbitrary<readonly string[]> {
  if (wanted !== true) {
    checkList("extras", wanted, "extra");
    checkNames("extra", wanted, Object.keys(EXTRAS));
  }
  const candidates = Object.entries(EXTRAS).filter(([name, { isHarmless }]) =>
    wanted === true
      ? isHarmless && !(hasChosenReads && name === FOLLOWER_READS_EXTRA)
      : wanted.includes(name),
  );
  const choices = candidates.map(([name, { oneIn }]) =>
    fc.nat((wanted === true ? oneIn : 2) - 1).map((number) => (number === 0 ? [name] : [])),
  );
  return fc
    .noShrink(fc.noBias(fc.tuple(...choices)))
    .chain((chosen) => new Sublists(chosen.flat()));
}
