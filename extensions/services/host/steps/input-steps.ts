/** Finds the steps that one input takes, among all that a run without faults took. */

import type { Step } from "../../../../src/scenario/applications/effects-schema.ts";
import type { Micros } from "../../../../src/sim/index.ts";
import { groupBy } from "../../../../src/util/group-by.ts";
import { inputsIn } from "../comparison/end-state.ts";
import type { Item } from "../effects/items.ts";
import type { TakenStep } from "./step-log.ts";

/** A step that an input takes more often is a loop, whose further rounds add nothing. */
const MOST_ROUNDS = 3;

export const stepKey = ({ application, kind, place }: Step): string =>
  `${application} ${kind} ${place}`;

/** The load of so many `inputs` started at `from`. The steps are in order within each application. */
export function inputSteps(taken: readonly TakenStep[], from: Micros, inputs: number): Step[] {
  const ofLoad = taken.filter(({ began }) => began >= from);
  const firsts = [...groupBy(ofLoad, stepKey).values()].flatMap((all) => {
    const rounds = inputs === 0 ? 1 : Math.round(all.length / inputs);
    return all
      .slice(0, all[0].kind === "fetch" ? 1 : Math.min(Math.max(1, rounds), MOST_ROUNDS))
      .map(({ application, kind, place, began }, i) => ({
        began,
        step: { application, kind, place, ...(i > 0 && { nth: i + 1 }) },
      }));
  });
  const steps = firsts.sort((a, b) => a.began - b.began).map(({ step }) => step);
  return [...groupBy(steps, ({ application }) => application).values()].flat();
}

/** The types and statuses of the records with which a step's inputs arrived, such as `type=refund`. */
export function inputTypesOf({ inputs = [] }: TakenStep, items: readonly Item[]): string[] {
  return inputs.flatMap((input) => {
    const [first] = items
      .filter((item) => item.kind === "record" && inputsIn(item, [input]).length > 0)
      .sort((a, b) => (a.at ?? 0) - (b.at ?? 0));
    return Object.entries(first?.labels ?? {}).map(
      ([path, text]) => `${path.replace(/^value\./, "")}=${text}`,
    );
  });
}

/** Each type of input may reach the same table or endpoint through its own code, which has to fail too. */
export function stepsByType(taken: readonly TakenStep[], items: readonly Item[]): Step[] {
  const served = taken.filter(({ server, inputs }) => server !== undefined && inputs?.length === 1);
  return [...groupBy(served, stepKey).values()].flatMap((all) => {
    const [{ application, kind, place }] = all;
    const types = all.map((step) => inputTypesOf(step, items));
    return [...new Set(types.flat())]
      .filter((type) => types.some((own) => own.length > 0 && !own.includes(type)))
      .map((when) => ({ application, kind, place, when }));
  });
}
