/**
 * `trial claims`: searches for counterexamples to common claims about Kafka, and shows a scenario
 * for each exception.
 */
import { availableParallelism } from "node:os";
import { basename } from "node:path";
import { packageRoot } from "../../campaign/library.ts";
import type { OutcomeSummary } from "../../campaign/results/outcome-sum.ts";
import { TOOL } from "../../campaign/version.ts";
import { waiversOf } from "../../checks/waivers/table.ts";
import { NEWEST_KAFKA, releaseNamed } from "../../scenario/cluster/kafka-release.ts";
import { briefly } from "../../trial/phrases.ts";
import { formatTool } from "../../ui/report/terminal/setup-lines.ts";
import {
  grouped,
  type Paint,
  paint,
  plural,
  screenWidth,
  wrap,
} from "../../ui/report/terminal/text.ts";
import { nearest } from "../../util/nearest.ts";
import { TRIAL_COMMAND } from "../../util/trial-command.ts";
import { UsageError } from "../../util/usage-error.ts";
import { CLAIMS } from "../../validate/claims/catalogue.ts";
import type { Claim } from "../../validate/claims/claim.ts";
import { type AllCompared, readCompared } from "../../validate/claims/compared.ts";
import { type JudgedClaim, judgeClaims } from "../../validate/claims/judge.ts";
import { readMeasured, writeMeasured } from "../../validate/claims/measured.ts";
import { seenOnKafka } from "../../validate/claims/seen.ts";
import { showMatrix, showPlanes } from "../campaign/matrix-command.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { jsonLine } from "../json.ts";
import { readCount, readWorkers } from "../options.ts";
import { printerOf } from "../output.ts";
import { conducted } from "./claims-search.ts";

export interface ClaimsCommandOptions {
  readonly kafka?: string;
  readonly seeds?: string;
  readonly workers?: string;
  readonly matrix?: boolean;
  readonly planes?: boolean;
  readonly write?: boolean;
  readonly json?: boolean;
}

const DEFAULT_SEEDS = 10;

export async function claimsCommandLine(
  ids: readonly string[],
  options: ClaimsCommandOptions,
  io: Io,
): Promise<ExitCode> {
  const seeds = readCount("--seeds", options.seeds, 1);
  const workers = readWorkers(options.workers) ?? availableParallelism();
  const claims = readClaims(ids);
  if (options.planes === true && options.matrix === true)
    throw new UsageError("--planes: cannot be combined with --matrix");
  const table = options.planes === true ? "--planes" : options.matrix === true ? "--matrix" : null;
  const { name: kafka, modes } = releaseNamed(options.kafka ?? NEWEST_KAFKA.name, "--kafka");
  if (table === null) {
    if (!modes.includes("kraft")) {
      throw new UsageError(
        `--kafka ${kafka}: expected 3.9 or newer; only --matrix takes older ones`,
      );
    }
    return trialOfClaims(claims, seeds ?? DEFAULT_SEEDS, workers, { ...options, kafka }, io);
  }
  if (ids.length > 0) throw new UsageError(`${table}: takes no claims`);
  if (table === "--matrix") return showMatrix(seeds, workers, { ...options, kafka }, io);
  if (options.kafka !== undefined) {
    throw new UsageError(
      "--planes: cannot be combined with --kafka, because only 3.9 has both control planes",
    );
  }
  return showPlanes(seeds, workers, options, io);
}

function readClaims(ids: readonly string[]): readonly Claim[] {
  if (ids.length === 0) return CLAIMS;
  const known = CLAIMS.map(({ id }) => id);
  return ids.map((id) => {
    const claim = CLAIMS.find((candidate) => candidate.id.toLowerCase() === id.toLowerCase());
    if (claim !== undefined) return claim;
    if (waiversOf(id).length > 0)
      throw new UsageError(`${id} is a clause without a test of its own. See: trial explain ${id}`);
    const near = nearest(id, known);
    const hint = near === null ? `Known: ${known.join(", ")}.` : `Did you mean "${near}"?`;
    throw new UsageError(`no claim "${id}". ${hint}`);
  });
}

// --- claims -------------------------------------------------------------------------------------------

async function trialOfClaims(
  claims: readonly Claim[],
  seeds: number,
  workers: number,
  options: ClaimsCommandOptions & { readonly kafka: string },
  io: Io,
): Promise<ExitCode> {
  const { kafka } = options;
  const say = printerOf(io, options.json === true);
  const searches = claims.reduce((sum, claim) => sum + claim.searches.length, 0);
  say([
    `CLAIMS ${plural(claims.length, "claim")}, ${plural(searches, "search", "searches")}, ${plural(seeds, "seed")} each   ${formatTool(TOOL)}`,
    `  on Kafka ${kafka}; a command without --kafka runs on the release of its file, or 3.9`,
    "",
  ]);
  const measured = readMeasured();
  const { value: judged, interrupted } = await conducted(workers, seeds * searches, io, (search) =>
    judgeClaims(claims, measured, { seeds, kafka, ...search }),
  );
  const colors = paint(io.color && options.json !== true);
  const compared = readCompared(packageRoot());
  for (const one of judged) say(claimLines(one, compared, colors));
  if (judged.length < claims.length) {
    say([`${plural(claims.length - judged.length, "claim")} not checked: interrupted`]);
  }
  if (options.json === true) io.out(jsonLine({ tool: TOOL, kafka, claims: judged.map(claimJson) }));
  if (interrupted) return ExitCode.INTERRUPTED;
  if (options.write === true) {
    const found = Object.fromEntries(
      judged.map(({ claim, searches: done }) => [
        claim.id,
        done.map(({ search: _, outcome: __, ...measures }) => measures),
      ]),
    );
    io.outputs.attempt(() =>
      writeMeasured({
        ...measured,
        build: TOOL.build,
        kafka,
        seeds,
        claims: { ...measured.claims, ...found },
      }),
    );
  }
  return exitCodeOf(judged);
}

