/** Output for CI pipelines: unmet requirements, JUnit XML and GitHub annotations. */

import { resolve } from "node:path";
import { JUNIT } from "../../campaign/files/output-kinds.ts";
import { relativePath } from "../../campaign/files/paths.ts";
import { areOfZooKeeper } from "../../checks/bugs/releases.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import {
  FAIL_ON_FORMS,
  type FailOn,
  parseFailOn,
  whyUnscoped,
} from "../../trial/failure/conditions.ts";
import { conditionsIn, whyUnmeasured } from "../../trial/failure/requirements.ts";
import { areSuspected, knownBugsOf } from "../../trial/judge/status-rules.ts";
import type { TrialResult } from "../../trial/result.ts";
import { statusLabel } from "../../trial/status.ts";
import { COMMAND } from "../../ui/report/terminal/safe-output.ts";
import { type Paint, plural, screenWidth, wrap } from "../../ui/report/terminal/text.ts";
import { UsageError } from "../../util/usage-error.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import type { Printer } from "../output.ts";

/** Parses repeated or comma-separated `--fail-on` values. Throws UsageError. */
export function readFailOn(values: readonly string[] = []): FailOn[] {
  return conditionsIn(values).map((text) => {
    const failOn = parseFailOn(text);
    if (failOn !== null) return failOn;
    const unscoped = whyUnscoped(text);
    if (unscoped !== null) throw new UsageError(`--fail-on ${text}: ${unscoped}`);
    const lacksUnit = /\d$/.test(text) && parseFailOn(`${text}s`) !== null;
    const expected = lacksUnit ? `a unit, as in ${text}ms or ${text}s` : `one of ${FAIL_ON_FORMS}`;
    throw new UsageError(`--fail-on ${text}: expected ${expected}`);
  });
}

/** Throws UsageError if every one of the scenarios refuses a condition. */
export function refuseUnmeasured(
  values: readonly string[] | undefined,
  scenarios: readonly Scenario[],
): void {
  for (const condition of conditionsIn(values)) {
    const reasons = scenarios.map((scenario) => whyUnmeasured(condition, scenario));
    if (reasons.length > 0 && reasons.every((why) => why?.isRefused))
      throw new UsageError(
        `--fail-on ${condition}: cannot be measured, because ${reasons[0]?.reason}`,
      );
  }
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
  /** The unmet requirements. */
  readonly failures: readonly string[];
  readonly result: Pick<TrialResult, "status" | "why" | "violations" | "outside">;
  /** One line about what happened. May be empty. */
  readonly summary: string;
  /** True if the scenario's `expect:` asks for this verdict, so that it does not fail the case. */
  readonly isExpected: boolean;
  /** The command that reproduces the trial. */
  readonly command: string;
}

/** Returns the reasons why a case failed, or an empty list if it did not. */
function messagesOf({ failures, result, isExpected }: Case): readonly string[] {
  if (failures.length > 0 || isExpected) return failures;
  if (result.status === "inconclusive") return [`inconclusive: ${result.why ?? ""}`];
  return result.violations.map(({ check, observed }) => `${check}: ${observed}`);
}

/** Adds a failed case if the command fails for a reason that none of its trials has. */
export function withExitCode(
  cases: readonly Case[],
  code: ExitCode,
  reasons: readonly string[],
): readonly Case[] {
  if (code === ExitCode.HELD || cases.some((one) => messagesOf(one).length > 0)) return cases;
  const failures = reasons.length > 0 ? reasons : [`the command exited with ${code}`];
  const status = code === ExitCode.VIOLATED ? "violated" : "inconclusive";
  const whole: Case = {
    name: "the command as a whole",
    file: cases[0]?.file ?? "",
    wallMs: 0,
    failures,
    result: { status, why: null, violations: [], outside: [] },
    summary: failures.join("; "),
    isExpected: false,
    command: "",
  };
  return [...cases, whole];
}

function statusLine({ result, summary }: Case): string {
  const isSuspected = areSuspected(knownBugsOf(result));
  const isOfZooKeeper = areOfZooKeeper(knownBugsOf(result));
  return `${statusLabel({ status: result.status, isSuspected, isOfZooKeeper })}  ${summary}`.trimEnd();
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
  const failed = cases.filter((one) => messagesOf(one).length > 0);
  for (const one of failed.slice(0, ANNOTATIONS)) annotate("error", one, messagesOf(one));
  const bugs = cases.filter((one) => one.result.status === "known-bug" && !failed.includes(one));
  for (const one of bugs.slice(0, ANNOTATIONS)) annotate("warning", one, [statusLine(one)]);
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

export function junitXml(cases: readonly Case[]): string {
  const failed = cases.filter((one) => messagesOf(one).length > 0).length;
  const time = cases.reduce((sum, { wallMs }) => sum + wallMs, 0) / 1000;
  const totals = `tests="${cases.length}" failures="${failed}" time="${time.toFixed(3)}"`;
  const lines = cases.flatMap((one) => {
    const { name, file, wallMs } = one;
    const open = `    <testcase classname="kafka-trial" name="${xml(name)}" file="${xml(file)}" time="${(wallMs / 1000).toFixed(3)}"`;
    const messages = messagesOf(one);
    const { status } = one.result;
    const text = xml([...messages, one.command].join("\n"));
    const failure = `<failure message="${xml(messages[0] ?? "")}" type="${status}">${text}</failure>`;
    return [
      `${open}>`,
      `      <properties><property name="status" value="${status}"/></properties>`,
      ...(messages.length === 0 ? [] : [`      ${failure}`]),
      `      <system-out>${xml(`${statusLine(one)}\n${one.command}`)}</system-out>`,
      "    </testcase>",
    ];
  });
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites ${totals}>`,
    `  <testsuite name="kafka-trial" ${totals}>`,
    ...lines,
    "  </testsuite>",
    "</testsuites>",
    "",
  ].join("\n");
}

const ENTITIES: { readonly [character: string]: string } = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
};

/** Escapes text for XML, replacing characters that XML forbids with `?`. */
function xml(text: string): string {
  return text
    .replace(/[&<>"]/g, (character) => ENTITIES[character] as string)
    .replace(/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, "?");
}
