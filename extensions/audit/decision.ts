/** Lists what an audit's question requires, and decides its result. */

import { bearingOn, failed, type Requirement, untested } from "../../src/scenario/requirement.ts";
import { untestedSettings } from "../../src/scenario/settings/setting-requirements.ts";
import { type FailOn, harmOf, parseFailOn } from "../../src/trial/failure/conditions.ts";
import { type Decision, decide } from "../../src/trial/gate/decide.ts";
import { undividedCondition } from "../../src/trial/gate/known-bugs.ts";
import { aspectsOfQuestion } from "../../src/trial/gate/question.ts";
import { STATUSES, type Status } from "../../src/trial/status.ts";
import { distinctBy } from "../../src/util/group-by.ts";
import type { Guess } from "../settings-files/system/guess.ts";
import { fieldOf } from "../settings-files/system/topics.ts";
import { shortName } from "../settings-files/system/unknowns.ts";
import type { Audit } from "./audit.ts";
import { gateOf } from "./gate.ts";
import { lossesToBugs, withBugsAllowed } from "./known-bugs.ts";
import { confirmationOf } from "./screens/audit-exposure.ts";
import { placeOf } from "./system.ts";
import type { Impacts } from "./trials.ts";

/** What the command line asks of an audit. Without a condition, it only reports what it found. */
export interface Question {
  /** Valid conditions, one in each string. */
  readonly failOn: readonly string[];
  readonly isStrict?: boolean | undefined;
  readonly allowKnownBugs?: boolean | undefined;
  /** Returns the flag or the command that settles an unknown value. */
  remedyFor(guess: Guess): string;
}

/** The worst status of any incident. */
export function statusOf(impacts: Impacts): Status {
  const all = [...impacts.values()];
  return STATUSES.find((status) => all.some((one) => one.status === status)) ?? "inconclusive";
}

export function decideAudit(audit: Audit, question: Question): Decision {
  const { failOn, allowKnownBugs } = question;
  const judged = allowKnownBugs ? withBugsAllowed(audit, "least") : audit;
  const requirements = [
    ...failOn.flatMap((condition) => requirementsOf(condition, judged, question)),
    ...(allowKnownBugs ? undivided(audit, judged, question) : lossesToBugs(audit.impacts)),
    ...unfinished(audit.impacts),
  ];
  return decide({
    status: statusOf(audit.impacts),
    requirements: distinctBy(requirements, (one) => ("reason" in one ? one.reason : one.name)),
  });
}

/** The conditions that fail only if the harm counts which a known bug may or may not have caused. */
function undivided(audit: Audit, judged: Audit, { failOn, isStrict }: Question): Requirement[] {
  const fails = (condition: string, on: Audit): boolean =>
    gateOf([parseFailOn(condition) as FailOn], on, isStrict).failures.length > 0;
  const most = withBugsAllowed(audit, "most");
  return failOn
    .filter((condition) => fails(condition, most) && !fails(condition, judged))
    .map(undividedCondition);
}

function requirementsOf(condition: string, audit: Audit, question: Question): Requirement[] {
  const parsed = parseFailOn(condition) as FailOn;
  const needed = { kind: "condition", name: `--fail-on ${condition}` } as const;
  const { failures, open } = gateOf([parsed], audit, question.isStrict);
  const unmeasured = [...audit.impacts].filter(([, { runs }]) =>
    runs.every(({ trial }) => harmOf(parsed) !== null && trial.outcome?.acknowledged === 0),
  );
  const unconfirmed = harmOf(parsed) === "outage" ? confirmationOf(audit.impacts).unconfirmed : [];
  // The gate has tried the unknown values.
  const settings = untestedSettings(audit.system.notes.filter(({ unknown }) => !unknown));
  const ofTrials = [...audit.impacts.values()]
    .flatMap(({ runs }) => runs.flatMap(({ trial }) => trial.requirements))
    .filter(({ kind }) => kind === "setting");
  return [
    ...failures.map((reason) => failed(needed, reason)),
    ...open.map((guess) =>
      untested(
        { kind: "setting", name: guess.key ?? placeOf(guess) },
        { reason: reasonOf(guess), remedy: question.remedyFor(guess) },
      ),
    ),
    ...bearingOn(aspectsOfQuestion({ failOn: [condition] }), [...settings, ...ofTrials]),
    ...unmeasured.slice(0, 1).map(([{ title }]) =>
      untested(needed, {
        reason: `${needed.name} measured nothing, because no write was acknowledged (${title})`,
        remedy:
          "correct the settings that block writes, such as a min.insync.replicas above the replication factor",
      }),
    ),
    ...unconfirmed.map((reason) => untested(needed, { reason, remedy: "raise --seeds" })),
    ...uncopiedData(parsed, audit).map((why) => untested(needed, why)),
  ];
}

/** The incidents start with empty topics, so a broker is back in sync sooner than with its data. */
function uncopiedData(condition: FailOn, { system }: Audit): { reason: string; remedy: string }[] {
  const isOfCopies =
    condition.of === "resync" ||
    (condition.of === "health" &&
      ["under-replicated", "under-min-isr"].includes(condition.measure));
  const sized = system.topics
    .flatMap(({ origins }) => origins)
    .find((origin) => fieldOf(origin) === "size" && /[1-9]/.test(origin.value));
  if (!isOfCopies || sized === undefined) return [];
  const reason = `the incidents start with empty topics, so no broker copies the data in ${sized.from}`;
  return [
    { reason, remedy: "pass the same files to trial run, with a scenario that has a capacity" },
  ];
}

function reasonOf(guess: Guess): string {
  const { key, reason, from } = guess;
  if (reason !== undefined) return reason;
  if (key === null) return `the effect of ${placeOf(guess)} is unknown`;
  return `${shortName(key)} is unknown${from === undefined ? "" : ` in ${placeOf(guess)}`}`;
}

function unfinished(impacts: Impacts): Requirement[] {
  return [...impacts].flatMap(([{ name, title }, { runs }]) =>
    runs
      .filter(({ trial }) => trial.status === "inconclusive")
      .slice(0, 1)
      .map(({ trial }) =>
        untested(
          { kind: "fault", name },
          {
            reason: `${title}: ${trial.why ?? "a trial could not be checked"}`,
            remedy:
              "run the command that --verbose prints for that incident, and correct what it reports",
          },
        ),
      ),
  );
}
