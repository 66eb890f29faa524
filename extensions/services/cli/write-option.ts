/** `trial run --write`: saves the scenario that is inferred for a project. */
import { resolve } from "node:path";
import { isFolder, joinPath } from "../../../src/campaign/files/paths.ts";
import { parseText } from "../../../src/campaign/library.ts";
import { shellWord } from "../../../src/campaign/shell-word.ts";
import type { Io } from "../../../src/cli/io.ts";
import type { RunOptions, RunPart } from "../../../src/cli/run/run-command.ts";
import { TRIAL_COMMAND } from "../../../src/util/trial-command.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { ProjectFiles } from "../infer/project-files.ts";
import { PROJECT_SCENARIO, refuseToOverwrite, writeStarter } from "../infer/starter.ts";
import { surveyOf } from "../infer/survey.ts";

/** Returns null without `--write`. Throws UsageError. */
export function saveProjectScenario(
  folder: string,
  { write }: RunOptions & { readonly write?: boolean },
  io: Io,
): RunPart | null {
  if (write !== true) return null;
  const project = resolve(io.cwd, folder);
  if (!isFolder(project)) {
    throw new UsageError(
      `--write: expected a project's folder, such as "trial run . --write", found ${folder}`,
    );
  }
  refuseToOverwrite(project, folder);
  return {
    accepted(source) {
      writeStarter(surveyOf(new ProjectFiles(project)), parseText(source).value);
      const saved = joinPath(folder, PROJECT_SCENARIO);
      io.err(`Saved ${saved}. Edit it, and run: ${TRIAL_COMMAND} run ${shellWord(folder)}\n`);
    },
  };
}
