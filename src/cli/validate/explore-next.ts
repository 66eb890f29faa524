/** The row `Next` of a pass of `trial explore`: the same question, with a further kind or number of faults. */
import { shellWord } from "../../campaign/shell-word.ts";
import { DAMAGES } from "../../explore/engine/answer.ts";
import { MOST_FAULTS } from "../../explore/engine/inquiry.ts";
import type { AnyAnswer } from "../../explore/plan.ts";
import type { Commands } from "../../ui/report/terminal/commands.ts";
import { TRIAL_COMMAND } from "../../util/trial-command.ts";

/** The options that make up the question, and their flags. */
const FLAGS = {
  config: "--config",
  kafka: "--kafka",
  mode: "--mode",
  set: "--set",
  variant: "--variant",
  property: "--property",
  failOn: "--fail-on",
  down: "--down",
  only: "--only",
  atMost: "--at-most",
  also: "--also",
  faults: "--faults",
} as const;

type Asked = { readonly [Name in keyof typeof FLAGS]?: string | readonly string[] } & {
  readonly allowKnownBugs?: boolean;
};

/** `scenario` is the command's argument. All of `answers` must hold. */
export function nextCommands(
  scenario: string | undefined,
  asked: Asked,
  answers: readonly AnyAnswer[],
): Commands {
  const wider = widened(asked, answers);
  if (wider === null) return [];
  const flags = Object.entries(FLAGS).flatMap(([name, flag]) =>
    [wider[name as keyof typeof FLAGS] ?? []].flat().flatMap((value) => [flag, value]),
  );
  const words = [scenario ?? [], flags, asked.allowKnownBugs ? "--allow-known-bugs" : []].flat();
  return [["Next", `${TRIAL_COMMAND} explore ${words.map(shellWord).join(" ")}`]];
}

function widened(asked: Asked, answers: readonly AnyAnswer[]): Asked | null {
  const faults = Math.min(...answers.map((answer) => answer.faults));
  const damage = DAMAGES.find((kind) =>
    answers.every(
      (answer) =>
        answer.subject === "partition" &&
        answer.premise.atMost[kind] !== 0 &&
        answer.rows.every((row) => row.damage !== kind),
    ),
  );
  if (faults > 0 && damage !== undefined)
    return { ...asked, also: [asked.also ?? [], damage].flat() };
  return faults < MOST_FAULTS ? { ...asked, faults: String(faults + 1) } : null;
}
