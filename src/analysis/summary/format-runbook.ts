/** Describes the edits that a rollout needs in the user's files. */
import type { FileEdit, Runbook } from "../../cluster/runbook.ts";
import { plural } from "../../util/numbers.ts";

function formatEdit({ setting, value }: FileEdit): string {
  return value === null ? `remove ${setting}` : `set ${setting}=${value}`;
}

function formatWhen(step: number): string {
  return step === 0 ? "before step 1" : `step ${step}`;
}

function requiredEdits(runbook: Runbook | undefined): FileEdit[] {
  return (runbook?.edits ?? []).filter(({ reason }) => reason !== undefined);
}

/** Qualifies a headline. Empty if the files need only the edits that every cluster makes. */
export function requiredEditsPhrase(runbook: Runbook | undefined): string {
  const { length } = requiredEdits(runbook);
  return length === 0 ? "" : `only with ${plural(length, "edit")} that you must make`;
}

export function requiredEditLines(runbook: Runbook | undefined): string[] {
  return [
    ...(runbook?.rejections ?? []).map(({ step, reason }) => `${formatWhen(step)}: ${reason}`),
    ...requiredEdits(runbook).map(
      (edit) =>
        `${formatWhen(edit.step)}: in ${edit.file}, ${formatEdit(edit)}, because ${edit.reason}`,
    ),
  ];
}

/** Lists every edit under its step and file. */
export function runbookLines(runbook: Runbook | undefined): string[] {
  return (runbook?.edits ?? []).flatMap((edit, i, edits) => {
    const { step, file } = edit;
    const isFirst = edits[i - 1]?.step !== step || edits[i - 1]?.file !== file;
    const unbroken = `- ${formatEdit(edit)}`.replaceAll(" ", "\u00a0");
    return [...(isFirst ? [`${formatWhen(step)}, in ${file}:`] : []), unbroken];
  });
}

export function notRehearsedLines(runbook: Runbook | undefined): string[] {
  return runbook === undefined ? [] : [`not rehearsed: ${runbook.notRehearsed.join("; ")}`];
}