function exitCodeOf(judged: readonly JudgedClaim[]): ExitCode {
  if (judged.some(({ errors }) => errors.length > 0)) return ExitCode.INTERNAL;
  if (judged.some(({ verdict }) => verdict === "counterexample")) return ExitCode.VIOLATED;
  return judged.some(({ verdict }) => verdict === "not shown") ? ExitCode.UNKNOWN : ExitCode.HELD;
}

function formatVerdict({ verdict, trials }: JudgedClaim, colors: Paint): string {
  switch (verdict) {
    case "holds":
    case "holds with exceptions":
      return trials > 0
        ? `${colors.green(verdict)} in a sample of ${plural(trials, "trial")}`
        : `${colors.green(verdict)}, judging only by the examples below`;
    case "false":
      return colors.yellow("false in general");
    case "counterexample":
      return colors.red("COUNTEREXAMPLE");
    case "not shown":
      return colors.red("not shown");
    case "not tried":
      return colors.yellow("not tried");
  }
}

function claimLines(judged: JudgedClaim, compared: AllCompared, colors: Paint): string[] {
  const { claim, searches, exhibits, errors } = judged;
  const lines = [
    `${colors.bold(claim.id.padEnd(6))}${wrap(claim.description, screenWidth(), 6)}`,
    `      ${formatVerdict(judged, colors)}`,
    `      ${wrap(claim.fact, screenWidth(), 6)}`,
  ];
  for (const { search, trials, counterexample, outcome } of searches) {
    const found =
      counterexample === null
        ? `${plural(trials, "seed")}, no counterexample; ${formatOutcome(outcome)}`
        : `seed ${counterexample.seed}: ${counterexample.observed}`;
    lines.push(
      `      - ${wrap(`${search.under} (${search.set?.["kafka"]}): ${found}`, screenWidth() - 4, 8)}`,
    );
  }
  if (claim.unsearched !== undefined) {
    lines.push(`      - ${wrap(`not searched: ${claim.unsearched}`, screenWidth() - 4, 8)}`);
  }
  for (const { exhibit, scenario, seed, kafka, observed } of exhibits) {
    const words =
      observed === null ? colors.red(`${exhibit.description}: NOT SHOWN by`) : exhibit.description;
    lines.push(`      ${exhibit.clause.padEnd(6)}${wrap(words, screenWidth(), 12)}`);
    const on = kafka === null ? "" : ` --kafka ${kafka}`;
    lines.push(
      `            ${colors.cyan(`${TRIAL_COMMAND} run ${scenario} --seed ${seed}${on}`)}`,
    );
    const seen = seenOnKafka(basename(exhibit.file, ".yaml"), compared);
    if (seen === null) continue;
    const { versions, command } = seen;
    lines.push(`            seen on Kafka ${versions}: ${colors.cyan(command)}`);
  }
  for (const error of errors) lines.push(`      ${colors.red(`internal error: ${error}`)}`);
  return [...lines, ""];
}

/** Summarizes the effect on the data, since a claim can hold even when records are lost. */
function formatOutcome({ lost, duplicated, longestOutage }: OutcomeSummary): string {
  return [
    lost === 0 ? "nothing lost" : `${plural(lost, "acknowledged record")} lost`,
    duplicated === 0 ? "" : `${grouped(duplicated)} duplicated`,
    longestOutage === 0 ? "" : `longest outage ${briefly(longestOutage)}`,
  ]
    .filter((words) => words !== "")
    .join(", ");
}

function claimJson({ claim, verdict, trials, searches, exhibits }: JudgedClaim): unknown {
  return {
    id: claim.id,
    description: claim.description,
    fact: claim.fact,
    verdict,
    isSample: verdict === "holds" || verdict === "holds with exceptions",
    seeds: trials,
    searches: searches.map(({ search, trials: tried, counterexample, outcome }) => ({
      under: search.under,
      scenario: `scenarios/claims/${search.scenario}.yaml`,
      set: search.set ?? {},
      checks: search.checks,
      seeds: tried,
      counterexample,
      outcome,
    })),
    exceptions: exhibits.map(({ exhibit, seed, scenario, kafka, observed }) => ({
      clause: exhibit.clause,
      seed,
      scenario,
      kafka,
      description: exhibit.description,
      observed,
    })),
  };
}
