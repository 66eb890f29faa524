/** Words the bound and the premise of an answer for a partition. */
import type { StepKind } from "../../scenario/steps/steps.ts";
import { groupBy } from "../../util/group-by.ts";
import { plural } from "../../util/numbers.ts";
import type { AnswerRow, Damage } from "../engine/answer.ts";
import { listPhrase } from "../engine/answer-text.ts";
import { OUTAGES } from "./harms/outage-harms.ts";
import type { Answer } from "./partition-answer.ts";
import { splitOf } from "./placements.ts";
import { damageOf, hasLastingFaults, mostOfKind, standsFor } from "./rules/premise.ts";
import { mostReassignments } from "./rules/reassignments.ts";
import { TIMEOUT_MOVE_KINDS } from "./rules/timeout-moves.ts";

export function decidingRows({ rows }: Answer): AnswerRow[] {
  return rows.filter(({ decides }) => decides);
}

export function exhaustedIn(rows: readonly AnswerRow[]): number {
  return Math.min(
    ...rows.map(({ exhausted, isComplete }) => (isComplete ? Number.POSITIVE_INFINITY : exhausted)),
  );
}

export function boundPhrase(faults: number): string {
  return Number.isFinite(faults) ? `up to ${plural(faults, "fault")}` : "any number of faults";
}

/** Such as "up to 3 faults (only kill; 2 if leadership moves back)". */
export function overallBound(
  answer: Answer,
  faults: number = exhaustedIn(decidingRows(answer)),
): string {
  const { timeouts, premise } = answer;
  const { reassign: _, ...limits } = premise.atMost;
  const reassignments = mostReassignments(premise);
  const untimed = untimedFaults(answer);
  const notes = [
    ...(premise.only === null
      ? premise.added.filter((word) => word !== "reassign").map((word) => `including ${word}`)
      : [`only ${listPhrase(premise.only)}`]),
    ...lowerBounds(answer, faults),
    ...Object.entries(limits).map(([word, most]) => `at most ${most} ${word}`),
    ...(timeouts.decides && untimed.length > 0
      ? [`${listPhrase(untimed)} without lost requests or timeouts`]
      : []),
  ];
  const others = reassignments > 0 ? ` and ${plural(reassignments, "reassignment")}` : "";
  return boundPhrase(faults) + others + (notes.length > 0 ? ` (${notes.join("; ")})` : "");
}

/** The kinds of fault that the user has named, and that the search with timeouts lacks. */
export function untimedFaults({ premise }: Answer): string[] {
  return (premise.only ?? premise.added).filter(
    (word) => word !== "lose-response" && !TIMEOUT_MOVE_KINDS.some((kind) => standsFor(word, kind)),
  );
}

/** The events with which a sequence has fewer than `faults`. */
function lowerBounds({ timeouts, faultsWithRebalances }: Answer, faults: number): string[] {
  const bounds = [
    { event: "writes time out", most: timeouts.decides ? timeouts.exhausted : faults },
    { event: "leadership moves back", most: faultsWithRebalances ?? faults },
  ].filter(({ most }) => most < faults);
  return [...groupBy(bounds, ({ most }) => most)].map(
    ([most, alike]) =>
      `${most} if ${listPhrase(
        alike.map(({ event }) => event),
        "or",
      )}`,
  );
}

export function asLongAs(conditions: readonly string[]): string {
  return conditions.length === 0 ? "" : `, as long as ${listPhrase(conditions)}`;
}

/** A rack or a broker that stays down could take a server of the quorum with it. */
export function provisoOf(answer: Answer): string {
  const allows = (damage: Damage): boolean =>
    decidingRows(answer).some((row) => row.damage === damage);
  const needsQuorum =
    answer.premise.added.includes("rack") || answer.harms.includes(OUTAGES.writes.name);
  const needsPlacement =
    (answer.premise.added.includes("rack") || answer.harms.includes("property")) &&
    new Set(answer.racks).size > 1;
  const ofCluster = [
    ...(needsPlacement ? [`the replicas are split ${splitOf(answer.racks)} over the racks`] : []),
    ...(needsQuorum ? ["the quorum survives"] : []),
    ...answer.provisos,
  ];
  // No row has both kinds of damage.
  if (allows("power-off") && allows("wipe-disk"))
    return asLongAs([...ofCluster, "no sequence has both a power loss and a lost disk"]);
  if (answer.premise.only !== null) return asLongAs(ofCluster);
  if (allows("power-off")) return asLongAs(["no disk is lost", ...ofCluster]);
  return asLongAs([
    allows("wipe-disk") ? "no broker loses power" : "none destroys data",
    ...ofCluster,
  ]);
}

/** Only these faults leave a broker down. */
const CRASHES: readonly StepKind[] = ["kill", "stop", "power-off", "wipe-disk"];

/** No more brokers or racks than a search with that many faults can have taken down. */
function mostDown(answer: Answer, faults: number): number {
  const { premise } = answer;
  const crashes = premise.added.includes("rack") ? ["kill-rack" as const] : CRASHES;
  const possible = [...crashes, "hang-disk" as const]
    .filter((kind) => decidingRows(answer).some(({ damage }) => damage === damageOf(kind)))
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
export function assumptionsOf({ assumed, settings, mode }: Answer): string[] {
  const values = listPhrase(assumed.map((key) => `${key}=${settings[key]}`));
  return [
    ...(assumed.length > 0 ? [`${values}, where Kafka's default is 1`] : []),
    `the ${mode === "kraft" ? "KRaft" : "ZooKeeper"} quorum survives`,
  ];
}
