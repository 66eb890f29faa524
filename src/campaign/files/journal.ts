/**
 * A campaign's journal is NDJSON: a header, then one line per finished trial. It survives a killed
 * campaign and holds everything that the summary shows, so `--resume` can continue from it.
 *
 * The oldest journals record less about each trial. The summary omits what they lack.
 */

import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { withRenamedFields } from "../../analysis/replay/former-fields.ts";
import { withoutSwitches } from "../../analysis/replay/migration.ts";
import { withCurrentHeaderNames, withCurrentWaiver } from "../../analysis/replay/renamed.ts";
import type { PublicFinding } from "../../checks/finding.ts";
import { type Outside, withKind } from "../../checks/waivers/outside.ts";
import type { JvmStart, KafkaChanges } from "../../cluster/backend.ts";
import type { ChangedCode } from "../../cluster/real-evidence.ts";
import type { Crash } from "../../scenario/applications/crashes.ts";
import type { Override } from "../../scenario/overrides.ts";
import type { UntestedRequirement } from "../../scenario/requirement.ts";
import type { Expected } from "../../scenario/scenario.ts";
import type { SettingNote } from "../../scenario/settings/read-settings.ts";
import type { Coverage } from "../../trial/judge/coverage.ts";
import { statusOf } from "../../trial/judge/status-rules.ts";
import type { Verdict } from "../../trial/result.ts";
import { orElse } from "../../util/or-else.ts";
import { UsageError } from "../../util/usage-error.ts";
import { isFailure, type TrialSummary } from "../workers/task.ts";
import { formerLosses, withExistingLosses } from "./former-losses.ts";
import { outcomeOf, type StoredOutcome } from "./former-outcome.ts";
import { isRunning, type ProcessMark } from "./running.ts";
import { eachLine } from "./text-file.ts";

export interface JournalHeader extends KafkaChanges {
  /** In the syntax of `--seeds`. */
  readonly seeds: string;
  readonly variant: string | null;
  /** The digest of a user's variant. */
  readonly variantDigest?: string | undefined;
  /** The scenario names, in campaign order. */
  readonly scenarios: readonly string[];
  /** The command-line argument for each scenario: a shipped name or a path. */
  readonly arguments?: readonly string[];
  /** The digest of each scenario's text. */
  readonly texts?: readonly string[];
  /** The content digest of each scenario. Earlier releases did not write it. */
  readonly contents?: readonly string[];
  /** The `expect:` block of each scenario, so that a summary does not need the files. */
  readonly expectations?: readonly Expected[];
  readonly overrides?: readonly Override[];
  /** True if no scenario was named, so that all shipped ones run. Historical ones then keep their release. */
  readonly isTour?: boolean;
  /** The enumerated crashes of all shards, by scenario. */
  readonly crashes?: { readonly [scenario: string]: readonly Crash[] };
  /** True if the only scenario is a grid. The range of seeds then selects its cells by position. */
  readonly isGrid?: boolean;
  /** The notes from reading the settings files. */
  readonly notes?: readonly SettingNote[];
  /** What journals of earlier releases have in place of `notes`. */
  readonly warnings?: readonly string[];
  readonly budgetMs?: number | null;
  readonly failOn?: readonly string[];
  readonly allowKnownBugs?: true;
  /** The shard of a split campaign, such as `3/10`. */
  readonly shard?: string | null;
  /** The real Kafka that it runs on: a release, or the folder of its jars. Absent for the model. */
  readonly real?: string;
  /** How real Kafka's JVMs start. The default is `cold`. */
  readonly jvmStart?: JvmStart;
  /** Also run each trial without the patch, and find the first difference. */
  readonly firstDifference?: boolean;
  /** The code that the trials' probes measure. Absent without a patch or a base. */
  readonly changedCode?: ChangedCode;
}

/** A header as stored, with the time and the build that wrote it. */
export type WrittenHeader = JournalHeader & {
  readonly at: string;
  readonly tool: { readonly version: string; readonly build: string };
};

interface TrialLine extends Partial<Omit<TrialSummary, "failureFile" | "outcome" | "coverage">> {
  readonly kind: "trial";
  readonly outcome?: StoredOutcome | null;
  readonly coverage?: (Pick<Coverage, "evaluated" | "exposure"> & Partial<Coverage>) | null;
  readonly scenario: string;
  readonly seed: string;
  readonly verdict: Verdict;
  readonly events: number;
  readonly wallMs: number;
  readonly fingerprint: string;
  /** Names of the violated checks. */
  readonly checks?: readonly string[];
  readonly clauses?: readonly string[];
  readonly failed?: true;
  readonly variant?: string;
  /** The trial's failure file, relative to the store. */
  readonly file?: string;
  /** Milliseconds since the campaign started, excluding interruptions. */
  readonly elapsedMs?: number;
}

