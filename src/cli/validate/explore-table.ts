/** The table of an answer: for each harm to records, the fewest faults that do it, and its causes. */

import type { SummaryRow } from "../../analysis/summary/row.ts";
import { tableRow } from "../../analysis/summary/table.ts";
import { waiversOf } from "../../checks/waivers/table.ts";
import { type Counterexample, isKnownBug, isOutage } from "../../explore/engine/answer.ts";
import type { Answer } from "../../explore/partition/partition-answer.ts";
import {
  ROW_LABELS,
  rulesOf,
  violationOf,
  withinPremise,
} from "../../explore/partition/partition-text.ts";
import {
  boundPhrase,
  decidingRows,
  exhaustedIn,
  overallBound,
} from "../../explore/partition/premise-text.ts";
import { screenWidth, wrap } from "../../ui/report/terminal/text.ts";
import { distinctBy, groupBy } from "../../util/group-by.ts";

type Found = Pick<Counterexample, "faults" | "cause"> & Partial<Omit<Counterexample, "harm">>;

const FIRST_HEADING = "Fewest faults";

/** The second column has the kinds of damage that do not decide the verdict, if they have news. */
export function faultTable(answer: Answer): SummaryRow {
  const rules = rulesOf(answer);
  const deciding = decidingRows(answer).filter(({ damage }) => damage !== "none");
  const others = answer.rows.filter(({ decides }) => !decides);
  const hasNews =
    answer.verdict === "held" || rules.some(({ name }) => withDamage(answer, name).length > 0);
  const namesOf = (rows: Answer["rows"]): string =>
    rows.map(({ damage }) => ROW_LABELS[damage].toLowerCase()).join(" or ");
  const headings = [
    deciding.length === 0 ? ROW_LABELS.none : `With or without ${namesOf(deciding)}`,
    ...(others.length > 0 && hasNews
      ? [`With ${namesOf(others)} (not\u00a0in\u00a0the\u00a0verdict)`]
      : []),
  ];
  const room = screenWidth() - FIRST_HEADING.length - 3 * (headings.length + 1);
  const widths = headings.length === 1 ? [room] : [Math.ceil(0.55 * room), Math.floor(0.45 * room)];
  const cellOf = (texts: readonly string[], width: number): string =>
    texts.map((text) => wrap(text, width, 0).replaceAll("\n", "\n ")).join("\n");
  const cells = rules.map(({ name, label }) => [
    label,
    ...widths.map((width, i) =>
      cellOf((i === 0 ? withinQuestion : outsideQuestion)(answer, name), width),
    ),
  ]);
  const columns = [FIRST_HEADING, ...headings.map((text, i) => wrap(text, widths[i] ?? room, 0))];
  return tableRow({ columns: columns.map((heading) => [heading, "left"]), cells });
}

function withinQuestion(answer: Answer, harm: string): string[] {
  const { variant, sample, timeouts } = answer;
  const found: Found[] = [...withinPremise(answer), ...(sample?.harms ?? [])]
    .filter((one) => one.harm === harm)
    .sort((a, b) => a.faults - b.faults);
  if (found.length > 0)
    return distinctBy(found, ({ cause }) => cause).map(
      (one) => `${countOf(one)}${damageIn(one, answer)}: ${causeOf(one)}`,
    );
  // A sequence ends at its first harm, and a search at its worst.
  if (violationOf(answer) || (sample?.found?.decides && !isOutage(sample.found)))
    return [`not found; --fail-on\u00a0${harm} searches for it alone`];
  if (exhaustedIn([...decidingRows(answer), timeouts]) < 0) return ["not known"];
  return [`none${variant === null ? "" : " from your variant"} with ${overallBound(answer)}`];
}

/** The heading says that damage to disks is optional, so a counterexample that has some says so. */
function damageIn({ steps = [] }: Found, answer: Answer): string {
  const names = decidingRows(answer)
    .filter(({ damage }) => damage !== "none" && steps.some(({ step }) => step.startsWith(damage)))
    .map(({ damage }) => ROW_LABELS[damage].toLowerCase());
  return names.length === 0 ? "" : `, with ${names.join(" and ")}`;
}

/** The counterexamples that need damage which is outside the question. */
export function withDamage(answer: Answer, harm: string): (Counterexample & { damage: string })[] {
  const known = withinPremise(answer).filter((found) => found.harm === harm);
  return answer.rows
    .filter(({ decides }) => !decides)
    .flatMap(({ counterexamples, damage }) =>
      counterexamples.map((found) => ({ ...found, damage })),
    )
    .filter(
      (found) =>
        found.harm === harm &&
        !known.some(({ cause, faults }) => cause === found.cause && faults <= found.faults),
    )
    .sort((a, b) => a.faults - b.faults);
}

function outsideQuestion(answer: Answer, harm: string): string[] {
  const found = withDamage(answer, harm);
  const rows = answer.rows.filter(({ decides }) => !decides);
  if (found.length > 0) {
    return [...groupBy(found, (one) => `${countOf(one)} ${one.cause}`).values()].map((alike) => {
      const [first] = alike;
      const proviso = first.faults > 1 ? " without timeouts" : "";
      const damages = alike.map(({ damage }) => damage).join(" or ");
      const cause = first.cause === null ? "" : `: ${causeOf({ ...first, steps: [] })}`;
      return `${countOf(first)}${proviso}, with ${damages}${cause}`;
    });
  }
  if ([...withinPremise(answer), ...(answer.sample?.harms ?? [])].some((one) => one.harm === harm))
    return ["also possible"];
  if (rows.some(({ counterexamples }) => counterexamples.some((one) => !isKnownBug(one))))
    return ["not found"];
  const bound = exhaustedIn(rows);
  return [bound < 0 ? "not known" : `none with ${boundPhrase(bound)} and no timeouts`];
}

function countOf({ faults, mayNotBeShortest, steps }: Found): string {
  if (steps === undefined) return `${faults} in a trial`;
  return mayNotBeShortest ? `at most ${faults}` : String(faults);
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
