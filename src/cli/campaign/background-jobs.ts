/** Background jobs that share a campaign's workers: the canary, and shrinking new kinds of failures. */

import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { FAILURE_NEEDS } from "../../campaign/files/output-kinds.ts";
import { relativePath } from "../../campaign/files/paths.ts";
import type { Store } from "../../campaign/files/store.ts";
import { NEEDS_FILE, type Needs } from "../../campaign/planning/known-failures.ts";
import type { CampaignSummary } from "../../campaign/results/summary.ts";
import { runCanary } from "../../campaign/variants/canary.ts";
import { TOOL } from "../../campaign/version.ts";
import type { BatchRunner, TrialSummary } from "../../campaign/workers/task.ts";
import { runCommand } from "../../ui/report/terminal/commands.ts";
import type { Io } from "../io.ts";

/** Shrinking gets the time of this many trials, clamped to the limits below. */
const CUT_TRIALS = 50;
const CUT_MS_LEAST = 5_000;
const CUT_MS_MOST = 30_000;
const CUTS_MOST = 5;

/** The contents of `needs.json`. It is only reused by the same build. */
interface KeptNeeds extends Needs {
  /** The name of the shrunk scenario, if it is recorded. */
  readonly scenario?: string;
  readonly seed: string;
  readonly build: string;
}

export class BackgroundJobs {
  readonly #runner: BatchRunner;
  readonly #summary: CampaignSummary;
  readonly #store: Store;
  readonly #io: Io;
  readonly #kinds = new Set<string>();
  readonly #work: Promise<unknown>[] = [];
  /** The number of failures that are being shrunk, or wait for it. */
  shrinking = 0;

  constructor(runner: BatchRunner, summary: CampaignSummary, store: Store, io: Io) {
    this.#runner = runner;
    this.#summary = summary;
    this.#store = store;
    this.#io = io;
  }

  startCanary(): void {
    const { cwd } = this.#io;
    const song = runCanary(this.#runner, cwd).then((canary) => {
      this.#summary.canary = canary;
    });
    this.#work.push(song);
  }

  /**
   * Shrinks the first failure of each check that has not been shrunk yet. `file` is its failure
   * file.
   */
  found({ scenario, violations, failureFile, wallMs }: TrialSummary, file: string | null): void {
    const { cut } = this.#runner;
    if (failureFile === null || file === null || violations.length === 0) return;
    const folder = dirname(resolve(this.#io.cwd, file));
    const kept = keptNeeds(folder);
    if (kept !== null) {
      this.#tell(file, folder, kept);
      return;
    }
    const kind = `${scenario} ${violations[0]?.check}`;
    if (cut === undefined || this.#kinds.has(kind) || this.#kinds.size >= CUTS_MOST) return;
    this.#kinds.add(kind);
    const budgetMs = Math.min(CUT_MS_MOST, Math.max(CUT_MS_LEAST, wallMs * CUT_TRIALS));
    const cutting = cut({ failure: failureFile, budgetMs }).then((result) => {
      if (result === null) return;
      const path = this.#store.writeScenario(
        join(folder, SMALLEST),
        (at) => `# ${this.#command(at, result.seed)}\n${result.scenario}`,
      );
      if (path === null) return;
      const needs = {
        ...result.needs,
        seed: result.seed,
        build: TOOL.build,
        scenario: basename(path),
      };
      this.#store.replace(join(folder, NEEDS_FILE), `${JSON.stringify(needs)}\n`, FAILURE_NEEDS);
      this.#tell(file, folder, needs);
    });
    this.shrinking++;
    this.#work.push(cutting.finally(() => this.shrinking--));
  }

  #tell(file: string, folder: string, { faults, seed, scenario = SMALLEST }: KeptNeeds): void {
    this.#summary.needs.set(file, { faults, command: this.#command(join(folder, scenario), seed) });
  }

  #command(path: string, seed: string): string {
    const scenario = relativePath(this.#io.cwd, path);
    return runCommand({ scenario, seed, variant: null, overrides: [] });
  }

  /** Waits for all jobs. Their failures do not affect the campaign's result. */
  async settled(): Promise<void> {
    await Promise.allSettled(this.#work);
  }
}

/** The shrunk scenario, stored next to the failure file. */
const SMALLEST = "scenario.yaml";

function keptNeeds(folder: string): KeptNeeds | null {
  const path = join(folder, NEEDS_FILE);
  if (!existsSync(path) || !existsSync(join(folder, SMALLEST))) return null;
  try {
    const needs = JSON.parse(readFileSync(path, "utf8")) as Partial<KeptNeeds>;
    return needs.build === TOOL.build ? (needs as KeptNeeds) : null;
  } catch {
    return null;
  }
}
