/**
 * What a pipeline needs of a run or a campaign: whether the user's demands were met, JUnit XML, annotations
 * in GitHub workflows.
 */
import { writeFileSync } from "node:fs";
import { relative, resolve } from "node:path";
import type { Expected } from "../scenario/scenario.ts";
import {
  brokenBy,
  FAIL_ON_FORMS,
  type FailOn,
  parseFailOn,
  unexpected,
} from "../trial/outcome/demands.ts";
import type { TrialResult } from "../trial/result.ts";
import { COMMAND } from "../ui/report/terminal/own-text.ts";
import { type Paint, plural } from "../ui/report/terminal/text.ts";
import { UsageError } from "../util/usage-error.ts";
import type { Io } from "./io.ts";

/** `--fail-on loss --fail-on "unavailable>30s"`, or with commas. Throws UsageError. */
export function readFailOn(values: readonly string[] = []): FailOn[] {
  return values
    .flatMap((value) => value.split(","))
    .map((text) => {
      const failOn = parseFailOn(text);
      if (failOn === null) {
        throw new UsageError(`--fail-on ${text}: expected one of ${FAIL_ON_FORMS}`);
      }
      return failOn;
    });
}

/** In words; empty: all are met. */
export function demandsBroken(
  failOn: readonly FailOn[],
  expected: Expected,
  result: TrialResult,
): string[] {
  const broken = failOn.map((one) => brokenBy(one, result.outcome));
  return [...broken.filter((words) => words !== null), ...unexpected(expected, result)];
}

export function failedLines(failures: readonly string[], colours: Paint): string[] {
  const failed = colours.red(colours.bold("FAILED"));
  return failures.length === 0 ? [] : ["", ...failures.map((words) => `${failed}  ${words}`)];
}

/** One trial, as a test case. */
export interface Case {
  readonly name: string;
  /** The scenario's. */
  readonly file: string;
  readonly wallMs: number;
  readonly failures: readonly string[];
  readonly verdict: Pick<TrialResult, "verdict" | "why" | "violations">;
  /** Runs it again. */
  readonly command: string;
}

/** The demands that were not met; then, if none is, what the verdict says. */
function messagesOf({ failures, verdict }: Case): readonly string[] {
  if (failures.length > 0) return failures;
  if (verdict.verdict === "held") return [];
  const observed = verdict.violations.map((one) => `${one.check}: ${one.observed}`);
  return observed.length > 0 ? observed : [`unknown: ${verdict.why ?? ""}`];
}

/** Writes the JUnit file if one is asked for, and the annotations where somebody shows them. */
export function reportFailures(
  cases: readonly Case[],
  junit: string | undefined,
  say: (lines: readonly string[]) => void,
  io: Io,
): void {
  if (junit !== undefined) {
    try {
      writeFileSync(resolve(io.cwd, junit), junitXml(cases));
    } catch (error) {
      throw new UsageError(`--junit ${junit}: cannot be written: ${(error as Error).message}`);
    }
  }
  if (io.github === undefined) return;
  const failed = cases.filter((one) => messagesOf(one).length > 0);
  for (const one of failed.slice(0, ANNOTATIONS)) {
    const file = relative(resolve(io.cwd, io.github), resolve(io.cwd, one.file));
    const place = `file=${property(file)},title=${property(one.name)}`;
    say([`${COMMAND}::error ${place}::${data([...messagesOf(one), one.command].join("\n"))}`]);
  }
  const more = failed.length - ANNOTATIONS;
  if (more > 0) say([`${COMMAND}::notice title=kafka-trial::${plural(more, "more trial")} failed`]);
}

/** GitHub shows no more of a step. */
const ANNOTATIONS = 10;

/** As GitHub's own toolkit escapes them. */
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
    const [first, ...others] = messagesOf(one);
    if (first === undefined) return [`${open}/>`];
    const text = xml([first, ...others, one.command].join("\n"));
    return [
      `${open}>`,
      `      <failure message="${xml(first)}">${text}</failure>`,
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

/** Characters that XML cannot have become `?`. */
function xml(text: string): string {
  return text
    .replace(/[&<>"]/g, (character) => ENTITIES[character] as string)
    .replace(/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, "?");
}
