/** Notes when each record was sent and appended, so that a fault can follow it under other settings. */
import type { Bytes } from "../../protocol/records.ts";
import type { Micros } from "../../sim/index.ts";
import type { Trial, TrialOptions } from "../../trial/trial.ts";
import { getOrCreate } from "../../util/maps.ts";

/** The last send or append before a recorded fault. */
export interface Anchor {
  /** When it happens with the changed settings. */
  readonly at: Micros;
  /** How much later the fault came in the recording. */
  readonly delay: Micros;
}

export class RecordTimes {
  /** By node: when it first sent or appended each value. */
  readonly #times = new Map<number, Map<Bytes | null, Micros>>();

  watching(options: TrialOptions): TrialOptions {
    const onWorld = (trial: Trial): void => {
      options.onWorld?.(trial);
      // A variant's twin may follow the trial.
      if (this.#times.size > 0) return;
      const { observers } = trial.world;
      const topics = trial.scenario.topics.map(({ name }) => name);
      observers.on("RecordSent", ({ value }, node, at) => this.#note(node, value, at));
      observers.on("LogAppended", ({ topic, batch }, node, at) => {
        if (topics.includes(topic))
          for (const { value } of batch.records) this.#note(node, value, at);
      });
    };
    return { ...options, onWorld };
  }

  #note(node: number, value: Bytes | null, at: Micros): void {
    const times = getOrCreate(this.#times, node, () => new Map<Bytes | null, Micros>());
    if (!times.has(value)) times.set(value, at);
  }

  /** Returns null if no event before the fault is also in `changed`. */
  anchorOf(faultAt: Micros, changed: RecordTimes): Anchor | null {
    let anchor = null as Anchor | null;
    for (const [node, times] of this.#times) {
      for (const [value, recordedAt] of times) {
        const [at, delay] = [changed.#times.get(node)?.get(value), faultAt - recordedAt];
        if (at !== undefined && delay >= 0 && delay <= (anchor?.delay ?? Infinity))
          anchor = { at, delay };
      }
    }
    return anchor;
  }
}
