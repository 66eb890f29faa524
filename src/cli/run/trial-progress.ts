/**
 * Shows the progress of a long trial on stderr: in place on a terminal, otherwise a line every ten
 * seconds. It includes the seed, in case the trial never finishes.
 */

import { withPlannedLoad } from "../../scenario/planned-load.ts";
import { type Micros, parseDuration, SECOND, type World } from "../../sim/index.ts";
import type { Trial } from "../../trial/trial.ts";
import { compact, wall } from "../../ui/report/terminal/text.ts";
import { ProgressLine, progressBar } from "../progress-line.ts";

const EVENTS_BETWEEN_LOOKS = 4096;

export class TrialProgress extends ProgressLine {
  attach({ world, options, scenario, cluster, phases }: Trial): void {
    const load = parseDuration(withPlannedLoad(options.scenario).duration) as Micros;
    const before = world.afterEvent;
    // On real Kafka or in an application, a single event can take milliseconds or even seconds.
    const isModelOnly = cluster.real === undefined && scenario.apps.length === 0;
    const between = isModelOnly ? EVENTS_BETWEEN_LOOKS : 1;
    let left = between;
    world.afterEvent = (current) => {
      before?.(current);
      if (--left > 0) return;
      left = between;
      this.#look(current, options.seed, load, phases.length > 1);
    };
  }

  #look({ now, events }: World, seed: string, load: Micros, isLoadOver: boolean): void {
    this.show((ms) => {
      const done = Math.min(1, now / load);
      const seconds = `${Math.floor(now / SECOND)}s of ${Math.ceil(load / SECOND)}s`;
      const late = isLoadOver ? "settling" : `${Math.floor(now / SECOND)}s, still under load`;
      const state = done < 1 ? `${seconds}${estimate(done, ms)}` : `${late}, after ${wall(ms)}`;
      return `${progressBar(done)} seed ${seed}: ${state}, ${compact(events)} events`;
    });
  }
}

function estimate(done: number, elapsedMs: number): string {
  if (done === 0) return "";
  const seconds = Math.ceil((elapsedMs * (1 - done)) / done / 1_000);
  return `, about ${seconds < 120 ? `${seconds}s` : `${Math.round(seconds / 60)}m`} left`;
}
