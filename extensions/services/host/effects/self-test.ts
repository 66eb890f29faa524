/** Proves that the checks can fail, by removing and repeating effects in the recorded run. */
import type { EffectRules, Flow } from "../../../../src/scenario/applications/effects-schema.ts";
import { checkFlows, type EffectsChecked } from "./check.ts";
import type { Item } from "./items.ts";
import type { Trail } from "./trails.ts";

/** One input can be a special case, such as one that also has a dead letter. */
const TRIES = 3;

const objections = ({ problems, notes }: EffectsChecked): string =>
  JSON.stringify([problems, notes]);

/** Repeats can be told apart only where the rules have a count. */
function limitOf({ causes, atMost }: Flow, { kind, place }: Item): number | undefined {
  return kind === "record" ? causes[place] : atMost[place];
}

/** Describes a planted mistake that the checks accept. Null if they object to all of them. */
export function unnoticedMistake(
  items: readonly Item[],
  rules: EffectRules,
  isComplete: (trail: Trail) => boolean,
  actual: EffectsChecked,
  retryTopics?: ReadonlySet<string>,
): string | null {
  const check = (changed: readonly Item[]): EffectsChecked =>
    checkFlows(changed, rules, isComplete, retryTopics);
  const seesRemoval = (effects: readonly Item[]): boolean =>
    check(items.filter((item) => !effects.includes(item))).problems.length > actual.problems.length;
  const seesRepeat = (flow: Flow, [effect]: readonly Item[]): boolean => {
    const limit = effect && limitOf(flow, effect);
    if (effect === undefined || limit === undefined) return true;
    const copies = Array.from({ length: limit }, () => ({ ...effect, idempotencyKey: undefined }));
    return objections(check([...items, ...copies])) !== objections(actual);
  };
  for (const [flow, trails] of actual.followed) {
    const places = Object.keys(flow.causes);
    const examples = (place: string): (readonly Item[])[] =>
      [...trails]
        .sort((a, b) => a.all.length - b.all.length)
        .slice(0, TRIES)
        .map((trail) => trail.at(place));
    const unchecked = places.find((place) => !examples(place).some(seesRemoval));
    if (unchecked !== undefined) return `an effect of ${flow.input} is removed from ${unchecked}`;
    const uncounted = places.find((place) => !examples(place).some((one) => seesRepeat(flow, one)));
    if (uncounted !== undefined) return `an effect of ${flow.input} is repeated in ${uncounted}`;
  }
  return null;
}