export function trialLine(
  trial: TrialSummary,
  variant: string | null,
  file: string | null,
  elapsedMs: number,
): TrialLine {
  const { scenario, seed, verdict, why, fingerprint, events, virtualMicros, wallMs } = trial;
  const { violations, secondFingerprint, goals, outcome } = trial;
  const outside = firstOfEach(trial.outside);
  const checks = [...new Set(violations.map(({ check }) => check))];
  const clauses = [...new Set(outside.map(({ clause }) => clause))];
  return {
    kind: "trial",
    scenario,
    seed,
    ...(variant === null ? {} : { variant }),
    status: trial.status,
    verdict,
    ...(why === null ? {} : { why }),
    ...(trial.error === null ? {} : { error: trial.error }),
    ...(checks.length === 0 ? {} : { checks }),
    ...(clauses.length === 0 ? {} : { clauses }),
    ...(isFailure(trial) ? { failed: true } : {}),
    ...(trial.rerun && { rerun: trial.rerun }),
    ...(trial.known ? { known: true } : {}),
    fingerprint,
    ...(secondFingerprint === null ? {} : { secondFingerprint }),
    events,
    virtualMicros,
    wallMs: Math.round(wallMs * 10) / 10,
    elapsedMs: Math.round(elapsedMs),
    ...(file === null ? {} : { file }),
    ...(violations.length === 0 ? {} : { violations: firstOfEach(violations) }),
    ...(outside.length === 0 ? {} : { outside }),
    ...(trial.modelCheck && { modelCheck: trial.modelCheck }),
    ...(goals.length === 0 ? {} : { goals }),
    ...(trial.requirements.length === 0 ? {} : { requirements: trial.requirements }),
    ...(trial.failOn && { failOn: trial.failOn }),
    ...(trial.excused && { excused: trial.excused }),
    ...(trial.warnings.length === 0 ? {} : { warnings: trial.warnings }),
    ...(trial.remarks && { remarks: trial.remarks }),
    ...(trial.losses.length === 0 ? {} : { losses: trial.losses }),
    ...(trial.harms && { harms: trial.harms }),
    ...(trial.flaws && { flaws: trial.flaws }),
    ...realEvidenceOf(trial),
    ...(trial.compared && { compared: trial.compared }),
    ...(trial.overlap && { overlap: trial.overlap }),
    ...(trial.followed && { followed: trial.followed }),
    ...(trial.znodes && { znodes: trial.znodes }),
    ...(trial.applications && { applications: trial.applications }),
    coverage: trial.coverage,
    outcome,
  };
}

type Evidence = Pick<
  TrialSummary,
  "executed" | "logged" | "newerRelease" | "newerZooKeeper" | "possibleBugs" | "firstDifference"
>;

function realEvidenceOf({
  executed,
  logged,
  newerRelease,
  newerZooKeeper,
  possibleBugs,
  firstDifference,
}: Evidence): Evidence {
  return {
    ...(executed && { executed }),
    ...(logged && { logged }),
    ...(newerRelease && { newerRelease }),
    ...(newerZooKeeper && { newerZooKeeper }),
    ...(possibleBugs && { possibleBugs }),
    ...(firstDifference && { firstDifference }),
  };
}

/**
 * Keeps only the first finding for each combination of check and waiver, which is all that a
 * summary shows.
 */
function firstOfEach<One extends PublicFinding & Partial<Outside>>(
  findings: readonly One[],
): One[] {
  const seen = new Set<string>();
  return findings.filter(({ waiver, bug, check }) => {
    const key = `${waiver} ${bug?.name} ${check}`;
    return !seen.has(key) && seen.add(key);
  });
}

export interface JournalTrial {
  readonly trial: TrialSummary;
  readonly file: string | null;
}

function trialOf(line: TrialLine): JournalTrial {
  const finding = (check: string) => ({ check, at: 0, description: "", observed: line.why ?? "" });
  const waived = (clause: string) => ({ ...finding(""), clause, waiver: "", because: "" });
  const { file = null, scenario, seed, verdict, fingerprint, events, wallMs } = line;
  const stored = {
    scenario,
    seed,
    verdict,
    fingerprint,
    events,
    wallMs,
    known: line.known ?? false,
    ...(line.rerun && { rerun: line.rerun }),
    why: line.why ?? null,
    error: line.error ?? null,
    secondFingerprint: line.secondFingerprint ?? null,
    virtualMicros: line.virtualMicros ?? 0,
    goals: line.goals ?? [],
    outcome: line.outcome ? outcomeOf(line.outcome) : null,
    violations: line.violations?.map(withRenamedFields) ?? (line.checks ?? []).map(finding),
    outside: (line.outside?.map(withRenamedFields) ?? (line.clauses ?? []).map(waived)).map((one) =>
      withKind(withCurrentWaiver(one)),
    ),
    failureFile: null,
    requirements: line.requirements ?? [],
    ...(line.failOn && { failOn: line.failOn }),
    ...(line.excused && { excused: line.excused }),
    ...(line.harms && { harms: line.harms }),
    ...(line.remarks && { remarks: line.remarks }),
    ...(line.flaws && { flaws: line.flaws }),
    ...(line.modelCheck && { modelCheck: line.modelCheck }),
    ...realEvidenceOf(line),
    ...(line.compared && { compared: line.compared }),
    ...(line.overlap && { overlap: line.overlap }),
    ...(line.followed && { followed: line.followed }),
    ...(line.znodes && { znodes: line.znodes }),
    ...(line.applications && { applications: line.applications }),
  };
  // Journals of earlier releases lack these fields.
  const { status = statusOf(stored), warnings = [] } = line;
  // A journal that has existing data lists every loss of the load's records.
  const known = line.losses ?? (stored.outcome?.existing ? [] : formerLosses(stored));
  const losses = withExistingLosses(known, stored.outcome);
  const coverage = line.coverage ? { partial: [], ...line.coverage } : null;
  return { trial: { ...stored, status, losses, coverage, warnings }, file };
}

