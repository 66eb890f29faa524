/**
 * Shows the progress of a long trial on stderr: in place on a terminal, otherwise a line every ten
 * seconds. It includes the seed, in case the trial never finishes.
 */

import { formatTime, type Micros, parseDuration, type World } from "../../sim/index.ts";
import type { Trial } from "../../trial/trial.ts";
import { ESCAPE } from "../../ui/report/terminal/safe-output.ts";
import { compact, wall } from "../../ui/report/terminal/text.ts";
import type { Io } from "../io.ts";

const EVENTS_BETWEEN_LOOKS = 4096;
const SILENT_MS = 1000;
const REDRAW_MS = 200;
const PLAIN_LINE_MS = 10_000;

export class TrialProgress {
  readonly #io: Io;
  readonly #from: number;
  #saidAt: number;
  #drawn = false;

  constructor(io: Io) {
    this.#io = io;
    this.#from = io.now();
    // Progress first appears after one second on a terminal, and after ten seconds elsewhere.
    this.#saidAt = io.terminal ? this.#from + SILENT_MS - REDRAW_MS : this.#from;
  }

  attach({ world, options, scenario, cluster }: Trial): void {
    const load = parseDuration(scenario.duration) as Micros;
    const before = world.afterEvent;
    // On real Kafka or in an application, a single event can take milliseconds or even seconds.
    const isModelOnly = cluster.real === undefined && scenario.apps.length === 0;
    const between = isModelOnly ? EVENTS_BETWEEN_LOOKS : 1;
    let left = between;
    world.afterEvent = (current) => {
      before?.(current);
      if (--left > 0) return;
      left = between;
      this.#look(current, options.seed, load);
    };
  }

  #look(world: World, seed: string, load: Micros): void {
    const { terminal, err, now } = this.#io;
    const at = now();
    if (at - this.#saidAt < (terminal ? REDRAW_MS : PLAIN_LINE_MS)) return;
    this.#saidAt = at;
    const words =
      `seed ${seed}: ${formatTime(world.now).replace(/\.\d+s$/, "s")} virtual (${Math.ceil(load / 1e6)}s of load), ` +
      `${compact(world.events)} events in ${wall(at - this.#from)}`;
    err(terminal ? `${ESCAPE}[G${ESCAPE}[K${words.slice(0, 78)}` : `${words}\n`);
    this.#drawn = terminal;
  }

  /** Erases the progress line. */
  clear(): void {
    if (this.#drawn) this.#io.err(`${ESCAPE}[G${ESCAPE}[K`);
    this.#drawn = false;
  }
}
