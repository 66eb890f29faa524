/** Tracks how long the cluster has been free of faults. Saturation and a full disk count as faults. */
import type { Micros, Observers } from "../../sim/index.ts";

/** Calls `listener` when something begins that can make requests fail or time out. */
export function onDisturbance(observers: Observers, listener: () => void): void {
  observers.on("FaultStarted", listener);
  observers.onStep("SaturationChanged", listener);
  observers.onStep("DiskFilled", listener);
}

export class QuietPeriod {
  #faults = 0;
  #since: Micros = 0;

  /**
   * `onFault` runs before the new fault is recorded, so it can check the quiet period that just
   * ended.
   */
  constructor(observers: Observers, onFault: (at: Micros) => void = () => {}) {
    observers.on("FaultStarted", ({ fault }, _node, at) => {
      onFault(at);
      // An instantaneous fault has no FaultEnded.
      if (fault.duration !== 0) this.#faults++;
      this.#since = at;
    });
    observers.onStep("SaturationChanged", ({ isSaturated }, _node, at) => {
      if (isSaturated) onFault(at);
      this.#faults += isSaturated ? 1 : -1;
      this.#since = at;
    });
    const full = new Set<number>();
    observers.onStep("DiskFilled", (_, node, at) => {
      if (full.has(node)) return;
      onFault(at);
      full.add(node);
      this.#faults++;
    });
    observers.on("NodeStarted", (_, node, at) => {
      if (!full.delete(node)) return;
      this.#faults--;
      this.#since = at;
    });
    observers.on("FaultEnded", (_o, _node, at) => {
      this.#faults--;
      this.#since = at;
    });
  }

  /** Infinity while a fault is active. */
  get since(): Micros {
    return this.#faults > 0 ? Number.POSITIVE_INFINITY : this.#since;
  }
}
