/**
 * The result store: `store/<scenario>/<seed>/failure.json`, the `store/latest` link, and campaign
 * journals.
 *
 * A journal is NDJSON with one line per trial, appended as each trial ends. All writes are
 * synchronous, so results survive if the process is killed.
 */

import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, utimesSync } from "node:fs";
import { dirname, join, resolve, sep } from "node:path";
import type { FailureFile } from "../../analysis/replay/failure-file.ts";
import { realKafkaOf } from "../../cluster/backend.ts";
import { orElse } from "../../util/or-else.ts";
import type { CodeGate } from "../code/code-gate.ts";
import { isRecordedAsOwn, recordAsOwn } from "../code/trust-record.ts";
import { noteQuiet } from "../planning/known-failures.ts";
import { TOOL } from "../version.ts";
import type { TrialSummary } from "../workers/task.ts";
import { InputFiles } from "./input-files.ts";
import { type JournalHeader, trialLine } from "./journal.ts";
import { pointLatest } from "./latest.ts";
import { appendOutput, removeOutput, writeOutput } from "./output-file.ts";
import { FAILURE_FILE, NEW_FILE, type OutputKind, OWN_FILE } from "./output-kinds.ts";
import { isOfKind } from "./output-place.ts";
import { legalName, relativePath } from "./paths.ts";
import { propertyPathOf } from "./property-file.ts";
import { thisProcess } from "./running.ts";
import { saveFailure } from "./save-failure.ts";
import { hasOtherText, scenarioPath } from "./scenario-path.ts";

export class Store {
  readonly #cwd: string;
  readonly #root: string;
  readonly #inputs: InputFiles;
  readonly #gate: Pick<CodeGate, "trustsAll">;
  /** The first write error, if any. Results are still printed when the store is not writable. */
  problem: string | null = null;
  #journal: string | null = null;

  /**
   * No failure file among the `inputs` is changed. A command that opens stored files passes its `gate`, so that
   * nothing that it derives from an untrusted file becomes trusted.
   */
  constructor(
    cwd: string,
    inputs = new InputFiles(),
    gate: Pick<CodeGate, "trustsAll"> = { trustsAll: true },
  ) {
    this.#gate = gate;
    this.#inputs = inputs;
    this.#cwd = cwd;
    this.#root = join(cwd, "store");
  }

