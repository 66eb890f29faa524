/** Words the faults that an answer is about, and what its search has covered. */
import { plural } from "../../util/numbers.ts";
import { listPhrase } from "../engine/answer-text.ts";
import type { Answer } from "./partition-answer.ts";
import { splitOf } from "./placements.ts";
import { boundPhrase, untimedFaults } from "./premise-text.ts";
import { mostReassignments } from "./rules/reassignments.ts";

/** By the word of `--only` or `--also`. Any other word is the name of a step, and precedes "fault". */
const NOUNS: { readonly [word: string]: string } = {
  kill: "crash",
  stop: "shutdown",
  stall: "stall",
  "block-fetches": "stall",
  pause: "pause",
  partition: "network fault",
  "lose-response": "lost response",
  "power-off": "power loss",
  "wipe-disk": "lost disk",
  rack: "rack failure",
  "lasting-cut": "lasting cut",
};

const USUAL_WORDS = ["kill", "pause", "partition"];

/** Such as "crashes, pauses or network faults". */
export function faultKinds({ premise, rows }: Answer, isPlural: boolean = true): string {
  const nounOf = (word: string): string => {
    const noun = NOUNS[word] ?? `${word} fault`;
    return isPlural ? noun + (/(s|sh)$/.test(noun) ? "es" : "s") : noun;
  };
  const damages: string[] = rows.slice(1).map(({ damage }) => damage);
  const others = (premise.only ?? [...USUAL_WORDS, ...premise.added]).filter(
    (word) => word !== "reassign" && !damages.includes(word) && premise.atMost[word] !== 0,
  );
  // No sequence has both kinds of damage.
  const lossy =
    damages.length > 1 && isPlural
      ? [`either ${damages.map(nounOf).join(" or ")}`]
      : damages.map(nounOf);
  return listPhrase([...new Set(others.map(nounOf)), ...lossy], "or");
}

/** Such as "with up to 2 crashes or stalls (at most 1 stall)". */
export function faultScope(answer: Answer, faults: number): string {
  const kinds = faultKinds(answer, faults !== 1);
  const { reassign: _, ...atMost } = answer.premise.atMost;
  const limits = Object.entries(atMost).map(([word, most]) => `at most ${most} ${word}`);
  const count = mostReassignments(answer.premise);
  const reassignments = plural(count, "reassignment");
  if (faults === 0 || kinds === "")
    return count === 0 ? "without a fault" : `with up to ${reassignments} and no fault`;
  return [
    `with up to ${faults} ${kinds}`,
    ...(limits.length > 0 ? [`(${limits.join(", ")})`] : []),
    ...(count > 0 ? [`and ${reassignments}`] : []),
  ].join(" ");
}

/** The row `Searched`. A pass has its bound in the first line. */
export function searchScope(answer: Answer): string {
  const { verdict, faults, records, racks, premise, harms, timeouts } = answer;
  if (faults < 0) return "no bound was finished";
  const readsRacks = premise.added.includes("rack") || harms.includes("property");
  const untimed = timeouts.decides ? untimedFaults(answer) : [];
  return [
    `every order of writes${faults === 0 ? " and fetches" : ", fetches and faults"}`,
    ` in one partition with ${plural(records, "record")}`,
    readsRacks && new Set(racks).size > 1 ? `, split ${splitOf(racks)} over the racks` : "",
    verdict === "held" ? "" : `, with ${boundPhrase(faults)}`,
    untimed.length > 0 ? `; ${listPhrase(untimed)} only without timeouts` : "",
  ].join("");
}
