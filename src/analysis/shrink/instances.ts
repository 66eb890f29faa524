/**
 * Removes application instances. One of each is kept, because an application that never ran cannot
 * have failed.
 */
import { applicationNames } from "../../scenario/facts.ts";
import { namesIn, withScenario } from "./case.ts";
import { type Best, type Search, tryCase } from "./search.ts";

export function* cutInstances(best: Best): Search {
  let changed = false;
  for (const place of best.case.scenario.apps.keys()) {
    for (;;) {
      const { apps, faults } = best.case.scenario;
      const last = applicationNames(best.case.scenario, place).at(-1) as string;
      const isStruck = faults.some((fault) => namesIn(fault).includes(last));
      if (isStruck || (apps[place]?.count ?? 1) === 1) break;
      const fewer = apps.map((app, i) => (i === place ? { ...app, count: app.count - 1 } : app));
      if (!(yield* tryCase(withScenario(best.case, { apps: fewer })))) break;
      changed = true;
    }
  }
  return changed;
}
