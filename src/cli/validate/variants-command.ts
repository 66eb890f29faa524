/** `trial variants`: measures whether the checks catch each planted bug, and how quickly. */

import { readFileSync, statSync } from "node:fs";
import { availableParallelism } from "node:os";
import { resolve } from "node:path";
import { VARIANT_TABLE } from "../../campaign/files/output-kinds.ts";
import { findScenario } from "../../campaign/library.ts";
import { prepare } from "../../campaign/trial-request.ts";
import type { SearchName } from "../../campaign/variants/searches.ts";
import { TOOL } from "../../campaign/version.ts";
import { VARIANT_IDS, VARIANTS, type VariantId } from "../../model/variants/registry.ts";
import {
  rejectIgnoredInput,
  untestedSettings,
} from "../../scenario/settings/setting-requirements.ts";
import { formatTool } from "../../ui/report/terminal/setup-lines.ts";
import { fitted, grouped, plural, wall } from "../../ui/report/terminal/text.ts";
import { detectionPage, killTableJson, ROW_HEAD, rowLine } from "../../validate/mutation/format.ts";
import {
  geometricMean,
  isCaught,
  type KillTable,
  runKillTable,
  TIER_BARS,
  tierMedian,
} from "../../validate/mutation/kill-table.ts";
import { createHuntRunner } from "../../validate/mutation/runner.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { jsonLine } from "../json.ts";
import { readBudget, readCount, readSearch, readShippedVariant, readWorkers } from "../options.ts";
import { printerOf } from "../output.ts";
import { progressLog } from "../progress-line.ts";
import { stopOrQuit } from "../quit.ts";
import { printUntested } from "../request/named-trial.ts";

export interface VariantsCommandOptions {
  readonly id: readonly string[];
  readonly budget?: string;
  readonly seeds?: string;
  readonly bases?: string;
  readonly workers?: string;
  readonly search: readonly string[];
  readonly scenario: string;
  readonly write?: string;
  readonly json?: boolean;
}

/** Event limit per trial, because a variant can make the cluster loop forever. */
const MAX_EVENTS = 2_000_000;
const DEFAULT_BASES = 3;

export async function variantsCommandLine(
  options: VariantsCommandOptions,
  io: Io,
): Promise<ExitCode> {
  const variants = readIds(options.id);
  const searches = readSearches(options.search);
  const bases = readCount("--bases", options.bases, 1) ?? DEFAULT_BASES;
  const trials = readCount("--seeds", options.seeds, 1);
  const workers = readWorkers(options.workers) ?? availableParallelism();
  const budgetMs = readBudget(options.budget);
  const source = findScenario(options.scenario, io.cwd, io.extensions);
  // Report an invalid file before anything runs.
  const { scenario } = prepare({ source, extensions: io.extensions }).trialFor("1");
  rejectIgnoredInput([scenario]);
  printUntested(
    untestedSettings(scenario.notes ?? []).map(({ reason }) => reason),
    io,
  );
  const say = printerOf(io, options.json === true);
  say([
    `VARIANTS ${variants.length} of ${VARIANT_IDS.length} on ${source.argument}, ${plural(bases, "hunt")} each   ${formatTool(TOOL)}`,
  ]);
  const runner = await createHuntRunner(workers, io.extensions);
  let stopped = false;
  const release = stopOrQuit(io, () => {
    stopped = true;
  });
  const log = progressLog(io);
  let table: KillTable;
  try {
    table = await runKillTable({
      source,
      variants,
      searches,
      bases,
      trials,
      maxEvents: MAX_EVENTS,
      budgetMs,
      runner,
      now: io.now,
      stopped: () => stopped,
      onHunt: ({ variant, search, caught, trials: spent }, done, total) => {
        const outcome = caught === null ? `${spent} trials` : `caught in ${caught.trials}`;
        log(`  ${done}/${total}  ${search}  ${variant ?? "unmodified"}: ${outcome}`);
      },
    });
  } finally {
    release();
    await runner.close();
  }
  say(lines(table, searches));
  if (options.write !== undefined) {
    const path = resolve(io.cwd, options.write);
    const before = statSync(path, { throwIfNoEntry: false })?.isFile()
      ? readFileSync(path, "utf8")
      : "";
    if (io.outputs.tryWrite(options.write, detectionPage(table, TOOL, before), VARIANT_TABLE))
      say([`written to ${options.write}`]);
  }
  if (options.json === true) io.out(jsonLine(killTableJson(table)));
  if (stopped) return ExitCode.INTERRUPTED;
  if (table.silence.some(({ loud }) => loud.length > 0)) return ExitCode.VIOLATED;
  const [first] = searches;
  const judged = table.rows.filter(({ search }) => search === first);
  return judged.every(isCaught) ? ExitCode.HELD : ExitCode.UNKNOWN;
}

function lines(table: KillTable, searches: readonly SearchName[]): string[] {
  const out: string[] = [];
  for (const search of searches) {
    const rows = table.rows.filter((row) => row.search === search);
    out.push("", `search ${search}`, `  ${ROW_HEAD}`);
    const hunted = rows.filter(({ catches }) => catches.length > 0);
    for (const row of hunted) out.push(fitted(`  ${rowLine(row)}`));
    if (hunted.length < rows.length) out.push(`  ${rows.length - hunted.length} not hunted`);
    const caught = rows.filter(isCaught).length;
    out.push(
      `  ${caught} of ${rows.length} caught; geometric mean ${geometricMean(rows).toFixed(1)} seeds`,
    );
    for (const tier of [1, 2, 3] as const) {
      const middle = tierMedian(rows, tier);
      if (!Number.isNaN(middle)) {
        out.push(
          `  tier ${tier}: median ${plural(middle, "seed")}, target at most ${grouped(TIER_BARS[tier])}`,
        );
      }
    }
  }
  for (const { search, trials, loud } of table.silence) {
    const seeds = loud.map(({ seed, generatedFor }) =>
      generatedFor === undefined ? seed : `${seed} (as generated for ${generatedFor})`,
    );
    const verdict = loud.length === 0 ? "no violations" : `VIOLATED with seeds ${seeds.join(", ")}`;
    out.push(`unmodified model, ${search}: ${plural(trials, "trial")}, ${verdict}`);
  }
  out.push(`${wall(table.wallMs)}${table.cut ? "; ended before all hunts were done" : ""}`);
  return out;
}

function readIds(ids: readonly string[]): readonly VariantId[] {
  const words = ids.flatMap((text) => text.split(",")).filter((word) => word !== "");
  if (words.length === 0)
    return [...VARIANT_IDS].sort((a, b) => VARIANTS[a].tier - VARIANTS[b].tier);
  return words.map((word) => readShippedVariant(word) as VariantId);
}

function readSearches(words: readonly string[]): readonly SearchName[] {
  const names = words.flatMap((text) => text.split(","));
  if (names.length === 0) return ["swarm"];
  return names.map(readSearch);
}
