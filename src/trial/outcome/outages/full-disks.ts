/** Records when brokers ran on, or could not run with, a disk that had filled by itself. */
import type { Span } from "../../../observe/spans.ts";
import type { Micros, World } from "../../../sim/index.ts";
import { listOf } from "../../../util/maps.ts";

/** It lasts until the broker starts with enough space. */
export interface FullSpan extends Span {
  to: Micros;
  /** For example `disk`, or `disk data2` if the broker has several. */
  readonly disk: string;
}

export class FullDisks {
  readonly #spans = new Map<string, FullSpan[]>();

  constructor(world: World) {
    world.observers.onStep("DiskFilled", ({ directory }, id, at) => {
      const { name, disk: own } = world.node(id);
      const disk = own.volumes?.all.length === 1 ? "disk" : `disk ${directory}`;
      const spans = listOf(this.#spans, name);
      const last = spans.findLast((span) => span.disk === disk);
      if (last !== undefined && last.to >= at) last.to = Infinity;
      else spans.push({ from: at, to: Infinity, disk });
    });
    world.observers.on("NodeStarted", (_, id, at) => {
      for (const span of this.of(world.node(id).name)) span.to = Math.min(span.to, at);
    });
  }

  of(node: string): readonly FullSpan[] {
    return this.#spans.get(node) ?? [];
  }

  /** Returns the latest span that includes the time. */
  at(node: string, time: Micros): FullSpan | undefined {
    return this.of(node).findLast(({ from, to }) => from <= time && time < to);
  }
}
