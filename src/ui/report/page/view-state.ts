/**
 * Everything that a reader can choose in a trial's report, as one value, and its form in a link.
 *
 * For example: `#at=8.1s&zoom=5s..20s&tab=record&partition=orders-1&offset=250`. A link leaves out what has
 * its initial value. Nodes and partitions go by name, because a rerun may have others.
 */
import { formatDuration, type Micros, parseDuration } from "../../../sim/time.ts";
import type { Recording } from "../recording/format.ts";
import { type Changes, isChanged, noChanges, readChanges, writeChanges } from "./changes.ts";
import type { LinkFormat } from "./link.ts";

export const TABS = ["cause", "record", "messages", "search", "run", "compare"] as const;
export type Tab = (typeof TABS)[number];

export type Range = readonly [from: Micros, to: Micros];

/** Null stands for what the report opens with. */
export interface ViewState {
  /** The cursor. */
  readonly at: Micros | null;
  readonly zoom: Range | null;
  readonly tab: Tab | null;
  readonly partition: string | null;
  readonly offset: number | null;
  /** The node whose events the toolbar steps through. */
  readonly node: string | null;
  readonly search: string | null;
  /** The range of the message diagram. */
  readonly closeUp: Range | null;
  /** The time around which the messages are loaded. */
  readonly messagesAt: Micros | null;
  /** The selected one of those messages. */
  readonly message: number | null;
  readonly messageType: string | null;
  readonly messagePartition: string | null;
  readonly heartbeats: true | null;
  /** The nodes that the message diagram leaves out. */
  readonly hidden: readonly string[] | null;
  /** The sections that the reader has folded or unfolded. */
  readonly toggled: readonly string[] | null;
  /** The rerun that replaces the original, and the one that the tab Compare shows. */
  readonly show: Changes | null;
  readonly compare: Changes | null;
  /** What the tab Run again has in its form. */
  readonly changes: Changes;
  /** Whether that tab shows the result of these changes. */
  readonly hasRun: boolean;
}

/** What refers to the events of one run, and so means nothing in another. */
export const OF_ONE_RUN = {
  at: null,
  zoom: null,
  offset: null,
  closeUp: null,
  messagesAt: null,
  message: null,
  toggled: null,
} as const;

interface Parameter<Value> {
  /** Returns null for a text that is not valid. */
  read(text: string): Value | null;
  write(value: Value): string;
}

const TEXT: Parameter<string> = { read: (text) => text, write: (text) => text };
const NAMES: Parameter<readonly string[]> = {
  read: (text) => text.split(",").filter(Boolean),
  write: String,
};
const TIME: Parameter<Micros> = { read: parseDuration, write: formatDuration };
const INDEX: Parameter<number> = {
  read: (text) => (/^\d{1,15}$/.test(text) ? Number(text) : null),
  write: String,
};
const RANGE: Parameter<Range> = {
  read(text) {
    const [from = null, to = null] = text.split("..").map((time) => parseDuration(time));
    return from === null || to === null || to <= from ? null : [from, to];
  },
  write: (range) => range.map((time) => formatDuration(time)).join(".."),
};

type Optional = Exclude<keyof ViewState, "changes" | "hasRun">;

/** `original` is the trial that the file holds. */
export function viewFormat(original: Recording): LinkFormat<ViewState> {
  const rerun: Parameter<Changes> = {
    read: (text) => readChanges(new URLSearchParams(text), original),
    write: (changes) => writeChanges(changes, original).toString(),
  };
  const parameters: { [Name in Optional]: Parameter<NonNullable<ViewState[Name]>> } = {
    at: TIME,
    zoom: RANGE,
    tab: { read: (text) => TABS.find((tab) => tab === text) ?? null, write: String },
    partition: TEXT,
    offset: INDEX,
    node: TEXT,
    search: TEXT,
    closeUp: RANGE,
    messagesAt: TIME,
    message: INDEX,
    messageType: TEXT,
    messagePartition: TEXT,
    heartbeats: { read: (text) => text === "true" || null, write: String },
    hidden: NAMES,
    toggled: NAMES,
    show: rerun,
    compare: rerun,
  };
  const optional = Object.entries(parameters) as [Optional, Parameter<unknown>][];
  return {
    read(link) {
      const values = Object.fromEntries(
        optional.map(([name, { read }]) => {
          const text = link.get(name);
          return [name, text === null ? null : read(text)];
        }),
      ) as Pick<ViewState, Optional>;
      const changes = readChanges(link, original) ?? noChanges(original);
      // A link that has only changes, as those of 1.3.0 do, opens on their result.
      const isRerun = isChanged(changes, original);
      const hasRun = (link.get("run") ?? String(isRerun)) === "true";
      return { ...values, tab: values.tab ?? (isRerun ? "run" : null), changes, hasRun };
    },
    write(state) {
      const isRerun = isChanged(state.changes, original);
      const link = isRerun ? writeChanges(state.changes, original) : new URLSearchParams();
      if (state.hasRun !== isRerun) link.set("run", String(state.hasRun));
      for (const [name, { write }] of optional) {
        if (state[name] !== null) link.set(name, write(state[name]));
      }
      return link;
    },
  };
}
