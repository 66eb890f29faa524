/**
 * The page's state as it applies to one run: with its initial values filled in, and limited to what that run has.
 *
 * It is kept outside the components, so that canvases can redraw on every frame without a rerender.
 */
import type { RecordedWindow } from "../recording/format.ts";
import type { LinkedState } from "./link.ts";
import { mainPartition } from "./subject.ts";
import type { Timeline } from "./timeline.ts";
import type { Range, ViewState } from "./view-state.ts";

/** The narrowest range. */
const NARROWEST = 200;

/** A visible time range. */
export abstract class Span {
  /** The end of the trial. */
  readonly end: number;
  readonly state: LinkedState<ViewState>;
  readonly #field: "zoom" | "closeUp";
  readonly #initial: Range;

  constructor(
    state: LinkedState<ViewState>,
    field: "zoom" | "closeUp",
    end: number,
    initial: Range,
  ) {
    this.state = state;
    this.end = end;
    this.#field = field;
    this.#initial = initial;
  }

  abstract get cursor(): number;
  abstract moveTo(at: number): void;
  /** Returns the change that puts the cursor at this time. */
  abstract cursorAt(at: number): Partial<ViewState>;
  abstract subscribe(listener: () => void): () => void;

  get from(): number {
    return this.#range()[0];
  }

  get to(): number {
    return this.#range()[1];
  }

  #range(): Range {
    return this.clamped(...(this.state.value[this.#field] ?? this.#initial));
  }

  clamped(from: number, to: number): Range {
    const span = Math.min(this.end, Math.max(NARROWEST, Math.round(to - from)));
    const start = Math.max(0, Math.min(this.end - span, Math.round(from)));
    return [start, start + span];
  }

  /** Returns the range that the state needs for this time to be visible. */
  including(at: number): Range | null {
    if (at >= this.from && at <= this.to) return this.state.value[this.#field];
    const half = (this.to - this.from) / 2;
    return this.clamped(at - half, at + half);
  }

  /** Shows this range, clamped to the trial. */
  look(from: number, to: number): void {
    this.state.adjust({ [this.#field]: this.clamped(from, to) });
  }

  zoom(factor: number): void {
    const share = (this.cursor - this.from) / (this.to - this.from);
    const inside = share >= 0 && share <= 1;
    const middle = inside ? this.cursor : (this.from + this.to) / 2;
    const place = inside ? share : 0.5;
    const span = (this.to - this.from) * factor;
    this.look(middle - span * place, middle + span * (1 - place));
  }

  pan(share: number): void {
    const by = (this.to - this.from) * share;
    this.look(this.from + by, this.to + by);
  }

  /** Moves the cursor by a share of the range, and the range with it. */
  travel(share: number): void {
    const by = (this.to - this.from) * share;
    const start = Math.max(this.from, Math.min(this.to, this.cursor));
    const range = this.clamped(this.from + by, this.to + by);
    this.state.adjust({ ...this.cursorAt(start + by), [this.#field]: range });
  }
}

/** The initial range of the message diagram, around the key event. */
const BEFORE = 40_000;
const AFTER = 25_000;
const LONG = 150_000_000;
const MINUTE = 60_000_000;

/** What to select together with a time. */
export type Selection = Partial<Pick<ViewState, "partition" | "offset" | "message">>;

export class ViewModel extends Span {
  /** The range of the message diagram. */
  readonly detail: Detail;
  /** The message under the pointer. */
  hovered: number | null = null;
  readonly #timeline: Timeline;
  readonly #mainPartition: number;
  /** The messages that were loaded around a time, in place of the recorded ones. */
  #loaded: { readonly at: number; readonly window: RecordedWindow } | null = null;
  readonly #listeners = new Set<() => void>();

  constructor(state: LinkedState<ViewState>, timeline: Timeline) {
    const { end, recording } = timeline;
    const { at } = recording.focus;
    // A long trial opens on the minute around the key event.
    super(state, "zoom", end, end > LONG ? [at - MINUTE, at + MINUTE / 2] : [0, end]);
    this.#timeline = timeline;
    this.#mainPartition = mainPartition(recording);
    this.detail = new Detail(this, [at - BEFORE, at + AFTER]);
  }

  get cursor(): number {
    return Math.min(this.end, this.state.value.at ?? this.#timeline.recording.focus.at);
  }

  get partition(): number {
    const named = this.#timeline.partitionsByName.get(this.state.value.partition ?? "");
    return named?.index ?? this.#mainPartition;
  }

  /** The offset being traced, or null. */
  get offset(): number | null {
    return this.state.value.offset;
  }

  /** The node to step through, or null for all nodes. */
  get node(): number | null {
    return this.#timeline.nodes.find(({ name }) => name === this.state.value.node)?.id ?? null;
  }

  /** The messages and observations that can be shown. */
  get window(): RecordedWindow {
    const loaded = this.#loaded;
    return loaded?.at === this.state.value.messagesAt
      ? loaded.window
      : this.#timeline.recording.window;
  }

  /** The selected message. */
  get message(): number | null {
    const { message, messagesAt } = this.state.value;
    return messagesAt === null || messagesAt === this.#loaded?.at ? message : null;
  }

  /** Calls the listener after each change. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void {
    const release = this.state.subscribe(listener);
    this.#listeners.add(listener);
    return () => {
      release();
      this.#listeners.delete(listener);
    };
  }

  hover(message: number | null): void {
    if (message === this.hovered) return;
    this.hovered = message;
    for (const listener of [...this.#listeners]) listener();
  }

  load(at: number, window: RecordedWindow): void {
    this.#loaded = { at, window };
    this.hovered = null;
    for (const listener of [...this.#listeners]) listener();
  }

  /** The ranges scroll to keep the cursor visible. */
  cursorAt(time: number): Partial<ViewState> {
    const at = Math.max(0, Math.min(this.end, Math.round(time)));
    return { at, zoom: this.including(at), closeUp: this.detail.including(at) };
  }

  /** A record stays selected only with its partition. */
  moveTo(at: number, selection: Selection = {}): void {
    const { partition } = selection;
    const isOther =
      partition != null && partition !== this.#timeline.partitions[this.partition]?.name;
    this.state.set({ ...this.cursorAt(at), ...(isOther && { offset: null }), ...selection });
  }

  select(partition: string): void {
    this.state.set({ partition, offset: null });
  }
}

/** The range of the message diagram. Everything else is shared with its view model. */
export class Detail extends Span {
  readonly #owner: ViewModel;

  constructor(owner: ViewModel, initial: Range) {
    super(owner.state, "closeUp", owner.end, initial);
    this.#owner = owner;
  }

  get cursor(): number {
    return this.#owner.cursor;
  }

  cursorAt(at: number): Partial<ViewState> {
    return this.#owner.cursorAt(at);
  }

  moveTo(at: number): void {
    this.#owner.moveTo(at);
  }

  subscribe(listener: () => void): () => void {
    return this.#owner.subscribe(listener);
  }
}
