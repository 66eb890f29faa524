/** Words the bound and the premise of an answer for a partition. */
import type { StepKind } from "../../scenario/steps/steps.ts";
import { plural } from "../../util/numbers.ts";
import { listPhrase } from "../engine/answer-text.ts";
import type { Answer } from "./partition-answer.ts";
import { damageOf, hasLastingFaults, mostOfKind, standsFor } from "./rules/premise.ts";
import { TIMEOUT_MOVE_KINDS } from "./rules/timeout-moves.ts";

export function boundPhrase(faults: number): string {
  return `up to ${plural(faults, "fault")}`;
}

/** The kinds of fault that the user has named, and that the search with timeouts lacks. */
export function untimedFaults({ premise }: Answer): string[] {
  return (premise.only ?? premise.added).filter(
    (word) => word !== "lose-response" && !TIMEOUT_MOVE_KINDS.some((kind) => standsFor(word, kind)),
  );
}

/** Only these faults leave a broker down. */
const CRASHES: readonly StepKind[] = ["kill", "stop", "power-off", "wipe-disk"];

/** No more brokers or racks than a search with that many faults can have taken down. */
function mostDown(answer: Answer, faults: number): number {
  const { premise } = answer;
  const crashes = premise.added.includes("rack") ? ["kill-rack" as const] : CRASHES;
  const possible = [...crashes, "hang-disk" as const]
    .filter((kind) => answer.rows.some(({ damage }) => damage === damageOf(kind)))
    .reduce((total, kind) => total + mostOfKind(premise, kind), 0);
  return Math.min(answer.down, faults, possible);
}

export function downPhrase(answer: Answer, faults: number): string {
  const down = mostDown(answer, faults);
  if (down <= 0) return "once every fault has healed";
  const unit = answer.premise.added.includes("rack") ? "rack" : "broker";
  const state = hasLastingFaults(answer.premise) ? "down, cut off or hung" : "down";
  return down === 1
    ? `while 1 ${unit} stays ${state}`
    : `while up to ${down} ${unit}s stay ${state}`;
}

/** Like `downPhrase`, for a headline, which must be true by itself. */
export function healingPhrase(answer: Answer, faults: number): string {
  const others = mostDown(answer, faults) > 0 ? " and all other faults heal" : "";
  return downPhrase(answer, faults) + others;
}

/** Both settings that a search may assume have the default 1. */
export function assumptionsOutsideSearch(answer: Answer): string[] {
  const { assumed, settings, mode, quorumAtRisk } = answer;
  const values = listPhrase(assumed.map((key) => `${key}=${settings[key]}`));
  return [
    ...(assumed.length > 0 ? [`${values}, where Kafka's default is 1`] : []),
    quorumAtRisk === null
      ? `a majority of the ${mode === "kraft" ? "controllers" : "ZooKeeper servers"} survives`
      : `${quorumAtRisk}, whose loss only the trials include`,
  ];
}

export function assumptionsOf(answer: Answer): string {
  const { provisos } = answer;
  return [
    ...assumptionsOutsideSearch(answer),
    ...(provisos.length > 0 ? [`in the search, ${listPhrase(provisos)}`] : []),
  ].join("; ");
}
