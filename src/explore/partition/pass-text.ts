/** Words the first line of a pass: its claim, its bound and its kinds of fault. */
import { groupBy } from "../../util/group-by.ts";
import { plural } from "../../util/numbers.ts";
import type { Counterexample } from "../engine/answer.ts";
import { listPhrase } from "../engine/answer-text.ts";
import type { RecordHarmRule } from "./harms/harm-rule.ts";
import { RECORD_HARMS } from "./harms/record-harms.ts";
import type { Answer } from "./partition-answer.ts";
import { faultScope } from "./pass-scope.ts";
import { healingPhrase } from "./premise-text.ts";
import { mostReassignments } from "./rules/reassignments.ts";

interface Clause {
  readonly claim: string;
  readonly faults: number;
  /** True if it ends in a subordinate clause, so that a comma must precede the bound. */
  readonly isLong: boolean;
}

export function rulesOf({ harms }: Pick<Answer, "harms">): RecordHarmRule[] {
  return RECORD_HARMS.filter(({ name }) => harms.includes(name));
}

/** It states what is true of all `answers`, so it has their lowest bound and their fewest kinds of fault. */
export function passOf(answers: readonly Answer[]): string {
  const faults = Math.min(...answers.map((answer) => answer.faults));
  const narrowest = answers.reduce((a, b) => (breadthOf(b) < breadthOf(a) ? b : a));
  const ofRecords = answers.filter(({ claims }) => claims.length === 0);
  const rules = rulesOf({ harms: ofRecords.flatMap(({ harms }) => harms) });
  const bugs = ofRecords.flatMap(({ timeouts }) => timeouts.counterexamples);
  const done = rules.filter(({ name }) => bugs.some(({ harm }) => harm === name));
  const denied = rules.filter((rule) => !done.includes(rule));
  const properties = answers.flatMap(({ claims }) =>
    claims.flatMap(({ name, harm }) => (harm === "property" ? `${name} is true` : [])),
  );
  const hasVariant = narrowest.variant !== null;
  const claims = [...recordClaim(denied, hasVariant), ...new Set(properties)];
  const clauses = [
    ...claims.map((claim) => ({ claim, faults, isLong: hasVariant })),
    ...recoveryClause(answers, faults),
  ];
  const pass = [...groupBy(clauses, (clause) => clause.faults)].map(([bound, alike]) => {
    const claim = alike.map((clause) => clause.claim).join(", and ");
    const comma = alike.length > 1 || alike.some(({ isLong }) => isLong) ? "," : "";
    return `${claim}${comma} ${faultScope(narrowest, bound)}`;
  });
  if (bugs.length === 0) return pass.join("; ");
  const harm = `${bugsPhrase(bugs)} can ${listPhrase(done.map(({ verb }) => verb))} records`;
  return [
    ...pass,
    denied.length > 0 ? harm : `${faultScope(narrowest, faults)}, only ${harm}`,
  ].join("; ");
}

function breadthOf({ rows, premise }: Answer): number {
  return rows.length + (premise.only?.length ?? 0) + mostReassignments(premise);
}

function recordClaim(rules: readonly RecordHarmRule[], hasVariant: boolean): string[] {
  if (rules.length === 0) return [];
  if (!hasVariant) {
    const participles = rules.map(({ participle }) => participle);
    return [`no record is ${listPhrase(participles, "or")}`];
  }
  if (rules.length === RECORD_HARMS.length)
    return ["your variant does no harm to records that Kafka does not do too"];
  const verbs = rules.map(({ verb }) => `${verb}s`);
  return [`your variant ${listPhrase(verbs, "or")} records only in ways that Kafka does too`];
}

/** It keeps a higher bound than `lowest` if `--down` needs that many faults. */
function recoveryClause(answers: readonly Answer[], lowest: number): Clause[] {
  const asking = answers.filter(
    ({ claims, outages }) => outages?.decides || claims.some(({ harm }) => harm !== "property"),
  );
  const [first] = asking;
  if (first === undefined) return [];
  const bounds = asking.map((answer) => answer.outages?.exhausted ?? answer.faults);
  const faults = Math.max(lowest, Math.min(first.down, ...bounds));
  const claim = first.outages
    ? "your variant adds no outage that lasts"
    : "writes and reads recover";
  return [{ claim: `${claim} ${healingPhrase(first, faults)}`, faults, isLong: true }];
}

/** It names a single bug, and one that loses records. The rows name the others. */
function bugsPhrase(found: readonly Counterexample[]): string {
  const { size } = new Set(found.map(({ cause }) => cause));
  const named = size === 1 ? found[0] : found.find(({ harm }) => harm === "loss");
  if (named === undefined) return `${size} known bugs`;
  return `the known bug ${named.cause}${size === 1 ? "" : ` and ${plural(size - 1, "other")}`}`;
}
