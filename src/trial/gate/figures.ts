/** The figure of each condition, which every command shows beside its decision. */
import { conditionKind } from "../conditions/index.ts";
import { brokenBy, type FailOnInput, parseFailOn } from "../failure/conditions.ts";
import { conditionsIn } from "../failure/requirements.ts";
import { measuredIn } from "../failure/scope.ts";
import type { ConditionFigure } from "./decide.ts";

/** Leaves out the conditions for which the trial has no figure. */
export function conditionFigures(
  failOn: readonly string[] | undefined,
  trial: FailOnInput,
): ConditionFigure[] {
  const { verdict, outside, outcome, followed, znodes } = trial;
  if (outcome === null) return [];
  const whole = {
    ...{ verdict, outside, outcome },
    ...(followed && { followed }),
    ...(znodes && { znodes }),
  };
  return conditionsIn(failOn).flatMap((condition) => {
    const parsed = parseFailOn(condition);
    if (parsed === null) return [];
    const kind = conditionKind(parsed);
    const isExceeded = brokenBy(parsed, trial) !== null;
    const figures = measuredIn(parsed.scope, whole).flatMap((own) => {
      const figure = kind.figure(parsed, own);
      return figure === null
        ? []
        : { condition, figure, amount: kind.amount(parsed, own), isExceeded };
    });
    return figures.length === 0 ? [] : figures.reduce(worseFigure);
  });
}

/** The words decide a tie, so that the order of the trials does not. */
export function worseFigure(a: ConditionFigure, b: ConditionFigure): ConditionFigure {
  const excess = Number(b.isExceeded) - Number(a.isExceeded) || b.amount - a.amount;
  return excess > 0 || (excess === 0 && b.figure > a.figure) ? b : a;
}
