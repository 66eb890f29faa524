/** Gives a comparison's counts their volumes if they include existing data, whose batches mean little to users. */
import type { TwinResult } from "../../campaign/twins/twin-job.ts";
import { outcomesIn } from "../../trial/failure/scope.ts";
import type { Sought } from "../../trial/failure/sought.ts";
import { figuresOf, RECORD_FIGURES } from "../../trial/outcome/harm-names.ts";
import { type Amount, amountIn, sumAmounts } from "../../trial/volume.ts";

type Reruns = readonly TwinResult[];

interface Amounts {
  readonly amounts?: readonly [before: Amount, after: Amount];
}

/** Takes the worst rerun of each side. */
export function amountsOfHarm({ about, scope }: Sought, old: Reruns, fresh: Reruns): Amounts {
  const figures = about === undefined ? [] : figuresOf(about);
  const worst = (reruns: Reruns): Amount | undefined =>
    ascending(
      reruns
        .flatMap(({ outcome }) => outcomesIn(scope, outcome))
        .map((outcome) => sumAmounts(figures.map((figure) => amountIn(outcome, figure)))),
    ).at(-1);
  return ifOfExisting(worst(old), worst(fresh));
}

/** Takes the median of each side. */
export function amountsOfMeasure(measure: string, old: Reruns, fresh: Reruns): Amounts {
  const figure = RECORD_FIGURES.find((name) => name === measure);
  if (figure === undefined) return {};
  const median = (reruns: Reruns): Amount | undefined =>
    ascending(reruns.map(({ outcome }) => amountIn(outcome, figure)))[reruns.length >> 1];
  return ifOfExisting(median(old), median(fresh));
}

function ascending(amounts: readonly Amount[]): Amount[] {
  return amounts.toSorted((a, b) => a.records - b.records);
}

function ifOfExisting(before: Amount | undefined, after: Amount | undefined): Amounts {
  const hasExisting = (before?.volume?.existing ?? after?.volume?.existing) !== undefined;
  return before && after && hasExisting ? { amounts: [before, after] } : {};
}
