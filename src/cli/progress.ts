/** Shows a campaign's progress. */
import type { CampaignSummary } from "../campaign/results/summary.ts";
import { compact, grouped, plural } from "../ui/report/terminal/text.ts";
import type { Io } from "./io.ts";
import { ProgressLine, progressBar, REDRAW_MS } from "./progress-line.ts";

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
  readonly #line: ProgressLine;
  #timer: NodeJS.Timeout | null = null;

  constructor(options: ProgressOptions) {
    this.#options = options;
    this.#from = options.io.now();
    this.#line = new ProgressLine(options.io);
    const { trials, events } = options.summary;
    this.#before = { trials, events };
  }

  start(): void {
    const format = (): string =>
      this.#options.io.terminal ? `${progressBar(this.#share())} ${this.#words()}` : this.#words();
    this.#timer = setInterval(() => this.#line.show(format), REDRAW_MS);
    this.#timer.unref();
  }

  stop(): void {
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#line.clear();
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
    // A narrow terminal cuts off the end of the line.
    return [
      done,
      failures === 0 ? "no failures" : plural(failures, "failure"),
      left === null ? "ETA -" : `ETA ${left}s`,
      `${((summary.trials - before.trials) / seconds).toFixed(1)}/s`,
      `${compact((summary.events - before.events) / seconds)} events/s`,
      ...(runner?.threads === undefined ? [] : [plural(runner.threads, "remote thread")]),
    ].join("  ");
  }
}
