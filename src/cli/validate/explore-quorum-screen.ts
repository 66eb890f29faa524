/** Summarizes the answer of `trial explore` for a quorum. */

import { isKnownBug } from "../../explore/engine/answer.ts";
import { searchedSentence } from "../../explore/engine/answer-text.ts";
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
import { sampleSentences } from "../../explore/sample/tried-text.ts";
import { quorumStepTable } from "../../trial/steps/quorum/quorum-step-table.ts";
import { plural } from "../../util/numbers.ts";
import {
  type AnswerSummary,
  causeRow,
  commandsOf,
  commonRows,
  leadingTrial,
  openingOf,
  reachRows,
} from "./explore-screen.ts";

export function quorumSummary(answer: QuorumAnswer, isVerbose: boolean): AnswerSummary {
  const { verdict, mode, servers, writes, rows, outages, sample } = answer;
  const main = mainQuorumCounterexample(answer);
  const scope = `${plural(servers, "server")} and ${plural(writes, "write")}`;
  const kills =
    answer.outageScope === null ? "" : ". In the search for outages, each kill is a fault too";
  // The bound in the headline means little without what counts as a fault.
  const searched = `orders of elections, messages and crashes with ${plural(writes, "write")}. It counts a fault ${QUORUM_FAULTS[mode]}${kills}`;
  const bound = reachRows(answer, isVerbose, quorumLeftOutBriefly(answer));
  const headline = quorumHeadline(answer);
  const leading = main ?? leadingTrial(answer, headline);
  // The headline of a pass has the bound of its row.
  const hasNews = isVerbose || verdict !== "held" || rows.some(({ ofKafka }) => ofKafka.length > 0);
  const isAboutOutages = isAboutAvailability(answer);
  return {
    ...openingOf(answer, headline),
    steps: main?.steps.length ? quorumStepTable(main, mode) : [],
    rows: [
      causeRow(leading),
      { label: "Quorum", lines: hasNews && !isAboutOutages ? quorumSentences(answer) : [] },
      { label: "Outages", lines: hasNews || !isAboutOutages ? outageSentences(answer) : [] },
      ...commonRows(answer, isVerbose),
      {
        label: "Searched",
        lines: [searched, ...(isVerbose ? [searchedSentence(answer, scope)] : [])],
      },
      { label: "Tried", lines: sampleSentences(answer, headline) },
      { label: "Settings", lines: [quorumQuestionSentence(answer)] },
      ...(main === undefined || isKnownBug(main) || isVerbose ? bound : []),
    ],
    commands: commandsOf(
      [...rows.concat(outages ?? []), { counterexamples: sample?.harms ?? [] }],
      leading,
      false,
    ),
  };
}
