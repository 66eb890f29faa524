/** The result of one file's replay, as folders, tests and JUnit files report it. */
import type { Decision } from "../../trial/gate/decide.ts";
import { type ReplayChanges, replayCommand } from "../../ui/report/terminal/commands.ts";
import { labelOf, reportFailures } from "../campaign/ci-output.ts";
import { ExitCode } from "../exit-code.ts";
import type { Output } from "../output.ts";

export interface ReplayReport {
  readonly file: string;
  readonly exitCode: ExitCode;
  readonly status: Decision["status"];
  /** The reason for the exit code, followed by what has changed and what limits the result. */
  readonly summary: readonly string[];
  /** What `--json` prints for this file. */
  readonly result: object;
  readonly wallMs: number;
}

/** Writes the JUnit file and GitHub's annotations. Every replay that did not pass is a failed case. */
export function reportToCi(
  reports: readonly ReplayReport[],
  flags: ReplayChanges & { readonly junit?: string },
  { say, io }: Output,
): void {
  const cases = reports.map(({ file, exitCode, status, summary, wallMs }) => ({
    name: file,
    file,
    wallMs,
    failures: exitCode === ExitCode.HELD ? [] : summary,
    status,
    headline: `${labelOf(status)}  ${summary.join("\n")}`,
    command: replayCommand(file, flags),
  }));
  reportFailures(cases, flags.junit, say, io);
}
