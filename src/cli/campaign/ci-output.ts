/** Output for CI pipelines: unmet requirements, JUnit XML and GitHub annotations. */

import { resolve } from "node:path";
import xmlbuilder from "xmlbuilder";
import { JUNIT } from "../../campaign/files/output-kinds.ts";
import { relativePath } from "../../campaign/files/paths.ts";
import { areOfZooKeeper } from "../../checks/bugs/releases.ts";
import { type FailOn, parseFailOn, whyInvalid } from "../../trial/failure/conditions.ts";
import { conditionsIn } from "../../trial/failure/requirements.ts";
import type { Decision } from "../../trial/gate/decide.ts";
import { areSuspected, knownBugsOf } from "../../trial/judge/status-rules.ts";
import type { TrialResult } from "../../trial/result.ts";
import { type LabeledStatus, statusLabel } from "../../trial/status.ts";
import { COMMAND } from "../../ui/report/terminal/safe-output.ts";
import { type Paint, plural, screenWidth, wrap } from "../../ui/report/terminal/text.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { Io } from "../io.ts";
import type { Printer } from "../output.ts";

/** Parses repeated or comma-separated `--fail-on` values. Throws UsageError. */
export function readFailOn(values: readonly string[] = [], allowKnownBugs = false): FailOn[] {
  if (allowKnownBugs && conditionsIn(values).includes("known-bug"))
    throw new UsageError("--allow-known-bugs: cannot be combined with --fail-on known-bug");
  return conditionsIn(values).map((text) => {
    const failOn = parseFailOn(text);
    if (failOn !== null) return failOn;
    throw new UsageError(`--fail-on ${text}: ${whyInvalid(text)}`);
  });
}

/** These lines precede the result, because they decide the exit code. */
export function failedLines(failures: readonly string[], colors: Paint): string[] {
  const failed = colors.red(colors.bold("FAILED"));
  return failures.map((text) => `${failed}  ${wrap(text, screenWidth(), 8)}`);
}

/** One trial as a test case. */
export interface Case {
  readonly name: string;
  /** The scenario file. */
  readonly file: string;
  readonly wallMs: number;
  /** The status of the decision on it. */
  readonly status: Decision["status"];
  /** Its first line, with the label of that status. */
  readonly headline: string;
  /** Why it does not pass. Empty if it does. */
  readonly failures: readonly string[];
  /** The command that reproduces the trial. */
  readonly command: string;
}

type CaseResult = Pick<Case, "status" | "headline" | "failures">;

/** Words the decision on one trial. `happened` is one line about the trial, and may be empty. */
export function resultOfCase(
  decision: Decision,
  trial: Pick<TrialResult, "why" | "violations" | "outside">,
  happened: string,
): CaseResult {
  const bugs = knownBugsOf(trial);
  const label = labelOf(decision.status, {
    isSuspected: areSuspected(bugs),
    isOfZooKeeper: areOfZooKeeper(bugs),
  });
  const reasons =
    decision.exitCode === 1
      ? [
          ...decision.failed.map(({ reason }) => reason),
          ...trial.violations.map(({ check, observed }) => `${check}: ${observed}`),
        ]
      : [
          ...(trial.why === null ? [] : [trial.why]),
          ...decision.untested.map(({ reason, remedy }) => `${reason}. ${remedy}`),
        ].map((reason) => `inconclusive: ${reason}`);
  return {
    status: decision.status,
    headline: `${label}  ${happened}`.trimEnd(),
    failures: decision.exitCode === 0 ? [] : reasons.length > 0 ? reasons : [happened],
  };
}

export function labelOf(
  status: Decision["status"],
  bugs: Omit<LabeledStatus, "status"> = {},
): string {
  return statusLabel(
    status === "failed" ? { status: "passed", hasFailed: true } : { ...bugs, status },
  );
}

/** Adds a case for the whole command, if it does not pass and none of its trials has its status. */
export function withWholeCase(
  cases: readonly Case[],
  decision: Decision,
  happened: string,
): readonly Case[] {
  const isShown = cases.some(
    ({ status, failures }) => status === decision.status && failures.length > 0,
  );
  if (decision.exitCode === 0 || isShown) return cases;
  const result = resultOfCase(decision, { why: null, violations: [], outside: [] }, happened);
  const file = cases[0]?.file ?? "";
  return [...cases, { name: "the command as a whole", file, wallMs: 0, ...result, command: "" }];
}

/** Writes the JUnit file if `junit` names one, and prints annotations when running in a GitHub workflow. */
export function reportFailures(
  cases: readonly Case[],
  junit: string | undefined,
  say: Printer,
  io: Io,
): void {
  if (junit !== undefined) io.outputs.tryWrite(junit, junitXml(cases), JUNIT);
  if (io.github === undefined) return;
  const workspace = resolve(io.cwd, io.github);
  const annotate = (level: string, one: Case, messages: readonly string[]) => {
    const place = `file=${property(relativePath(workspace, resolve(io.cwd, one.file)))},title=${property(one.name)}`;
    say([`${COMMAND}::${level} ${place}::${data([...messages, one.command].join("\n"))}`]);
  };
  const failed = cases.filter((one) => one.failures.length > 0);
  for (const one of failed.slice(0, ANNOTATIONS)) annotate("error", one, one.failures);
  const bugs = cases.filter((one) => one.status === "known-bug" && !failed.includes(one));
  for (const one of bugs.slice(0, ANNOTATIONS)) annotate("warning", one, [one.headline]);
  const more = failed.length - ANNOTATIONS;
  if (more > 0) say([`${COMMAND}::notice title=kafka-trial::${plural(more, "more trial")} failed`]);
}

/** GitHub shows at most this many annotations of each level per step. */
const ANNOTATIONS = 10;

/** Escapes text for a workflow command, as GitHub's toolkit does. */
function data(text: string): string {
  return text.replaceAll("%", "%25").replaceAll("\r", "%0D").replaceAll("\n", "%0A");
}

function property(text: string): string {
  return data(text).replaceAll(":", "%3A").replaceAll(",", "%2C");
}

/** Follows `junit-10.xsd` of Jenkins's xUnit plugin, which has no place for a case's status or file. */
export function junitXml(cases: readonly Case[]): string {
  const seconds = (ms: number): string => (ms / 1000).toFixed(3);
  const totals = {
    tests: cases.length,
    failures: cases.filter((one) => one.failures.length > 0).length,
    errors: 0,
    time: seconds(cases.reduce((sum, { wallMs }) => sum + wallMs, 0)),
  };
  const suite = xmlbuilder
    .create("testsuites", { encoding: "UTF-8", invalidCharReplacement: "?" })
    .attribute(totals)
    .element("testsuite", { name: "kafka-trial", ...totals });
  for (const { name, file, wallMs, status, headline, failures, command } of cases) {
    const test = suite.element("testcase", {
      classname: "kafka-trial",
      name,
      time: seconds(wallMs),
    });
    if (failures.length > 0)
      test.element(
        "failure",
        { message: failures[0], type: status },
        [...failures, command].join("\n"),
      );
    test.element(
      "system-out",
      [headline, command, `status: ${status}`, `file: ${file}`].join("\n"),
    );
  }
  return `${suite.end({ pretty: true })}\n`;
}
