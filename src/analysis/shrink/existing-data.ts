/** Removes the existing data that a failure does not need. */
import { withScenario } from "./case.ts";
import { type Best, type Search, tryCase } from "./search.ts";

export function* withoutExistingData(best: Best): Search {
  let changed = false;
  if (best.case.scenario.consumers.some(({ behind }) => behind !== undefined)) {
    const consumers = best.case.scenario.consumers.map(({ behind: _, ...rest }) => rest);
    if (yield* tryCase(withScenario(best.case, { consumers }))) changed = true;
  }
  for (const [index, { size }] of best.case.scenario.topics.entries()) {
    if (size === undefined) continue;
    const topics = best.case.scenario.topics.map((topic, i) => {
      const { size: _, ...rest } = topic;
      return i === index ? rest : topic;
    });
    if (yield* tryCase(withScenario(best.case, { topics }))) changed = true;
  }
  return changed;
}
