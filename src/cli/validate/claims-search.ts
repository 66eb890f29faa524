/** Runs the searches for `trial claims`, with workers, progress output and Ctrl-C handling. */

import { modelRunner } from "../../campaign/workers/work.ts";
import { grouped } from "../../ui/report/terminal/text.ts";
import type { SearchOptions } from "../../validate/claims/search.ts";
import type { Io } from "../io.ts";
import { ProgressLine } from "../progress-line.ts";
import { stopOrQuit } from "../quit.ts";

/** Ctrl-C ends the search and returns the results so far. */
export async function conducted<Result>(
  workers: number,
  total: number | null,
  io: Io,
  run: (options: Omit<SearchOptions, "seeds">) => Promise<Result>,
): Promise<{ readonly value: Result; readonly interrupted: boolean }> {
  const runner = await modelRunner(workers, io.extensions);
  let interrupted = false;
  let trials = 0;
  const line = new ProgressLine(io);
  const release = stopOrQuit(io, () => {
    interrupted = true;
  });
  const onTrial = () => {
    trials++;
    const of = total === null ? "" : ` of ${grouped(total)}`;
    line.show((elapsedMs) => `${grouped(trials)}${of} trials, ${Math.round(elapsedMs / 1000)} s`);
  };
  try {
    return { value: await run({ runner, onTrial, stopped: () => interrupted }), interrupted };
  } finally {
    release();
    line.clear();
    await runner.close();
  }
}
