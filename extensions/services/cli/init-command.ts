/** `trial init`: writes a project's scenario from its files, without building or running anything. */
import { join, resolve } from "node:path";
import { isFolder } from "../../../src/campaign/files/paths.ts";
import { shellWord } from "../../../src/campaign/shell-word.ts";
import { ExitCode } from "../../../src/cli/exit-code.ts";
import type { Io } from "../../../src/cli/io.ts";
import { TRIAL_COMMAND } from "../../../src/util/trial-command.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { nothingToRun } from "../infer/modules.ts";
import { ProjectFiles } from "../infer/project-files.ts";
import { PROJECT_SCENARIO, refuseToOverwrite, writeStarter } from "../infer/starter.ts";
import { absentServices, surveyOf } from "../infer/survey.ts";
import { unsetVariables } from "../infer/unset-variables.ts";

/** Throws UsageError. */
export function initCommandLine(folder: string, io: Io): ExitCode {
  const root = resolve(io.cwd, folder);
  if (!isFolder(root)) throw new UsageError(`${folder}: expected a project's folder`);
  refuseToOverwrite(root, folder);
  const survey = surveyOf(new ProjectFiles(root));
  if (survey.applications.length === 0) throw nothingToRun(survey.files);
  writeStarter(survey);
  const rows = [
    ...survey.applications.flatMap(({ entry, module, origin }) => [
      ["Application", origin],
      ["Cannot run", module.obstacle ?? ""],
      ["No value", unsetVariables(survey.files, module.folder, entry.env ?? {}).join(", ")],
    ]),
    ...survey.remarks,
    ...[...survey.notCovered, ...absentServices(survey.compose, survey.applications)].map((one) => [
      "Not covered",
      one,
    ]),
  ];
  const lines = rows.flatMap(([label = "", text]) => (text ? `  ${label.padEnd(12)} ${text}` : []));
  const next = `Next: ${TRIAL_COMMAND} run ${shellWord(folder)}`;
  io.out([`Wrote ${join(folder, PROJECT_SCENARIO)}`, ...lines, "", next, ""].join("\n"));
  return ExitCode.HELD;
}
