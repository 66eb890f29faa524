/** A long list of spans in rough time order, which can be searched by time. */

import type { Span } from "../../../observe/spans.ts";
import type { Micros } from "../../../sim/index.ts";

const BLOCK_SIZE = 64;

interface Block<Item> {
  readonly items: Item[];
  /** Covers all items. It is null until a search needs it. */
  extent: Span | null;
}

export class SpanLog<Item extends Span> {
  readonly #blocks: Block<Item>[] = [];
  #searchedAt: Micros = -1;

  add(item: Item): void {
    const last = this.#blocks.at(-1);
    if (last === undefined || last.items.length === BLOCK_SIZE) {
      this.#blocks.push({ items: [item], extent: null });
      return;
    }
    last.items.push(item);
    last.extent = null;
  }

  /** Items may have grown since the last search, unless the time `now` is the same. */
  overlapping(span: Span, now: Micros): Item[] {
    const overlaps = ({ from, to }: Span): boolean => from <= span.to && to >= span.from;
    const found: Item[] = [];
    for (const block of this.#blocks) {
      if (block.extent === null || now !== this.#searchedAt) block.extent = extentOf(block.items);
      if (overlaps(block.extent)) found.push(...block.items.filter(overlaps));
    }
    this.#searchedAt = now;
    return found;
  }
}

function extentOf(spans: readonly Span[]): Span {
  return {
    from: Math.min(...spans.map(({ from }) => from)),
    to: Math.max(...spans.map(({ to }) => to)),
  };
}
