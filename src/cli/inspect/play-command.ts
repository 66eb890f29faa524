/** `trial play`: writes the playground, a page that opens from disk and needs no network. */
import { dirname, join } from "node:path";
import { PLAYGROUND } from "../../campaign/files/output-kinds.ts";
import { TOOL } from "../../campaign/version.ts";
import { LESSONS } from "../../ui/playground/lessons/lessons.ts";
import { STORIES } from "../../ui/playground/lessons/stories.ts";
import en from "../../ui/playground/texts/en.json" with { type: "json" };
import { builtPage } from "../../ui/report/files/html-report.ts";
import { grouped } from "../../ui/report/terminal/text.ts";
import { nearest } from "../../util/nearest.ts";
import { UsageError } from "../../util/usage-error.ts";
import { ExitCode } from "../exit-code.ts";
import { rejectOtherFlags } from "../ignored-flags.ts";
import type { Io } from "../io.ts";
import { viewCommandLine } from "./view-command.ts";

export interface PlayOptions {
  readonly out?: string;
  readonly list?: boolean;
  readonly reports?: boolean;
  readonly json?: boolean;
}

export async function playCommandLine(
  question: string | undefined,
  options: PlayOptions,
  io: Io,
): Promise<ExitCode> {
  const titles: { readonly [id: string]: { readonly title: string } } = en.lessons;
  const questions = LESSONS.map(({ id }) => ({ name: id, asks: titles[id]?.title ?? id }));
  if (options.list === true) {
    rejectOtherFlags(options, ["list", "json"], "cannot be combined with --list");
    if (question !== undefined) throw new UsageError("--list: takes no question");
    if (options.json === true) io.out(`${JSON.stringify(questions)}\n`);
    else io.out(questions.map(({ name, asks }) => `${name.padEnd(22)}${asks}\n`).join(""));
    return ExitCode.HELD;
  }
  if (question !== undefined) checkQuestion(question);
  const name = options.out ?? "play.html";
  const attributes = [
    `data-build="${TOOL.build.replace(/[^\w.]/g, "")}"`,
    ...(question === undefined ? [] : [`data-open="q=${question}"`]),
    ...(options.reports === true ? ["data-reports"] : []),
  ];
  const text = builtPage("play").replace("<html", ["<html", ...attributes].join(" "));
  io.outputs.write(name, text, PLAYGROUND);
  if (options.reports === true) await writeReports(dirname(name), io);
  const bytes = Buffer.byteLength(text);
  if (options.json === true) {
    io.out(`${JSON.stringify({ file: name, bytes, questions: LESSONS.length })}\n`);
    return ExitCode.HELD;
  }
  io.err(
    [
      `Learn Kafka by breaking it: ${LESSONS.length} lessons, ${STORIES.length} stories and a sandbox cluster.`,
      `  Open this ${grouped(bytes / 1024)} KiB file in a browser. It works offline:`,
      "",
    ].join("\n"),
  );
  io.out(`${name}\n`);
  return ExitCode.HELD;
}

/** Writes the linked reports next to the page. */
async function writeReports(folder: string, io: Io): Promise<void> {
  const scenarios = new Set(LESSONS.flatMap(({ scenario }) => scenario ?? []));
  const silent = { ...io, out: () => {}, err: () => {} };
  for (const scenario of scenarios) {
    const out = join(folder, `${scenario}.html`);
    await viewCommandLine(scenario, { seed: "1", out }, silent);
  }
}

function checkQuestion(question: string): void {
  const names = LESSONS.map(({ id }) => id);
  if (names.includes(question)) return;
  const near = nearest(question, names);
  const hint = near === null ? "See: trial play --list." : `Did you mean "${near}"?`;
  throw new UsageError(`no lesson "${question}". ${hint}`);
}
