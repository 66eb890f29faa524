/** Words the parts that all answers have. */

import { bugEntry } from "../../checks/bugs/catalog.ts";
import { grouped, plural } from "../../util/numbers.ts";
import { type CommonAnswer, isKnownBug, isOutage, type SampledHarm } from "./answer.ts";
import type { Doubt, Stop } from "./doubts.ts";

const STOPS: { readonly [Cause in Stop["cause"]]: string } = {
  interrupt: "the search was interrupted",
  budget: "the search used up its budget",
  memory: "the search reached its limit on memory",
  silence: "the search stopped making progress",
};

export function doubtText(doubt: Doubt): string {
  switch (doubt.kind) {
    case "stopped": {
      const { cause, stuckIn } = doubt.stop;
      const { requiredFaults: faults } = doubt;
      const goal = faults === null ? "finished its trials" : `exhausted ${plural(faults, "fault")}`;
      const stopped = `${STOPS[cause]} before it had ${goal}`;
      return stuckIn === undefined ? stopped : `your ${stuckIn} did not return, and ${stopped}`;
    }
    case "unconfirmed":
      return `the search has a ${doubt.harm} that the full model does not show, after: ${doubt.steps.join(", ")}`;
    case "needs-other-timeouts":
      return `the search has a ${doubt.harm}, but the full model can follow its steps only with another request.timeout.ms, delivery.timeout.ms or replica.lag.time.max.ms, after: ${doubt.steps.join(", ")}`;
    case "disagreement":
      return `the search and the full model disagree after: ${doubt.steps.join(", ") || "the setup"}. The search has "${doubt.small}", and the full model "${doubt.full}"`;
    case "never-differed":
      // A variant may have further decisions, which get another answer.
      return doubt.decisions.length === 0
        ? neverDifferedText("variant", doubt.from)
        : `${neverDifferedText(listPhrase(doubt.decisions), doubt.from)}, so the search left that untested`;
    case "needs-all-acks":
      return `${doubt.check} applies only with acks=all`;
    case "needs-usual-reads":
      return `${doubt.check} cannot be searched with a variant that replaces readLimit`;
    case "undecided-outage": {
      const why = doubt.timer === null ? "the trial was too large" : `${doubt.timer} is too long`;
      return `in an ordinary trial, ${doubt.outage}, and ${why} to see whether that outage ends`;
    }
    case "mistake":
      return `in an ordinary trial, ${doubt.problem}`;
    case "real-bug":
      return realBugText(doubt.name, doubt.faults);
    case "no-finished-trial":
      return `no ordinary trial ran to its end${doubt.why === null ? "" : `: ${doubt.why}`}`;
    case "unfinished-cover":
      return `the trial ${trialPhrase(doubt)} was inconclusive: ${doubt.why}`;
    case "missed-input":
    case "untested-condition":
      return `in the ordinary trials, ${doubt.reason}`;
    case "idle-trials":
      return "no write was acknowledged in any ordinary trial";
    case "larger-quorum":
      return `the scenario has ${doubt.own}, and the search takes ${doubt.size}`;
    case "uncalled-decisions":
      return `the scenario has no topic, so the search never calls your ${doubt.decisions.join(", ")}`;
    case "brokers-differ":
      return `the brokers differ in ${doubt.settings.join(", ")}, and the search gives them one value`;
    case "unknown-values": {
      const { settings, file } = doubt;
      if (settings.length === 0) return `${file} has a part whose effect is unknown`;
      return `${listPhrase(settings)} in ${file} ${settings.length === 1 ? "is" : "are"} unknown`;
    }
    case "nothing-acknowledged":
      return "no write is acknowledged even without a fault";
    case "writes-rejected":
      return `no write is acknowledged even without a fault: ${doubt.because}`;
    case "later-writes-unacknowledged":
      return "the later writes are not acknowledged even without a fault";
    case "nothing-replicated":
      return "no write reaches every server even without a fault";
    case "no-lost-disks":
      return "the search of a quorum loses no disk";
    case "unrun-fields":
      return `neither the search nor its trials run the scenario's ${doubt.fields.join(", ")}`;
    case "client-library":
      return "the search has only the model's producer, and not a real client library";
  }
}

function trialPhrase({ fault, bug }: Extract<Doubt, { kind: "unfinished-cover" }>): string {
  if (bug !== undefined) return `of the known bug ${bug}`;
  return fault === null ? "without faults" : `with ${fault.target} ${fault.effect}`;
}

function realBugText(name: string, faults: number): string {
  const count = faults === 0 ? "without faults" : `with ${plural(faults, "fault")}`;
  return `${count}, the known bug ${name} ${bugEntry(name).harm} on real Kafka, and the model cannot show it`;
}

function neverDifferedText(part: string, from: string): string {
  return `your ${part} never decided differently from ${from}`;
}

export function listPhrase(names: readonly string[], conjunction: "and" | "or" = "and"): string {
  return [names.slice(0, -1).join(", "), names.at(-1)].filter(Boolean).join(` ${conjunction} `);
}

/** The harms of an answer whose rows have no violation. With the verdict `violated`, only the one that decides. */
export function otherHarms({ verdict, rows, sample, outages }: CommonAnswer): string[] {
  const [outage] = outages?.counterexamples ?? [];
  const found = outage && sample?.found && isOutage(sample.found) ? null : sample?.found;
  const sampled = found && sampledClause(found);
  const blocked =
    outage &&
    `after ${plural(outage.faults, "fault")}, ${outage.description}, an outage that does not happen without your variant`;
  if (verdict === "violated") return [((found?.decides && sampled) || blocked) as string];
  const excused = rows.flatMap((row) => row.counterexamples).find(({ isTolerated }) => isTolerated);
  const allowed = excused && `${excused.description} (known bug ${excused.cause})`;
  return [allowed, sampled, blocked].flatMap((clause) => clause ?? []);
}

export function withUncounted(statement: string, clauses: readonly string[]): string {
  return clauses.length === 0 ? statement : `${statement}. Not counted: ${clauses.join("; and ")}`;
}

/** Completes the headline of an answer whose rows have no violation. `pass` states their bound. */
export function unrefutedHeadline(answer: CommonAnswer, pass: string): string {
  const clauses = otherHarms(answer);
  if (answer.verdict === "violated") return clauses[0] as string;
  return withUncounted(answer.verdict === "held" ? pass : (answer.doubts[0] as string), clauses);
}

export function sampledClause(found: SampledHarm): string {
  const { faults, description, cause } = found;
  const trial = `in a trial with${faults === 0 ? "out faults" : ` ${plural(faults, "fault")}`}`;
  return `${trial}, ${description}${isKnownBug(found) ? ` (known bug ${cause})` : ""}`;
}

/** `scope` says what the states are of. */
export function searchedSentence({ states, comparedPaths }: CommonAnswer, scope: string): string {
  const searched = `${plural(states, "state")} of ${scope}`;
  if (comparedPaths === 0) return searched;
  return `${searched}. The full model agrees after every step of ${plural(comparedPaths, "random path")}`;
}

export function variantSentence({ name, decisions }: NonNullable<CommonAnswer["variant"]>): string {
  const counts = decisions.map(
    ({ decision, calls, differed }) =>
      `${decision} differed from Kafka in ${grouped(differed)} of ${plural(calls, "call")}`,
  );
  return `${name}: ${counts.join("; ")}`;
}
