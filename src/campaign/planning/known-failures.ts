/**
 * Selects the stored failures that a campaign reruns first. Failures are grouped by check and
 * required faults, and the newest few of each group are selected. One that has passed many times
 * since is no longer selected, but its file is kept.
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import type { FailureFile } from "../../analysis/replay/failure-file.ts";
import { withoutSwitches } from "../../analysis/replay/migration.ts";
import { changesOf, type RealKafka } from "../../cluster/backend.ts";
import { areEquivalent, type Override } from "../../scenario/overrides.ts";
import { conditionsIn, hasDemands } from "../../trial/failure/requirements.ts";
import { jsonOf, orElse } from "../../util/or-else.ts";
import { appendOutput } from "../files/output-file.ts";
import { joinPath, legalName } from "../files/paths.ts";

/** Maximum number of selected failures per scenario. */
const MOST = 50;
const OF_ONE_KIND = 3;
/** A failure is retired after passing in this many campaigns. */
const QUIET_FOR_LONG = 10;

/** Stored next to a failure file. Lists the faults that the failure needs. */
export const NEEDS_FILE = "needs.json";
const QUIET_FILE = join("store", "quiet.ndjson");

export interface Needs {
  readonly check: string;
  /** Fault kinds in the smallest trial that reproduces the failure. */
  readonly faults: readonly string[];
}

/** The options of a campaign, which a failure must share to be rerun by it. */
export interface FailureFilter {
  readonly variant?: string | null;
  readonly overrides?: readonly Override[];
  /** The overrides without those that `--real` implies, as `trial run` records them. */
  readonly given?: readonly Override[];
  readonly kafka?: RealKafka | null;
  readonly failOn?: readonly string[];
}

export interface KnownFailure {
  /** Relative to the working directory. */
  readonly file: string;
  readonly seed: string;
  readonly kind: string;
  readonly since: number;
}

/** Damaged files are ignored. */
export function knownFailures(
  cwd: string,
  scenario: string,
  filter: FailureFilter = {},
): KnownFailure[] {
  const folder = join("store", legalName(scenario));
  const quiet = quietRuns(cwd);
  const isActive = ({ file, since }: KnownFailure): boolean =>
    (quiet.get(file) ?? []).filter((at) => at > since).length < QUIET_FOR_LONG;
  const found = orElse(() => readdirSync(join(cwd, folder)), [])
    .flatMap(
      (name) =>
        orElse(() => readKnown(cwd, joinPath(folder, name, "failure.json"), filter), null) ?? [],
    )
    .filter(isActive)
    .sort((a, b) => b.since - a.since || (a.file < b.file ? -1 : 1));
  const kinds = new Map<string, number>();
  const isAmongNewest = ({ kind }: KnownFailure): boolean => {
    const newer = kinds.get(kind) ?? 0;
    kinds.set(kind, newer + 1);
    return newer < OF_ONE_KIND;
  };
  return found.filter(isAmongNewest).slice(0, MOST);
}

/** Records that the trial in a failure file has passed. */
export function noteQuiet(cwd: string, file: string, at: number): void {
  appendOutput(join(cwd, QUIET_FILE), `${JSON.stringify({ file, at })}\n`);
}

/** Returns the times at which each file passed. Earlier releases noted seeds, which do not count. */
function quietRuns(cwd: string): Map<string, number[]> {
  const runs = new Map<string, number[]>();
  for (const line of textOf(join(cwd, QUIET_FILE)).split("\n")) {
    const { file, at } = (jsonOf(line) ?? {}) as { readonly file?: string; readonly at?: number };
    if (file !== undefined) runs.set(file, [...(runs.get(file) ?? []), Number(at)]);
  }
  return runs;
}

/** Returns null if the filter excludes the file. Throws if it is missing or damaged. */
function readKnown(cwd: string, file: string, filter: FailureFilter): KnownFailure | null {
  const path = join(cwd, file);
  const recorded = JSON.parse(textOf(path)) as Partial<FailureFile>;
  const { seed, violations, why, failOn } = recorded;
  if (typeof seed !== "string" || !matches(recorded, filter)) return null;
  const needs = jsonOf(textOf(join(dirname(path), NEEDS_FILE))) as Needs | undefined;
  const kind = JSON.stringify([violations?.[0]?.check ?? why ?? failOn, needs?.faults]);
  return { file, seed, kind, since: statSync(path).mtimeMs };
}

function matches(file: Partial<FailureFile>, filter: FailureFilter): boolean {
  const { variant = null, overrides = [], given = overrides, kafka, failOn } = filter;
  const codeOf = (record: Partial<RealKafka>): string =>
    JSON.stringify([record.real, changesOf(record)]);
  return (
    (file.variant ?? null) === variant &&
    codeOf(file) === codeOf(kafka ?? {}) &&
    [overrides, kafka ? given : overrides].some((own) =>
      areEquivalent(own, withoutSwitches(file.overrides ?? [])),
    ) &&
    (file.verdict !== "held" ||
      !hasDemands(file) ||
      conditionsIn(failOn).some((condition) => file.failOn?.includes(condition)))
  );
}

function textOf(path: string): string {
  return orElse(() => readFileSync(path, "utf8"), "");
}
