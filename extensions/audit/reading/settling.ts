/** Says which flag or command settles each unknown value. */
import { shellWord } from "../../../src/campaign/shell-word.ts";
import { TRIAL_COMMAND } from "../../../src/util/trial-command.ts";
import { folderOf } from "../../settings-files/contents.ts";
import { filesOf } from "../../settings-files/system/choice.ts";
import type { Guess } from "../../settings-files/system/guess.ts";
import { isKustomization } from "../../settings-files/system/kustomize.ts";
import type { Readings } from "../../settings-files/system/readings.ts";
import { shortName } from "../../settings-files/system/unknowns.ts";

const LIVE = `${TRIAL_COMMAND} audit --bootstrap-server HOST:PORT`;
const RENDERED = `> rendered.yaml && ${TRIAL_COMMAND} audit rendered.yaml`;
const FLAGS_MAX = 8;

/** A flag has the safe reading or the usual value, which the user has to confirm or replace. */
export function settlingSteps(guesses: readonly Guess[], files: Readings): string[] {
  const steps = [...new Set(guesses.map((guess) => stepFor(guess, files)))];
  const flags = steps.filter((step) => step.startsWith("--"));
  const lines: string[] = [];
  while (flags.length > 0) lines.push(flags.splice(0, FLAGS_MAX).join(" "));
  return [...lines, ...steps.filter((step) => !step.startsWith("--"))];
}

export function stepFor(
  { key, value, readings, remedy, from = "" }: Guess,
  files: Readings,
): string {
  if (remedy !== undefined) return remedy;
  if (key === null) return renderingOf(from, files);
  if (key === "topics")
    return "kafka-topics.sh --bootstrap-server HOST:PORT --describe > topics.txt # then add this file";
  const isOfSomeClients =
    /^(producers|consumers)\[/.test(key) &&
    files.readings.some(
      (reading) =>
        !filesOf(reading).includes(from) && reading.overrides.some((stated) => stated.key === key),
    );
  if (isOfSomeClients)
    return `write ${shortName(key)} as a constant in ${from}, because --set would apply to every client`;
  const example = (key.endsWith("].name") ? value : readings?.safe) ?? value ?? "VALUE";
  if (key === "kafka") return `--kafka ${example}`;
  // A bare name would also replace the values that topics and clients have for themselves.
  return `--set ${shellWord(`${key.includes(".config.") ? key : shortName(key)}=${example}`)}`;
}

function renderingOf(file: string, { readings }: Readings): string {
  if (isKustomization(file)) return `kustomize build ${shellWord(folderOf(file))} ${RENDERED}`;
  const reading = readings.find((candidate) => filesOf(candidate).includes(file));
  const flags = (reading ? filesOf(reading) : []).map((path) => `-f ${shellWord(path)}`).join(" ");
  if (reading?.source.format === "compose") return `docker compose ${flags} config ${RENDERED}`;
  if (reading?.source.format === "helm")
    return `helm template CHART --version VERSION ${flags} ${RENDERED}`;
  const chart = /^(.*?)\/?templates\/.*\.ya?ml$/.exec(file)?.[1];
  if (chart !== undefined) return `helm template ${shellWord(chart || ".")} ${RENDERED}`;
  return reading ? LIVE : `${LIVE} # or name only the files that matter`;
}
