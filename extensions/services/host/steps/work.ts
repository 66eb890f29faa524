/** Counts what an application read and wrote, from the steps that it took. */

import { isLookup } from "../../../../src/scenario/applications/crashes.ts";
import {
  type ApplicationWork,
  type Counts,
  summed,
} from "../../../../src/trial/applications/work.ts";
import type { TakenStep } from "./step-log.ts";

export function workOf(name: string, taken: readonly TakenStep[]): ApplicationWork {
  const counts = (kind: TakenStep["kind"]): Counts =>
    summed(
      taken
        .filter((step) => step.application === name && step.kind === kind && step.tookEffect)
        .filter((step) => !isLookup(step))
        .flatMap(({ place, tables = [], records = 1 }) =>
          (tables.length > 0 ? tables : [place]).map((target) => [target, records] as const),
        ),
    );
  const [read, written] = [counts("fetch"), counts("send")];
  return { name, read, written, changed: counts("write"), called: counts("call") };
}
