/** Runs several searches side by side. */
import type { ExplorerProgress } from "./explorer.ts";

type Search = Generator<ExplorerProgress, void, void>;

/** Every search gets to each number of faults before any goes deeper. */
export function* interleave(searches: readonly Search[]): Search {
  let running = searches;
  for (let faults = 0; running.length > 0; faults++) {
    const unfinished = [];
    for (const search of running) {
      let next = search.next();
      for (; !next.done && next.value.faults <= faults; next = search.next()) yield next.value;
      if (!next.done) unfinished.push(search);
    }
    running = unfinished;
  }
}
