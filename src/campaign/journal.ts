/**
 * The journal of a campaign: NDJSON, first what it is, then a line per trial as it ends. Whatever kills a
 * campaign leaves the lines, and `--resume` goes on from them: all that the last screen tells is in them.
 *
 * Journals of builds before `--resume` say less of a trial; what they lack stays untold.
 */
import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Finding } from "../checks/finding.ts";
import { lossesOf } from "../trial/losses.ts";
import { statusOf } from "../trial/status.ts";
import { type Outside, withKind } from "../checks/waivers/outside.ts";
import type { Override } from "../scenario/overrides.ts";
import type { Expected } from "../scenario/scenario.ts";
import type { Verdict } from "../trial/result.ts";
import { withFormerNames } from "../util/former-names.ts";
import { UsageError } from "../util/usage-error.ts";
import { isRunning, type ProcessMark } from "./running.ts";
import { isFailure, type TrialSummary } from "./task.ts";
import { eachLine } from "./text-file.ts";

export interface JournalHeader {
  /** As in `--seeds`. */
  readonly seeds: string;
  readonly variant: string | null;
  /** Names, in the order of the campaign. */
  readonly scenarios: readonly string[];
  /** How each was named on the command line: a shipped name or a path. */
  readonly arguments?: readonly string[];
  /** Digest of each scenario's text: a changed one is another campaign. */
  readonly texts?: readonly string[];
  /** The content digest of each scenario. Earlier releases did not write it. */
  readonly contents?: readonly string[];
  /** The `expect:` block of each scenario, so that a summary does not need the files. */
  readonly expectations?: readonly Expected[];
  readonly overrides?: readonly Override[];
  readonly budgetMs?: number | null;
  readonly failOn?: readonly string[];
  /** Of a campaign that is shared out, such as `3/10`. */
  readonly shard?: string | null;
  /** Kafka's own code that it is about: a release, or the folder of its jars; absent: the model. */
  readonly real?: string;
}

/** A header as it was read, with what every line has. */
export type WrittenHeader = JournalHeader & {
  readonly at: string;
  readonly tool: { readonly version: string; readonly build: string };
};

interface TrialLine extends Partial<Omit<TrialSummary, "failureFile">> {
  readonly kind: "trial";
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
  /** Its failure file, from the folder of the store. */
  readonly file?: string;
  /** Milliseconds since the campaign began, without pauses. */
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
    ...(goals.length === 0 ? {} : { goals }),
    ...(trial.warnings.length === 0 ? {} : { warnings: trial.warnings }),
    ...(trial.losses.length === 0 ? {} : { losses: trial.losses }),
    coverage: trial.coverage,
    outcome,
  };
}

/** Of one check, and under one clause, a summary tells the first finding only. */
function firstOfEach<One extends Finding & Partial<Outside>>(findings: readonly One[]): One[] {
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
  const finding = (check: string) =>
    withFormerNames({ check, at: 0, description: "", observed: line.why ?? "" });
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
    why: line.why ?? null,
    error: line.error ?? null,
    secondFingerprint: line.secondFingerprint ?? null,
    virtualMicros: line.virtualMicros ?? 0,
    goals: line.goals ?? [],
    outcome: line.outcome ?? null,
    violations: line.violations ?? (line.checks ?? []).map(finding),
    outside: (line.outside ?? (line.clauses ?? []).map(waived)).map((one) => withKind(one)),
    failureFile: null,
  };
  // Journals of earlier releases lack these fields.
  const {
    status = statusOf(stored),
    losses = lossesOf(stored),
    coverage = null,
    warnings = [],
  } = line;
  return { trial: { ...stored, status, losses, coverage, warnings }, file };
}

/** Throws UsageError when the file is no journal; `option`: by which it was named. */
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
  if (header?.kind === "campaign") return header as WrittenHeader;
  throw new UsageError(`${option}${argument}: expected the journal of a campaign`);
}

/**
 * Visits every trial once, in the order in which they ended; returns the milliseconds that they took. A line
 * that was cut off by the end of the campaign counts as if it were not there.
 */
export function readJournalTrials(
  path: string,
  argument: string,
  visit: (trial: JournalTrial, elapsedMs: number) => void,
): number {
  const seen = new Set<string>();
  let elapsedMs = 0;
  eachLine(path, argument, (text) => {
    const line = parsed(text) as TrialLine | null;
    if (line?.kind !== "trial") return;
    const name = `${line.scenario} ${line.seed}`;
    if (seen.has(name)) return;
    seen.add(name);
    elapsedMs = line.elapsedMs ?? elapsedMs;
    visit(trialOf(line), elapsedMs);
  });
  return elapsedMs;
}

function parsed(line: string): { readonly kind?: unknown } | null {
  try {
    return JSON.parse(line) as { readonly kind?: unknown } | null;
  } catch {
    return null;
  }
}

/** The newest journal in the folder whose campaign was killed or interrupted; null when there is none. */
export function unfinishedJournal(folder: string): string | null {
  if (!existsSync(folder)) return null;
  const names = readdirSync(folder).filter((name) => name.endsWith(".ndjson"));
  for (const name of names.sort().reverse()) {
    const path = join(folder, name);
    const { end, writer } = stateOf(path);
    if (writer === null && (end === null || end.reason === "interrupted")) return path;
  }
  return null;
}

interface JournalState {
  readonly end: { readonly reason?: unknown } | null;
  /** The process that still writes it. */
  readonly writer: ProcessMark | null;
}

function stateOf(path: string): JournalState {
  let end: JournalState["end"] = null;
  let writer: ProcessMark | null = null;
  eachLine(path, path, (line) => {
    // Results need not be parsed.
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

/** Throws UsageError when the campaign of the journal still runs. */
export function refuseRunning(path: string, argument: string): void {
  const { writer } = stateOf(path);
  if (writer === null) return;
  throw new UsageError(
    `--resume ${argument}: the campaign still runs, as process ${writer.pid}; end it first, or wait`,
  );
}
