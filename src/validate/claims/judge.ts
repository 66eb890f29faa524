/** Checks claims by running their searches over many seeds and their exhibits with the stored seeds. */
import type { OutcomeSummary } from "../../campaign/results/outcome-sum.ts";
import type { TrialSummary } from "../../campaign/workers/task.ts";
import type { Claim, ClaimSearch, Exhibit } from "./claim.ts";
import { claimSource, overridesOf, scenarioPath, showExhibit, showExhibitOn } from "./exhibit.ts";
import type { Measured, MeasuredSearch } from "./measured.ts";
import { runSearches, type SearchJob, type SearchOptions } from "./search.ts";

/**
 * `false`: the claim is declared false and its exhibits confirm that. `counterexample`: a search
 * found something that the exceptions do not cover. `not shown`: an exhibit did not reproduce, or
 * no search could run. `not tried`: the model cannot test it, and the claim says why.
 */
export type ClaimVerdict =
  | "holds"
  | "holds with exceptions"
  | "false"
  | "counterexample"
  | "not shown"
  | "not tried";

export interface CheckedExhibit {
  readonly exhibit: Exhibit;
  readonly seed: string;
  /** Path of the scenario file. */
  readonly scenario: string;
  /** The requested release if the exhibit reproduces there, or null if it ran on its file's release. */
  readonly kafka: string | null;
  /** The behavior that it demonstrated, or null if it did not reproduce. */
  readonly observed: string | null;
}

export interface CheckedSearch extends MeasuredSearch {
  readonly search: ClaimSearch;
  readonly outcome: OutcomeSummary;
}

export interface JudgedClaim {
  readonly claim: Claim;
  readonly verdict: ClaimVerdict;
  /** Total trials across the claim's searches. */
  readonly trials: number;
  readonly searches: readonly CheckedSearch[];
  readonly exhibits: readonly CheckedExhibit[];
  /** Internal errors that occurred. */
  readonly errors: readonly string[];
}

/** Yields so that signals are handled, since exhibits run on the main thread. */
const turn = () => new Promise((resolve) => setImmediate(resolve));

/** If stopped early, returns only the claims that have a counterexample, without exhibits. */
export async function judgeClaims(
  requested: readonly Claim[],
  measured: Measured,
  options: SearchOptions & { readonly kafka: string },
): Promise<JudgedClaim[]> {
  const claims = requested.map((claim) => onRelease(claim, options.kafka));
  const jobs = claims.flatMap(({ searches }) => searches.map(jobOf));
  const outcomes = await runSearches(jobs, options);
  let next = 0;
  const judged: JudgedClaim[] = [];
  for (const claim of claims) {
    const errors: string[] = [];
    const searches = claim.searches.map((search) => {
      const { trials, found, error, outcome } = outcomes[next++] as (typeof outcomes)[number];
      if (error !== null) errors.push(error);
      const counterexample = found === null ? null : { seed: found.seed, observed: found.what };
      return { search, seeds: options.seeds, trials, counterexample, outcome };
    });
    const exhibits: CheckedExhibit[] = [];
    for (const exhibit of claim.exhibits) {
      await turn();
      if (options.stopped?.() === true) break;
      exhibits.push(checkExhibit(exhibit, measured, claim.kafka ?? options.kafka));
    }
    const isFound = searches.some(({ counterexample }) => counterexample !== null);
    if (options.stopped?.() === true && !isFound) continue;
    const verdict = verdictOf(claim, searches, exhibits);
    const trials = searches.reduce((sum, search) => sum + search.trials, 0);
    judged.push({ claim, verdict, trials, searches, exhibits, errors });
  }
  return judged;
}

/** Runs each search on `release` unless the search or its claim names another. */
export function onRelease(claim: Claim, release: string): Claim {
  const { kafka = release, searches } = claim;
  return { ...claim, searches: searches.map((one) => ({ ...one, set: { kafka, ...one.set } })) };
}

function checkExhibit(exhibit: Exhibit, measured: Measured, kafka: string): CheckedExhibit {
  const seed = measured.exhibits[exhibit.file]?.seed ?? "1";
  const there = showExhibitOn(exhibit, seed, kafka);
  return {
    exhibit,
    seed,
    scenario: scenarioPath(exhibit.file),
    kafka: there === null ? null : kafka,
    observed: there ?? showExhibit(exhibit, seed),
  };
}

function verdictOf(
  { truth }: Claim,
  searches: readonly MeasuredSearch[],
  exhibits: readonly CheckedExhibit[],
): ClaimVerdict {
  if (searches.some(({ counterexample }) => counterexample !== null)) return "counterexample";
  const shown =
    exhibits.every(({ observed }) => observed !== null) &&
    searches.every(({ trials }) => trials > 0);
  if (!shown) return "not shown";
  if (searches.length + exhibits.length === 0) return "not tried";
  if (truth === "false") return "false";
  return truth === "true" ? "holds" : "holds with exceptions";
}

function jobOf(search: ClaimSearch): SearchJob<string> {
  return {
    source: claimSource(search.scenario),
    overrides: overridesOf(search.set),
    judge: (trial) => counterexampleIn(trial, search),
  };
}

/** Describes how a trial contradicts a claim, or returns null. */
export function counterexampleIn(
  {
    violations,
    outside,
    goals,
    groups = [],
  }: Pick<TrialSummary, "violations" | "outside" | "goals" | "groups">,
  { checks, excused = [], never = [], groupsNever = [] }: ClaimSearch,
): string | null {
  const violation = violations.find(({ check }) => checks.some((name) => name === check));
  if (violation !== undefined) return `${violation.check}: ${violation.observed}`;
  const allowed = outside.find(
    ({ check, clause }) => checks.some((name) => name === check) && !excused.includes(clause),
  );
  if (allowed !== undefined) return `${allowed.check} (${allowed.clause}): ${allowed.observed}`;
  const goal = never.find((name) => goals.includes(name));
  if (goal !== undefined) return `reached: ${goal}`;
  for (const what of groupsNever) {
    const account = groups.find((one) => one[what] > 0);
    if (account === undefined) continue;
    const [episode] = what === "again" ? account.repeats : account.gaps;
    const how = what === "again" ? "processed again" : "skipped";
    const { topic, partition, from, description } = episode as NonNullable<typeof episode>;
    return `${account[what]} records ${how} by ${account.group}: ${topic}-${partition}@${from}: ${description}`;
  }
  return null;
}
