/** Lays out the answer of `trial explore` for a quorum. */

import { isKnownBug } from "../../explore/engine/answer.ts";
import { searchedSentence, variantSentence } from "../../explore/engine/answer-text.ts";
import { isAboutAvailability, outageSentences } from "../../explore/quorum/outages/outage-text.ts";
import type { QuorumAnswer } from "../../explore/quorum/quorum-answer.ts";
import {
  mainQuorumCounterexample,
  QUORUM_FAULTS,
  quorumHeadline,
  quorumLeftOutBriefly,
  quorumQuestionSentence,
  quorumSentences,
} from "../../explore/quorum/quorum-text.ts";
import { quorumStepTable } from "../../trial/steps/quorum/quorum-step-table.ts";
import { field, items } from "../../ui/report/terminal/fields.ts";
import type { Paint } from "../../ui/report/terminal/text.ts";
import { plural } from "../../util/numbers.ts";
import {
  commandsOf,
  headlineLines,
  leadingTrial,
  reachLines,
  trialLines,
  warningLines,
} from "./explore-screen.ts";

export function quorumAnswerLines(
  answer: QuorumAnswer,
  colors: Paint,
  isVerbose: boolean,
): string[] {
  const { mode, servers, writes, variant } = answer;
  const main = mainQuorumCounterexample(answer);
  const scope = `${plural(servers, "server")} and ${plural(writes, "write")}`;
  const bound = reachLines(answer, {
    faults:
      QUORUM_FAULTS[mode] +
      (answer.outageScope === null ? "" : ". In the search for outages, each kill is a fault too"),
    briefly: quorumLeftOutBriefly(answer),
    isVerbose,
  });
  const headline = quorumHeadline(answer);
  const rows = [
    ...answer.rows.concat(answer.outages ?? []),
    { counterexamples: answer.sample?.harms ?? [] },
  ];
  return [
    ...headlineLines(answer, headline, colors),
    ...(main === undefined || main.steps.length === 0
      ? []
      : [...quorumStepTable(main, mode).map((line) => ` ${line}`.trimEnd()), ""]),
    ...warningLines(answer),
    ...(isAboutAvailability(answer) ? [] : items("Quorum", quorumSentences(answer))),
    ...items("Outages", outageSentences(answer)),
    ...trialLines(answer, headline),
    ...(variant?.decisions.length ? [field("Your variant", variantSentence(variant))] : []),
    field("Question", quorumQuestionSentence(answer)),
    field("Searched", searchedSentence(answer, scope)),
    ...(main === undefined || isKnownBug(main) || isVerbose ? bound : []),
    "",
    ...commandsOf(rows, main ?? leadingTrial(answer, headline), false),
  ];
}
