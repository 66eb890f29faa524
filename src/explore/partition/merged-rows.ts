/** Puts together the rows of the searches that answer one question. */

import { distinctBy } from "../../util/group-by.ts";
import { DAMAGES, isKnownBug } from "../engine/answer.ts";
import type { Found, Report, RowReport, Unconfirmed } from "../engine/report.ts";
import { hasViolation } from "../engine/verdict.ts";
import { type BugDemand, isTolerated } from "./fail-on.ts";

/** The same row from several searches. */
export function mergedRow(rows: readonly RowReport[]): RowReport {
  const first = rows[0] as RowReport;
  const all = rows.flatMap((row) => row.counterexamples);
  const shortest = all.filter(
    (found) => !all.some((other) => keyOf(other) === keyOf(found) && other.faults < found.faults),
  );
  return {
    ...first,
    exhausted: Math.min(...rows.map(({ exhausted }) => exhausted)),
    isComplete: rows.every(({ isComplete }) => isComplete),
    counterexamples: distinctBy(shortest, keyOf),
    ofKafka: distinctBy(
      rows.flatMap((row) => row.ofKafka),
      keyOf,
    ),
    unconfirmed: rows.flatMap((row) => row.unconfirmed),
  };
}

/** The searches must have the same rows. */
export function mergedRows(reports: readonly Report[]): RowReport[] {
  return (reports[0] as Report).rows.map((_, index) =>
    mergedRow(reports.map(({ rows }) => rows[index] as RowReport)),
  );
}

/**
 * Adds what further searches with the same rows have found, and keeps the bounds of `rows`. Their known bugs
 * count like those of the search with timeouts.
 */
export function withFindingsOf(
  reports: readonly Report[],
  rows: readonly RowReport[],
  demand: BugDemand,
): RowReport[] {
  return rows.map((row, index) => ({
    ...mergedRow([
      row,
      ...reports.map((report) => withTolerance(report.rows[index] as RowReport, demand)),
    ]),
    exhausted: row.exhausted,
    isComplete: row.isComplete,
  }));
}

function withTolerance(row: RowReport, demand: BugDemand): RowReport {
  const counterexamples = row.counterexamples.map((found) => ({
    ...found,
    isTolerated: isTolerated(found, demand),
  }));
  return { ...row, counterexamples };
}

function keyOf({ harm, cause }: Found): string {
  return `${harm} ${cause}`;
}

function shows({ counterexamples }: RowReport, found: Found): boolean {
  return counterexamples.some(
    (other) => keyOf(other) === keyOf(found) && other.faults <= found.faults,
  );
}

/** A known bug that does not affect the verdict is reported even if it was shown only with other timeouts. */
export function timeoutRow(rows: readonly RowReport[], demand: BugDemand): RowReport {
  const row = withTolerance(mergedRow(rows), demand);
  const confirmed = row.counterexamples;
  const isDoubt = ({ untimed }: Unconfirmed): boolean =>
    untimed === null || !isTolerated(untimed, demand);
  // A further path to a harm that the row has already would change no statement of the answer.
  const addsTo = (shown: readonly Found[], path: Unconfirmed): boolean =>
    !shown.some(
      (found) =>
        found.harm === path.harm &&
        found.faults <= path.faults &&
        !(found.isTolerated && path.untimed !== null && isDoubt(path)),
    );
  const open = row.unconfirmed.filter((path) => addsTo(confirmed, path));
  const untimed = open
    .filter((path) => !isDoubt(path))
    .map((path) => ({ ...(path.untimed as Found), isTolerated: true, hasOtherTimeouts: true }));
  return {
    ...row,
    counterexamples: distinctBy([...confirmed, ...untimed], keyOf),
    unconfirmed: open.filter((path) => isDoubt(path) && addsTo(untimed, path)),
  };
}

/**
 * A path is no doubt if a timeout cuts it short, and the search with timeouts has shown the same known bug.
 * A violation is always in one of these rows too, because programs look for it there.
 */
export function besideTimeouts(rows: readonly RowReport[], timeouts: RowReport): RowReport[] {
  const violations = rows.some(hasViolation)
    ? []
    : timeouts.counterexamples.filter((found) => !found.isTolerated);
  return rows.map((row) => {
    const added = violations.filter(({ steps }) =>
      steps.every(({ step }) =>
        DAMAGES.every((damage) => damage === row.damage || !step.startsWith(damage)),
      ),
    );
    return {
      ...row,
      counterexamples: [...row.counterexamples, ...added],
      unconfirmed: row.unconfirmed.filter(
        ({ untimed }) => !(untimed && isKnownBug(untimed) && shows(timeouts, untimed)),
      ),
    };
  });
}
