/**
 * Searches a recording by text and by sequence. `at`, `from` and `to` select nodes.
 *
 *     truncated
 *     LeaderAndIsr.request to b2
 *     fetch.request from b3 not followed by fetch.response to b3 within 1s
 *     LeaderAndIsr.request followed by truncated within 500ms
 */
import { parseDuration } from "../../../sim/time.ts";
import type { RecordedNode, RecordedWindow } from "../recording/format.ts";
import { formatMessage } from "./message-filter.ts";
import type { Timeline } from "./timeline.ts";

export interface Found {
  readonly at: number;
  readonly description: string;
  /** The message's index, or null for an observation. */
  readonly message: number | null;
  /** The match for `followed by`, if the query has one. */
  readonly follower: Found | null;
}

interface Item {
  readonly at: number;
  readonly at2: number;
  readonly from: string;
  readonly to: string;
  readonly description: string;
  readonly text: string;
  readonly message: number | null;
}

interface Pattern {
  readonly words: readonly string[];
  readonly at: string | null;
  readonly from: string | null;
  readonly to: string | null;
}

export interface Query {
  readonly first: Pattern;
  /** Null if the query has no `followed by`. */
  readonly follower: Pattern | null;
  readonly negated: boolean;
  readonly within: number;
}

/** Returns the query, or an error message. */
export function parseQuery(text: string, nodes: readonly RecordedNode[]): Query | string {
  const pattern = (part: string): Pattern => patternOf(part, nodes);
  const match =
    /^(.*?)\s+(not\s+)?followed\s+by\s+(.*?)(?:\s+within\s+(\S+(?:\s?[a-zµ]+)?))?$/i.exec(
      text.trim(),
    );
  if (match === null) return { first: pattern(text), follower: null, negated: false, within: 0 };
  const [, first, not, second, limit] = match;
  const within = limit === undefined ? 1_000_000 : parseDuration(limit.replace(" ", ""));
  if (within === null) return `within ${limit}: expected a duration such as 1s or 200ms`;
  return {
    first: pattern(first as string),
    follower: pattern(second as string),
    negated: not !== undefined,
    within,
  };
}

function patternOf(text: string, nodes: readonly RecordedNode[]): Pattern {
  const words: string[] = [];
  const place: { at: string | null; from: string | null; to: string | null } = {
    at: null,
    from: null,
    to: null,
  };
  const parts = text
    .toLowerCase()
    .split(/\s+/)
    .filter((part) => part !== "");
  for (let i = 0; i < parts.length; i++) {
    const word = parts[i] as string;
    const next = parts[i + 1];
    // A broker that is also a controller has two names.
    const node = nodes.find(({ name, also }) =>
      [name, also?.name ?? name].some((one) => one.toLowerCase() === next),
    );
    if ((word === "at" || word === "from" || word === "to") && node !== undefined) {
      place[word] = node.name;
      i++;
    } else words.push(word);
  }
  return { words, ...place };
}

/** Returns all searchable items, in time order. */
export function searchItems(timeline: Timeline, window: RecordedWindow): Item[] {
  const name = (id: number) => timeline.nodes[id]?.name ?? "";
  const items: Item[] = [];
  for (const [at, node, fact, , description] of timeline.transitions) {
    const words = `${name(node)} ${description}`;
    const text = `${words} ${fact.kind}`.toLowerCase();
    items.push({
      at,
      at2: at,
      from: name(node),
      to: name(node),
      description: words,
      text,
      message: null,
    });
  }
  for (const [at, node, fact, words] of window.observations) {
    if ("kind" in fact && isTransition(timeline, at, node, String(fact.kind))) continue;
    const description = `${name(node)} ${words}`;
    items.push({
      at,
      at2: at,
      from: name(node),
      to: name(node),
      description,
      text: description.toLowerCase(),
      message: null,
    });
  }
  window.messages.forEach((message, number) => {
    const [at, arrivedAt, from, to, , , body] = message;
    const description = formatMessage(timeline, window, message);
    const text = `${description} ${JSON.stringify(body)}`.toLowerCase();
    items.push({
      at,
      at2: arrivedAt,
      from: name(from),
      to: name(to),
      description,
      text,
      message: number,
    });
  });
  return items.sort((a, b) => a.at - b.at);
}

/** State changes are listed for the whole trial, so the window must not repeat them. */
function isTransition(timeline: Timeline, at: number, node: number, kind: string): boolean {
  return timeline.transitionKeys.has(`${at} ${node} ${kind}`);
}

function matches(item: Item, { words, at, from, to }: Pattern): boolean {
  if (at !== null && item.from !== at && item.to !== at) return false;
  if (from !== null && item.from !== from) return false;
  if (to !== null && item.to !== to) return false;
  return words.every((word) => item.text.includes(word));
}

export function search(items: readonly Item[], query: Query, limit: number): Found[] {
  const found: Found[] = [];
  const { first, follower, negated, within } = query;
  for (let i = 0; i < items.length && found.length < limit; i++) {
    const item = items[i] as Item;
    if (!matches(item, first)) continue;
    if (follower === null) {
      found.push(asFound(item, null));
      continue;
    }
    const next = following(items, i, follower, within);
    if ((next === null) === negated) found.push(asFound(item, next));
  }
  return found;
}

/** Returns the first match after an item, within the time limit. */
function following(
  items: readonly Item[],
  index: number,
  wanted: Pattern,
  within: number,
): Item | null {
  const { at, at2 } = items[index] as Item;
  const from = Math.max(at, at2);
  for (let i = index + 1; i < items.length; i++) {
    const item = items[i] as Item;
    if (item.at > from + within) return null;
    if (item.at >= from && matches(item, wanted)) return item;
  }
  return null;
}

function asFound({ at, description, message }: Item, next: Item | null): Found {
  return { at, description, message, follower: next === null ? null : asFound(next, null) };
}
