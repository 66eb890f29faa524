/** Reports the answers of `trial explore` to CI, as `run` reports a trial. */
import type { UntestedRequirement } from "../../scenario/requirement.ts";
import type { Status, Verdict } from "../../trial/status.ts";
import { type Case, labelOf, reportFailures } from "../campaign/ci-output.ts";
import type { Io } from "../io.ts";
import { printerOf } from "../output.ts";

export interface SearchCase extends Pick<Case, "name" | "file" | "wallMs" | "command"> {
  readonly verdict: Verdict;
  readonly untested?: readonly UntestedRequirement[];
  readonly headline: string;
}

export const STATUS_OF_VERDICT: { readonly [Name in Verdict]: Status } = {
  held: "passed",
  violated: "violated",
  unknown: "inconclusive",
};

export function reportSearches(
  searches: readonly SearchCase[],
  { junit, json }: { readonly junit?: string; readonly json?: boolean },
  io: Io,
): void {
  const cases = searches.map(({ verdict, headline, untested = [], ...search }) => ({
    ...search,
    failures: verdict === "held" ? [] : [headline, ...untested.map(({ remedy }) => remedy)],
    status: STATUS_OF_VERDICT[verdict],
    headline: `${labelOf(STATUS_OF_VERDICT[verdict], { isSearch: true })}  ${headline}`,
  }));
  reportFailures(cases, junit, printerOf(io, json === true), io);
}
