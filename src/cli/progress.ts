/**
 * Shows a campaign's progress on stderr: a progress bar on a terminal, otherwise a line every ten
 * seconds.
 */
import type { SingleBar } from "cli-progress";
import type { CampaignSummary } from "../campaign/results/summary.ts";
import { compact, grouped, plural } from "../ui/report/terminal/text.ts";
import type { Io } from "./io.ts";
import { PLAIN_LINE_MS } from "./progress-line.ts";

const REDRAW_MS = 200;

export interface ProgressOptions {
  readonly io: Io;
  readonly summary: CampaignSummary;
  /** Total number of trials, or null if only the budget ends the campaign. */
  readonly total: number | null;
  readonly budgetMs: number | null;
  /** Counts the trials that fail only because of `--fail-on` or `expect`. */
  readonly requirements: { readonly unmet: number };
  readonly runner?: { readonly threads?: number };
  readonly jobs?: { readonly shrinking: number };
}

export class Progress {
  readonly #options: ProgressOptions;
  readonly #from: number;
  /** Counts from before a resume, which are excluded from the rates. */
  readonly #before: { readonly trials: number; readonly events: number };
  #bar: SingleBar | null = null;
  #timer: NodeJS.Timeout | null = null;

  constructor(options: ProgressOptions) {
    this.#options = options;
    this.#from = options.io.now();
    const { trials, events } = options.summary;
    this.#before = { trials, events };
  }

  async start(): Promise<void> {
    const { io } = this.#options;
    if (!io.terminal) {
      this.#timer = setInterval(() => io.err(`${this.#words()}\n`), PLAIN_LINE_MS);
      this.#timer.unref();
      return;
    }
    const { default: cliProgress } = await import("cli-progress");
    this.#bar = new cliProgress.SingleBar({
      format: "{bar} {words}",
      barsize: 20,
      hideCursor: true,
      clearOnComplete: true,
      stopOnComplete: false,
      // The campaign handles Ctrl-C.
      gracefulExit: false,
    });
    this.#bar.start(1000, 0, { words: this.#words() });
    this.#timer = setInterval(() => this.#draw(), REDRAW_MS);
    this.#timer.unref();
  }

  stop(): void {
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#bar?.stop();
  }

  #draw(): void {
    this.#bar?.update(Math.floor(this.#share() * 1000), { words: this.#words() });
  }

  /** Returns the progress from 0 to 1, by time or by trials, whichever is further along. */
  #share(): number {
    const { total, budgetMs, summary } = this.#options;
    const byTime = budgetMs === null ? 0 : (this.#options.io.now() - this.#from) / budgetMs;
    const byTrials = total === null || total === 0 ? 0 : summary.trials / total;
    return Math.min(1, Math.max(byTime, byTrials));
  }

  #words(): string {
    const { summary, total, io, requirements, runner, jobs } = this.#options;
    const seconds = Math.max(0.001, (io.now() - this.#from) / 1000);
    const before = this.#before;
    const share = this.#share();
    const done =
      total === null
        ? plural(summary.trials, "trial")
        : `${grouped(summary.trials)}/${grouped(total)} trials`;
    const left = share > 0.001 ? Math.round((seconds * (1 - share)) / share) : null;
    const failures = summary.failures.length + requirements.unmet;
    const shrinking = jobs?.shrinking ? [`shrinking ${plural(jobs.shrinking, "failure")}`] : [];
    if (summary.end !== null && shrinking.length > 0) return [done, ...shrinking].join("  ");
    return [
      done,
      `${((summary.trials - before.trials) / seconds).toFixed(1)}/s`,
      `${compact((summary.events - before.events) / seconds)} events/s`,
      left === null ? "ETA -" : `ETA ${left}s`,
      failures === 0 ? "no failures" : plural(failures, "failure"),
      ...(runner?.threads === undefined ? [] : [plural(runner.threads, "remote thread")]),
    ].join("  ");
  }
}