/** Throws UsageError if the file is not a journal. `option` is the flag to name in the message. */
export function readJournalHeader(
  path: string,
  argument: string,
  option = "--resume ",
): WrittenHeader {
  if (!existsSync(path) || statSync(path).isDirectory()) {
    throw new UsageError(`${option}${argument}: no such journal`);
  }
  let first: { readonly kind?: unknown } | null = null;
  eachLine(path, argument, (line) => {
    first = parsed(line);
    return false;
  });
  const header = first as { readonly kind?: unknown } | null;
  if (header?.kind !== "campaign")
    throw new UsageError(`${option}${argument}: expected the journal of a campaign`);
  const written = withCurrentHeaderNames(header as WrittenHeader);
  return {
    ...written,
    ...(written.overrides && { overrides: withoutSwitches(written.overrides) }),
  };
}

/**
 * Visits each trial once, in the order in which they finished, and returns the elapsed
 * milliseconds. A line that was truncated when the campaign was killed is ignored.
 */
export function readJournalTrials(path: string, name: string, visit: TrialVisitor): number {
  return readTrialsOfAll([{ path, name }], visit);
}

type TrialVisitor = (trial: JournalTrial, elapsedMs: number) => void;

export interface JournalFile {
  readonly path: string;
  /** The path to print. */
  readonly name: string;
}

/** Like `readJournalTrials`, for the journals of one campaign. The elapsed time is that of the last one. */
export function readTrialsOfAll(journals: readonly JournalFile[], visit: TrialVisitor): number {
  const seen = new Set<string>();
  let elapsedMs = 0;
  const read = (text: string): void => {
    const line = parsed(text) as TrialLine | null;
    if (line?.kind !== "trial") return;
    const stored = line.rerun?.isExtra ? `${line.rerun.file} ${line.fingerprint}` : "";
    const name = `${line.scenario} ${line.seed} ${stored}`;
    if (seen.has(name)) return;
    seen.add(name);
    elapsedMs = line.elapsedMs ?? elapsedMs;
    visit(trialOf(line), elapsedMs);
  };
  for (const { path, name } of journals) eachLine(path, name, read);
  return elapsedMs;
}

function parsed(line: string): { readonly kind?: unknown } | null {
  return orElse(() => JSON.parse(line) as { readonly kind?: unknown } | null, null);
}

/** The newest journal in the folder whose campaign was killed or interrupted, or null. */
export function unfinishedJournal(folder: string): string | null {
  if (!existsSync(folder)) return null;
  const names = readdirSync(folder).filter((name) => name.endsWith(".ndjson"));
  for (const name of names.sort().reverse()) {
    const path = join(folder, name);
    const { end, writer } = stateOf(path);
    if (writer === null && !isFinalEnd(end)) return path;
  }
  return null;
}

/** The last line of a campaign that has ended. */
export interface JournalEnd {
  readonly reason?: unknown;
  readonly trials?: number;
  /** What the campaign as a whole left untested. */
  readonly untested?: readonly UntestedRequirement[];
}

/** Null if the journal's campaign was killed or interrupted, or is still running. */
export function finalEndOf(path: string): JournalEnd | null {
  const { end } = stateOf(path);
  return isFinalEnd(end) ? end : null;
}

function isFinalEnd(end: JournalState["end"]): boolean {
  return end !== null && end.reason !== "interrupted";
}

interface JournalState {
  readonly end: JournalEnd | null;
  /** The process that is still writing the journal. */
  readonly writer: ProcessMark | null;
}

function stateOf(path: string): JournalState {
  let end: JournalState["end"] = null;
  let writer: ProcessMark | null = null;
  eachLine(path, path, (line) => {
    // Trial lines do not need to be parsed.
    const [, kind] = /^\{"kind":"(end|campaign|resumed)"/.exec(line) ?? [];
    const said = kind === undefined ? null : (parsed(line) as Writing & JournalState["end"]);
    end = kind === "end" ? said : null;
    if (said !== null && kind !== "end") writer = said.process ?? null;
  });
  const isWritten = writer !== null && end === null && isRunning(writer);
  return { end, writer: isWritten ? writer : null };
}

interface Writing {
  readonly process?: ProcessMark;
}

/** Throws UsageError if the journal's campaign is still running. */
export function rejectRunning(path: string, argument: string): void {
  const { writer } = stateOf(path);
  if (writer === null) return;
  throw new UsageError(
    `--resume ${argument}: the campaign is still running as process ${writer.pid}. Stop it first, or wait`,
  );
}
