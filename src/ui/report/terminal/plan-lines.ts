/** What breaks, before the trial begins: the faults of the scenario and what the nemesis drew. */
import type { NemesisDraw, NemesisDrawn } from "../../../faults/nemesis.ts";
import type { FaultPlan } from "../../../faults/plan.ts";
import { formatFault, roughDuration } from "../../../faults/written.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { field, items } from "./fields.ts";
import { plural } from "./text.ts";

/** `verbose`: all that was drawn for each kind of fault and each moment. */
export function planLines(
  scenario: Scenario,
  nemesis: NemesisDraw | null,
  verbose: boolean,
): string[] {
  const lines = scenario.faults.map((fault, i) =>
    field(i === 0 ? "faults" : "", formatFault(fault)),
  );
  if (nemesis !== null) {
    const words = verbose ? everyRate(nemesis.drawn) : ratesInShort(nemesis.drawn, scenario);
    lines.push(...items("nemesis", words));
  }
  if (lines.length === 0) lines.push(field("faults", "none"));
  return lines;
}

function everyRate(drawn: readonly NemesisDrawn[]): string[] {
  const words = drawn.flatMap(({ kind, enabled, description, count }) => {
    const number = count > 0 ? `, ${plural(count, "fault")} planned` : "";
    return enabled ? [`${kind}: ${description}${number}`] : [];
  });
  if (words.length === 0) words.push("draws nothing");
  const off = drawn.filter(({ enabled }) => !enabled);
  if (off.length > 0) words.push(`off: ${names(off)}`);
  return words;
}

const MOMENT = "when ";

/** Kinds by how often they strike, then the dangerous moments. */
function ratesInShort(drawn: readonly NemesisDrawn[], { nemesis }: Scenario): string[] {
  const kinds = drawn.filter(({ kind }) => !kind.startsWith(MOMENT));
  const on = kinds.filter(({ enabled }) => enabled);
  const off = kinds.filter(({ enabled }) => !enabled);
  const means = [...new Set(on.flatMap(({ every }) => every ?? []))].sort((a, b) => a - b);
  const rates = means.map(
    (mean) => `every ${roughDuration(mean)} ${names(on.filter(({ every }) => every === mean))}`,
  );
  if (off.length > 0) rates.push(`off: ${names(off)}`);
  const others = [
    ...momentsInShort(drawn.filter(({ kind }) => kind.startsWith(MOMENT))),
    ...on.flatMap(({ every, description }) => (every === undefined ? [description] : [])),
  ];
  const words = [[`${nemesis?.intensity ?? "medium"} intensity`, ...rates].join("; ")];
  return others.length === 0 ? words : [...words, others.join("; ")];
}

/** Names those that are struck, or those that are not, whichever are fewer. */
function momentsInShort(moments: readonly NemesisDrawn[]): string[] {
  const on = moments.filter(({ enabled }) => enabled);
  const off = moments.filter(({ enabled }) => !enabled);
  if (on.length === 0) return [];
  const which =
    on.length <= off.length ? names(on) : off.length === 0 ? "all" : `all but ${names(off)}`;
  return [`dangerous moments: ${which.replaceAll(MOMENT, "")}`];
}

function names(drawn: readonly NemesisDrawn[]): string {
  return drawn.map(({ kind }) => kind).join(", ");
}

/** The plan of a replay. */
export function recordedPlanLines(plan: FaultPlan): string[] {
  if (plan.faults.length === 0) return [field("plan", "no faults")];
  return [field("plan", `${plural(plan.faults.length, "recorded fault")}, at absolute times`)];
}
