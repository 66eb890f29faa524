/**
 * Finds an input that has had two outcomes, such as a payment that has both succeeded and failed. If chance
 * decides the outcome, the very presence of a field or a message varies without faults.
 */
import { type Difference, differencesOf, valuesIn } from "../host/comparison/differences.ts";
import { COUNT, type EndState, endStateOf, SHARED } from "../host/comparison/end-state.ts";
import { addedMessagesOf, type Evidence, type NoisyField, type Suspicion } from "./suspicion.ts";

const UNDECIDED = "so it does not show whether the repeat announces a second effect";

/** Finds a repeat that has a field more or less often than the first message. */
export function otherShapeIn([{ name }]: NoisyField, evidence: Evidence): Suspicion | null {
  const hasOtherShape = (field: Difference): boolean => {
    const usual = valuesIn(evidence.witness.expected, { ...field, name: field.place }).length;
    const shapes = addedMessagesOf(field, evidence).map(
      ({ fields }) => fields.filter(([path]) => path === field.path).length,
    );
    return usual > 0 && new Set(shapes).size > usual;
  };
  // A longer list of equal values counts as a repeat, and not as noise.
  const field = evidence.witness.differences.find(
    (one) => one.name === name && one.owner !== SHARED && hasOtherShape(one),
  );
  if (field === undefined) return null;
  const text = `a repeat for input ${field.owner} differs from the first in whether it has ${evidence.wording.label(field.name)}, or how often. That varies anyway, ${UNDECIDED}`;
  return { basis: "undecided", field, text };
}

/** True for the number of an input's rows, records or calls in one place. A cache may lack any key. */
function isCountOfInput({ path, owner, kind }: Difference): boolean {
  return path === COUNT && owner !== SHARED && kind !== "value";
}

/** Finds an input that has reached two places, although chance sends it to exactly one without faults. */
export function furtherPlaceIn(evidence: Evidence): Suspicion | null {
  const { actual, witness, witnesses, wording } = evidence;
  const unusual = witness.noise.filter((one) => isCountOfInput(one) && one.expected.length === 0);
  if (unusual.length === 0) return null;
  const controls = witness.controls().map((run) => endStateOf(witnesses.entriesIn(run)));
  const varying = controls.flatMap((state) => differencesOf(state, witness.expected));
  const places = [...new Set(varying.filter(isCountOfInput).map(({ place }) => place))];
  const placesOf = (owner: string, state: EndState): string[] =>
    places.filter((place) => state.get(place)?.values.has(owner));
  const states = [witness.expected, ...controls];
  const owners = new Set(varying.filter(isCountOfInput).map(({ owner }) => owner));
  const hasOnePlace = (owner: string): boolean =>
    states.every((state) => placesOf(owner, state).length === 1);
  if (![...owners].every(hasOnePlace)) return null;
  const state = endStateOf(actual);
  const field = unusual.find(({ owner }) => placesOf(owner, state).length > 1);
  if (field === undefined) return null;
  const reached = placesOf(field.owner, state).map(wording.label).join(" and ");
  const text = `input ${field.owner} reached both ${reached}, and without faults each input reaches only one. Which one varies anyway, ${UNDECIDED}`;
  return { basis: "undecided", field, text };
}