  /**
   * Writes a failure file and points `store/latest` at its folder. Returns the relative path, or
   * null on a write error. It uses a separate folder rather than replace another trial with the same seed, an
   * input, or a predicate that the user has edited.
   */
  writeFailure(
    scenario: string,
    seed: string,
    variant: string | null,
    text: string,
    predicate?: string | null,
  ): string | null {
    return this.#trying(() => {
      const name = folderName(seed, variant);
      let folder = join(this.#folderOf(scenario), name);
      for (let i = 2; this.#isTaken(join(folder, "failure.json"), text, predicate); i++) {
        folder = join(this.#folderOf(scenario), `${name}.${i}`);
      }
      const path = join(folder, "failure.json");
      saveFailure(path, { text, predicate, isForeign: !this.#gate.trustsAll });
      this.#pointLatest(folder);
      return relativePath(this.#cwd, path);
    });
  }

  #isTaken(path: string, text: string, predicate: string | null | undefined): boolean {
    if (predicate !== undefined && hasOtherText(propertyPathOf(path), predicate)) return true;
    if (!hasOtherText(path, text)) return false;
    const isInput = this.#inputs.has(path) || this.#inputs.hasFolderOf(path);
    return isInput || !isOfKind(path, FAILURE_FILE) || isOfAnother(path, text);
  }

  /** Points `store/latest` at the failure that a screen leads with, if its file is in this store. */
  offer(file: string | null | undefined): void {
    if (file == null) return;
    const path = resolve(this.#cwd, file);
    if (path.startsWith(this.#root + sep) && existsSync(path)) this.#pointLatest(dirname(path));
  }

  /** True if this user's kafka-trial has written the file. */
  isOwn(file: string): boolean {
    return orElse(() => isRecordedAsOwn(readFileSync(resolve(this.#cwd, file), "utf8")), false);
  }

  /** Makes a stored failure that has failed again the newest one, without changing it. Returns `file`. */
  reuseFailure(file: string): string {
    const [path, now] = [resolve(this.#cwd, file), new Date()];
    this.#trying(() => utimesSync(path, now, now));
    this.#pointLatest(dirname(path));
    return file;
  }

  /** Creates a folder that no other caller gets, and returns its name: `name`, or `name.2` and so on. */
  reserveFolder(scenario: string, name: string): string {
    const reserved = this.#trying(() => {
      mkdirSync(this.#folderOf(scenario), { recursive: true });
      for (let i = 1; ; i++) {
        const candidate = i === 1 ? name : `${name}.${i}`;
        try {
          mkdirSync(join(this.#folderOf(scenario), candidate));
          return candidate;
        } catch (error) {
          if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
        }
      }
    });
    // The write that follows reports the problem.
    return reserved ?? name;
  }

  /** Writes a property's scenario and failure file into a folder from `reserveFolder`, like `writeFailure`. */
  writeCounterexample(
    scenario: string,
    name: string,
    yaml: string | null,
    text: string,
    predicate?: string | null,
  ): string | null {
    return this.#trying(() => {
      const folder = join(this.#folderOf(scenario), name);
      if (yaml !== null) writeOutput(join(folder, "scenario.yaml"), yaml, OWN_FILE);
      saveFailure(join(folder, "failure.json"), { text, predicate });
      this.#pointLatest(folder);
      return relativePath(this.#cwd, join(folder, "failure.json"));
    });
  }

  /** Streams a recording into a new folder. Returns the relative path, or null on a write error. */
  writeRecording(scenario: string, seed: string, parts: Iterable<string>): string | null {
    return this.#trying(() => {
      const folder = join(
        this.#folderOf(scenario),
        this.reserveFolder(scenario, folderName(seed, null)),
      );
      const path = join(folder, "failure.json");
      try {
        saveFailure(path, { text: parts });
      } catch (error) {
        rmSync(folder, { recursive: true, force: true });
        throw error;
      }
      this.#pointLatest(folder);
      return relativePath(this.#cwd, path);
    });
  }

  /** Replaces a file of this kind, or removes it for null. Returns false on an error. */
  replace(path: string, text: string | null, kind: OutputKind = OWN_FILE): boolean {
    const file = resolve(this.#cwd, path);
    const isDone = this.#trying(() => {
      if (text === null) removeOutput(file);
      else writeOutput(file, text, kind);
      return true;
    });
    return isDone ?? false;
  }

  /**
   * Writes a scenario, and returns its path, or null on a write error. If the file there differs, the user
   * may have edited it, so the new one gets a name such as `scenario.2.yaml`. `textAt` gives the text for
   * a path.
   */
  writeScenario(path: string, textAt: (path: string) => string): string | null {
    return this.#trying(() => {
      const free = scenarioPath(path, (one) => hasOtherText(resolve(this.#cwd, one), textAt(one)));
      writeOutput(resolve(this.#cwd, free), textAt(free), NEW_FILE, free);
      return free;
    });
  }

  /** Returns `path`, or a numbered one if a file is there. */
  unusedScenarioPath(path: string): string {
    return scenarioPath(path, (one) => existsSync(resolve(this.#cwd, one)));
  }

  #trying<Result>(write: () => Result): Result | null {
    try {
      return write();
    } catch (error) {
      this.problem ??= (error as Error).message;
      return null;
    }
  }

  /** Starts a campaign's journal. Returns the relative path, or null on a write error. */
  beginJournal(header: JournalHeader, now: Date): string | null {
    this.#journal = this.#newJournal(now);
    if (this.#journal === null) return null;
    const process = thisProcess();
    const line = { kind: "campaign", tool: TOOL, at: now.toISOString(), process, ...header };
    // Only the header names code, and all of it comes from the command line.
    recordAsOwn(JSON.stringify(line));
    this.#append(line);
    return this.#journal === null ? null : relativePath(this.#cwd, this.#journal);
  }

  /** Writes a whole journal, whose parts `copy` supplies. Returns the relative path, or null on a write error. */
  writeJournal(now: Date, copy: (write: (lines: string) => void) => void): string | null {
    const path = this.#newJournal(now);
    if (path === null) return null;
    return this.#trying(() => {
      try {
        copy((lines) => appendOutput(path, lines));
      } catch (error) {
        removeOutput(path);
        throw error;
      }
      return relativePath(this.#cwd, path);
    });
  }

  /** Returns the path for a new journal, or null if its folder cannot be created. */
  #newJournal(now: Date): string | null {
    const folder = this.journals;
    if (this.#trying(() => mkdirSync(folder, { recursive: true }) ?? folder) === null) return null;
    return join(folder, journalName(folder, now));
  }

  /** The folder that contains the journals. */
  get journals(): string {
    return join(this.#root, "campaigns");
  }

  /** Reopens a journal for appending. Its last line may be incomplete. */
  continueJournal(path: string, now: Date): void {
    this.#journal = path;
    this.#trying(() => appendOutput(path, "\n"));
    const process = thisProcess();
    this.#append({ kind: "resumed", tool: TOOL, at: now.toISOString(), process });
  }

  /** Appends one result to the journal. */
  journal(
    trial: TrialSummary,
    variant: string | null,
    file: string | null,
    elapsedMs: number,
  ): void {
    this.#append(trialLine(trial, variant, file, elapsedMs));
  }

  endJournal(end: { readonly [key: string]: unknown }): void {
    this.#append({ kind: "end", ...end });
  }

  #append(line: object): void {
    const journal = this.#journal;
    if (journal === null) return;
    const done = this.#trying(() => {
      appendOutput(journal, `${JSON.stringify(line)}\n`);
      return true;
    });
    if (done === null) this.#journal = null;
  }

  noteQuiet(file: string, now: Date): void {
    this.#trying(() => noteQuiet(this.#cwd, file, now.getTime()));
  }

  #folderOf(scenario: string): string {
    return join(this.#root, legalName(scenario));
  }

  #pointLatest(folder: string): void {
    this.#trying(() => pointLatest(this.#root, folder));
  }
}

/** Journal names sort in creation order, even if the clock was set back. */
function journalName(folder: string, now: Date): string {
  const nameOf = (time: Date) => `${time.toISOString().replace(/[:.]/g, "-")}.ndjson`;
  const last = readdirSync(folder)
    .filter((name) => JOURNAL.test(name))
    .reduce((a, b) => (a > b ? a : b), "");
  if (nameOf(now) > last) return nameOf(now);
  const [, day, ...time] = JOURNAL.exec(last) as unknown as string[];
  const before = Date.parse(`${day}T${time.slice(0, 3).join(":")}.${time[3]}Z`);
  return nameOf(new Date(before + 1));
}

const JOURNAL = /^(\d{4}-\d\d-\d\d)T(\d\d)-(\d\d)-(\d\d)-(\d{3})Z\.ndjson$/;

/** True if `path` holds the failure file of another trial, or of another way to fail. */
function isOfAnother(path: string, text: string): boolean {
  const trialOf = (file: string) => {
    const recorded = JSON.parse(file) as Partial<FailureFile>;
    const { scenario, plan, fingerprint, verdict, failOn } = recorded;
    return JSON.stringify([scenario, plan, fingerprint, verdict, failOn, realKafkaOf(recorded)]);
  };
  // A damaged file may be overwritten.
  return orElse(() => trialOf(readFileSync(path, "utf8")) !== trialOf(text), false);
}

/**
 * Turns a seed into a safe folder name. If characters must be replaced, or Windows would ignore their
 * case, a hash keeps names distinct.
 */
export function folderName(seed: string, variant: string | null): string {
  const whole = variant === null ? seed : `${seed}+${variant.replace(/^\.\//, "")}`;
  const safe = whole.replace(/[^A-Za-z0-9._+-]/g, "_").slice(0, 80);
  const dependsOnCase = process.platform === "win32" && /[A-Z]/.test(safe);
  if (safe === whole && !dependsOnCase && !/^\.+$/.test(safe)) return legalName(safe);
  let hash = 0;
  for (let i = 0; i < whole.length; i++) hash = (Math.imul(hash, 31) + whole.charCodeAt(i)) >>> 0;
  return legalName(`${safe.replace(/^\.+/, "_")}-${hash.toString(16)}`);
}
