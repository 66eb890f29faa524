/** Learns what the records of a topic cause when only some inputs get that far. */
import type { EffectRules, Flow } from "../../../../src/scenario/applications/effects-schema.ts";
import { type Baseline, DEAD_LETTERS, reactionsOf, STATE } from "./baseline.ts";
import { distinctCount, type Trail, takes } from "./trails.ts";

/** A branch is picked from many candidates, so it needs more examples than an input does. */
const FEWEST_EXAMPLES = 10;

/** Groups the trails by the type and status of their record in this place. */
function kindsOf(input: string, trails: readonly Trail[]): { flow: Flow; own: Trail[] }[] {
  const conditions = new Set(
    trails.map((trail) => JSON.stringify(trail.at(input)[0]?.labels ?? {})),
  );
  return [...conditions].map((text) => {
    const flow = { input, when: JSON.parse(text), causes: {}, atMost: {} };
    return { flow, own: trails.filter((trail) => takes(trail, flow)) };
  });
}

/** Returns the rules that `flows` do not imply. */
export function learnBranches(
  baseline: Baseline,
  { flows, fanOut = {} }: Pick<EffectRules, "flows" | "fanOut">,
  trails: readonly Trail[],
): Flow[] {
  const { applications, readers } = baseline;
  const isImplied = (trail: Trail, place: string): boolean =>
    place === trail.input?.place ||
    flows.some(({ input, causes }) => input === trail.input?.place && place in causes);
  const topics = [...new Set(Object.values(readers).flat())].filter((one) => !STATE.test(one));
  return topics.flatMap((topic) => {
    const input = `topic ${topic}`;
    const reaching = trails.filter((trail) =>
      input in fanOut ? trail.input?.place === input : trail.at(input).length > 0,
    );
    const consumers = applications.filter(({ name }) => readers[name]?.includes(topic));
    const reactions = new Map(
      reaching.map((trail) => [
        trail,
        consumers.flatMap((reader) => reactionsOf(baseline, reader, topic, trail)),
      ]),
    );
    const kinds = kindsOf(input, reaching);
    // If records of one kind differ in an effect, those of another may agree by chance.
    const isDecidedByKind = (place: string): boolean =>
      kinds.every(
        ({ own }) => new Set(own.map((one) => reactions.get(one)?.includes(place))).size === 1,
      );
    return kinds.flatMap(({ flow, own }) => {
      if (own.length < FEWEST_EXAMPLES) return [];
      for (const place of reactions.get(own[0] as Trail) ?? []) {
        if (DEAD_LETTERS.test(place) || STATE.test(place) || !isDecidedByKind(place)) continue;
        if (own.every((trail) => isImplied(trail, place))) continue;
        const counts = own.map((trail) => distinctCount(trail.at(place)));
        flow.causes[place] = place.startsWith("topic ") ? Math.min(...counts) : 1;
      }
      return Object.keys(flow.causes).length > 0 ? flow : [];
    });
  });
}
