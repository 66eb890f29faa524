/** Formats the parts of a quorum's answer as sentences and tables. */

import { ZOOKEEPER_RELEASE } from "../../model/zookeeper/config.ts";
import type { Quorum } from "../../scenario/steps/quorum-steps.ts";
import { plural } from "../../util/numbers.ts";
import { isKnownBug } from "../engine/answer.ts";
import { unrefutedHeadline } from "../engine/answer-text.ts";
import { isAboutAvailability, outageBound } from "./outages/outage-text.ts";
import type { QuorumAnswer, QuorumCounterexample } from "./quorum-answer.ts";
import { serversIn } from "./quorum-question.ts";

export const QUORUM_FAULTS: { readonly [Name in Quorum]: string } = {
  zookeeper:
    "each time that a leader loses its connections or its power. Restarts and a follower's lost connections are not limited",
  kraft:
    "each time that a controller times out and becomes a candidate. Restarts and lost messages are not limited",
};

/** The counterexample that makes the verdict `violated`, if there is one. */
export function mainQuorumCounterexample({
  rows,
  outages,
}: QuorumAnswer): QuorumCounterexample | undefined {
  return violationIn(rows) ?? (outages?.decides ? outages.counterexamples[0] : undefined);
}

function violationIn([row]: QuorumAnswer["rows"]): QuorumCounterexample | undefined {
  return row?.counterexamples.find(({ isTolerated }) => !isTolerated);
}

export function quorumHeadline(answer: QuorumAnswer): string {
  const { rows, outages, variant, mode, servers } = answer;
  const main = violationIn(rows);
  if (main !== undefined)
    return isKnownBug(main) ? `${main.description} (known bug ${main.cause})` : main.description;
  if (isAboutAvailability(answer))
    return unrefutedHeadline(
      answer,
      `${serversIn(mode, servers)} can still commit a write ${outageBound(answer)}`,
    );
  const recovery = outages?.decides ? `, and it adds no lasting outage ${outageBound(answer)}` : "";
  const bound = `with ${serversIn(mode, servers)} and up to ${plural(rows[0]?.exhausted ?? 0, "fault")}`;
  return unrefutedHeadline(
    answer,
    `${bound}, ${variant === null ? "the quorum" : "your variant"} undoes no commit${recovery}`,
  );
}

/** One sentence for each counterexample, and one for the bound unless the search has ended at one. */
export function quorumSentences({ rows: [row], variant, mode }: QuorumAnswer): string[] {
  const { counterexamples = [], ofKafka = [], exhausted = -1 } = row ?? {};
  const describe = ({ harm, faults, steps, cause }: QuorumCounterexample): string => {
    const names = steps.filter(({ isFault }) => isFault).map(({ step }) => step);
    return `a ${harm} takes ${plural(faults, "fault")}: ${names.join(", ")}${cause ? ` (${cause})` : ""}`;
  };
  const harm = `${counterexamples.length > 0 ? "other " : ""}harm${variant === null ? "" : " from your variant"}`;
  const bound =
    exhausted < 0 ? "no bound was finished" : `no ${harm} with up to ${plural(exhausted, "fault")}`;
  const hasStopped = !counterexamples.every(isKnownBug) && counterexamples[0]?.harm !== "loss";
  const owner = mode === "kraft" ? "Kafka's own" : "ZooKeeper's own";
  return [
    ...counterexamples.map(describe),
    ...(counterexamples.every(isKnownBug) ? [bound] : []),
    ...(hasStopped
      ? ["the search has stopped there, and more faults may lose an acknowledged write"]
      : []),
    ...ofKafka.map((found) => `${owner}: ${describe(found)}`),
  ];
}

export function quorumQuestionSentence({ mode, kafka, servers }: QuorumAnswer): string {
  return mode === "kraft"
    ? `the KRaft quorum of Kafka ${kafka}, with ${serversIn(mode, servers)}`
    : `ZooKeeper ${ZOOKEEPER_RELEASE}, with ${plural(servers, "server")}`;
}

export function quorumLeftOutBriefly({ leftOut: [otherSizes] }: QuorumAnswer): string {
  return `${otherSizes}, lost disks, snapshots and more`;
}
