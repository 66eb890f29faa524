/** `trial replay FOLDER`: replays every failure file in and below a folder, as a regression suite. */
import { failureFilesIn } from "../../campaign/files/failure-folder.ts";
import { Store } from "../../campaign/files/store.ts";
import { ScenarioError } from "../../scenario/scenario-error.ts";
import { plural, screenWidth, wrap } from "../../ui/report/terminal/text.ts";
import { UsageError } from "../../util/usage-error.ts";
import { readFailOn } from "../campaign/ci-output.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { jsonLine } from "../json.ts";
import { outputOf, warnAboutStore } from "../output.ts";
import { ProgressLine } from "../progress-line.ts";
import { readSettingsOptions } from "../request/settings-option.ts";
import { type ReplayOptions, replayFile } from "./replay-command.ts";
import { type ReplayReport, reportToCi } from "./replay-report.ts";
import { readReplayVariant } from "./replay-request.ts";
import { readVariationLimits, type Variations } from "./replay-variations.ts";

/** Worst first. */
const OUTCOMES = [
  [ExitCode.INTERRUPTED, "interrupted"],
  [ExitCode.VIOLATED, "failed"],
  [ExitCode.USAGE, "unusable"],
  [ExitCode.UNKNOWN, "inconclusive"],
  [ExitCode.HELD, "passed"],
] as const;

export async function replayFolder(
  folder: string,
  options: ReplayOptions,
  io: Io,
): Promise<ExitCode> {
  for (const name of ["log", "verbose"] as const) {
    if (options[name] !== undefined)
      throw new UsageError(`--${name}: needs one file, but ${folder} is a folder`);
  }
  readVariationLimits(options);
  // A mistake in a flag is reported once, and not for each file.
  readReplayVariant(options.variant, io.cwd);
  readFailOn(options.failOn);
  readSettingsOptions({ set: options.set ?? [], config: options.config ?? [] }, io);
  const files = failureFilesIn(folder, io.cwd);
  const progress = new ProgressLine(io);
  const replays: ReplayReport[] = [];
  for (const file of files) {
    progress.show(() => `replaying ${replays.length + 1} of ${files.length}: ${file}`);
    replays.push(await replayQuietly(file, options, io));
    if (replays.at(-1)?.exitCode === ExitCode.INTERRUPTED) break;
  }
  progress.clear();
  const groups = OUTCOMES.map(([code, name]) => ({
    code,
    name,
    own: replays.filter(({ exitCode }) => exitCode === code),
  })).filter(({ own }) => own.length > 0);
  const [worst] = groups as [(typeof groups)[number]];
  const counts = groups.map(({ name, own }) => `${own.length} ${name}`).join(", ");
  const output = outputOf(options, io);
  const { say, colors } = output;
  say([
    `${colors.bold(worst.name.toUpperCase())}  ${plural(files.length, "failure file")}: ${counts}`,
    "",
  ]);
  for (const { name, own } of groups) {
    for (const { file, summary } of own)
      say([`  ${file}: ${name}`, ...summary.map((line) => `    ${wrap(line, screenWidth(), 4)}`)]);
  }
  const store = new Store(io.cwd);
  store.offer(groups.flatMap(({ own }) => own.flatMap(variedFile))[0]);
  warnAboutStore(store, io);
  reportToCi(replays, options, output);
  if (options.json === true) io.out(jsonLine({ replays }));
  return worst.code;
}

async function replayQuietly(file: string, options: ReplayOptions, io: Io): Promise<ReplayReport> {
  const err = (text: string): void => {
    if (text.startsWith("warning: ")) io.err(text);
  };
  try {
    return await replayFile(
      file,
      options,
      outputOf({}, { ...io, terminal: false, out: () => {}, err }),
    );
  } catch (error) {
    if (!(error instanceof UsageError || error instanceof ScenarioError)) throw error;
    const { message } = error;
    const result = { error: { message } };
    return {
      file,
      exitCode: ExitCode.USAGE,
      status: "inconclusive",
      summary: [message],
      result,
      wallMs: 0,
    };
  }
}

/** The failure file of a variation that still fails, if the replay has saved one. */
function variedFile({ result }: ReplayReport): string | [] {
  return (result as { readonly variations?: Variations }).variations?.failed?.file ?? [];
}
