/** `trial replay FOLDER`: replays every failure file in and below a folder, as a regression suite. */
import { readdirSync, readFileSync, realpathSync } from "node:fs";
import { join, resolve } from "node:path";
import { isCopyOfLatest } from "../../campaign/files/latest.ts";
import { isFolder, isJsonFile, joinPath } from "../../campaign/files/paths.ts";
import { decodeText } from "../../campaign/files/text-file.ts";
import { ScenarioError } from "../../scenario/scenario-error.ts";
import { plural, screenWidth, wrap } from "../../ui/report/terminal/text.ts";
import { orElse } from "../../util/or-else.ts";
import { UsageError } from "../../util/usage-error.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { jsonLine } from "../json.ts";
import { outputOf } from "../output.ts";
import { ProgressLine } from "../progress-line.ts";
import { type ReplayOptions, replayCommandLine } from "./replay-command.ts";
import { describeVariations, readVariationLimits, type Variations } from "./replay-variations.ts";

/** The part of a replay's JSON that the list shows. */
interface ReplayJson {
  readonly headline?: string;
  readonly failures?: readonly string[];
  readonly property?: { readonly message: string };
  readonly error?: { readonly message: string };
  readonly variations?: Variations;
}

interface Replayed {
  readonly file: string;
  readonly exitCode: ExitCode;
  readonly result: ReplayJson;
}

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
  for (const name of ["confirm", "attempts", "log", "verbose"] as const) {
    if (options[name] !== undefined)
      throw new UsageError(`--${name}: needs one file, but ${folder} is a folder`);
  }
  readVariationLimits(options);
  const files = failureFilesIn(folder, io.cwd);
  if (files.length === 0)
    throw new UsageError(`${folder}: expected failure files (*.json), found none`);
  const progress = new ProgressLine(io);
  const replays: Replayed[] = [];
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
  const { say, colors } = outputOf(options, io);
  say([
    `${colors.bold(worst.name.toUpperCase())}  ${plural(files.length, "failure file")}: ${counts}`,
    "",
  ]);
  for (const { name, own } of groups) {
    for (const { file, result } of own)
      say([`  ${file}: ${name}`, `    ${wrap(describe(result), screenWidth(), 4)}`]);
  }
  if (options.json === true) io.out(jsonLine({ replays }));
  return worst.code;
}

/** A folder is listed once, even if a link such as `store/latest` leads to it again. */
function failureFilesIn(folder: string, cwd: string, seen: Set<string> = new Set()): string[] {
  const real = realpathSync(resolve(cwd, folder));
  if (seen.has(real) || (seen.size > 0 && isCopyOfLatest(real))) return [];
  seen.add(real);
  return readdirSync(real, { withFileTypes: true })
    .sort((a, b) => Number(a.isSymbolicLink()) - Number(b.isSymbolicLink()))
    .flatMap(({ name }) => {
      const path = joinPath(folder, name);
      if (isFolder(join(real, name)))
        return name === "node_modules" ? [] : failureFilesIn(path, cwd, seen);
      return isJsonFile(name) && !isOtherJson(join(real, name)) ? [path] : [];
    })
    .sort();
}

/** A file that cannot be parsed may be a damaged failure file, so it must not be skipped. */
function isOtherJson(path: string): boolean {
  return orElse(() => {
    const { format, formatVersion } = JSON.parse(decodeText(readFileSync(path), path));
    return formatVersion === undefined && !String(format).startsWith("kafka-trial");
  }, false);
}

async function replayQuietly(file: string, options: ReplayOptions, io: Io): Promise<Replayed> {
  const parts: string[] = [];
  const err = (text: string): void => {
    if (text.startsWith("warning: ")) io.err(text);
  };
  const quiet: Io = { ...io, terminal: false, out: (text) => parts.push(text), err };
  try {
    const exitCode = await replayCommandLine(file, { ...options, json: true }, quiet);
    return { file, exitCode, result: JSON.parse(parts.join("")) };
  } catch (error) {
    if (!(error instanceof UsageError || error instanceof ScenarioError)) throw error;
    return { file, exitCode: ExitCode.USAGE, result: { error: { message: error.message } } };
  }
}

function describe({ error, variations, failures, headline, property }: ReplayJson): string {
  if (variations !== undefined) return describeVariations(variations);
  return error?.message ?? failures?.[0] ?? headline ?? property?.message ?? "";
}
