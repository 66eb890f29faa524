/** The rows of an answer for each harm to records: the fewest faults that do it, and its causes. */

import type { SummaryRow } from "../../analysis/summary/row.ts";
import { waiversOf } from "../../checks/waivers/table.ts";
import { type Counterexample, isKnownBug, isOutage } from "../../explore/engine/answer.ts";
import { listPhrase } from "../../explore/engine/answer-text.ts";
import type { Answer } from "../../explore/partition/partition-answer.ts";
import { ROW_LABELS, violationOf, withinPremise } from "../../explore/partition/partition-text.ts";
import { rulesOf } from "../../explore/partition/pass-text.ts";
import { distinctBy } from "../../util/group-by.ts";
import { plural } from "../../util/numbers.ts";

type Found = Pick<Counterexample, "faults" | "cause"> & Partial<Omit<Counterexample, "harm">>;

export function recordHarmRows(answer: Answer): SummaryRow[] {
  const { sample } = answer;
  const all = [...withinPremise(answer), ...(sample?.harms ?? [])].sort(
    (a, b) => a.faults - b.faults,
  );
  const rules = rulesOf(answer);
  const rows = rules.map(({ name, label }) => {
    const found: Found[] = all.filter(({ harm }) => harm === name);
    const lines = distinctBy(found, ({ cause }) => cause).map(
      (one) => `${countOf(one)}${damageIn(one, answer)}: ${causeOf(one)}`,
    );
    return { label, lines };
  });
  // A sequence ends at its first harm, and a search at its worst.
  const hasEnded = violationOf(answer) || (sample?.found?.decides && !isOutage(sample.found));
  const open = rules.filter(({ name }) => hasEnded && all.every(({ harm }) => harm !== name));
  const nouns = listPhrase(
    open.map(({ noun }) => noun),
    "or",
  );
  const lines = open
    .slice(0, 1)
    .map(({ name }) => `${nouns}; --fail-on\u00a0${name} searches for that harm alone`);
  return [...rows, { label: "Not found", lines }];
}

function damageIn({ steps = [] }: Found, { rows }: Answer): string {
  const names = rows
    .filter(({ damage }) => damage !== "none" && steps.some(({ step }) => step.startsWith(damage)))
    .map(({ damage }) => ROW_LABELS[damage].toLowerCase());
  return names.length === 0 ? "" : `, with ${names.join(" and ")}`;
}

function countOf({ faults, mayNotBeShortest, steps }: Found): string {
  const count = plural(faults, "fault");
  if (steps === undefined) return `${count} in a trial`;
  return mayNotBeShortest ? `at most ${count}` : count;
}

/** A known bug explains itself. Any other harm gets its faults, and its cause in words. */
export function causeOf(found: Found): string {
  const { cause, steps = [], hasOtherTimeouts, description = "" } = found;
  if (isKnownBug(found))
    return `bug ${cause}${hasOtherTimeouts ? ", shown with other timeouts" : ""}`;
  const faults = steps.flatMap(({ step, isFault }) => (isFault ? step : [])).join(", ");
  if (cause === null) return faults || description;
  const reason = waiversOf(cause)[0]?.reason ?? cause;
  return faults === "" ? reason : `${faults}; ${reason}`;
}
