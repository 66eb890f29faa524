/** Reads the facts out of a printed sentence, and tests them. */
import type { Event, Evidence, Kind } from "./evidence.ts";

const NUMBERS = [
  "broker",
  "other",
  "leader",
  "server",
  "from",
  "to",
  "offset",
  "first",
  "last",
  "end",
  "epoch",
  "count",
  "size",
  "generation",
  "producerId",
] as const;
const TIMES = ["at", "since", "span"] as const;
const LISTS = ["isr", "replicas", "members"] as const;
const WORDS = [
  "log",
  "otherLog",
  "topic",
  "group",
  "name",
  "producer",
  "consumer",
  "clientId",
  "transactionalId",
  "word",
] as const;

/** The parts of a sentence, by the names of its template's slots. Times are in milliseconds. */
export type Slots = Record<(typeof NUMBERS | typeof TIMES)[number], number> &
  Record<(typeof LISTS)[number], number[]> &
  Record<(typeof WORDS)[number] | "value" | "key" | "reason" | "failure" | "text", string> & {
    /** The offset of a record whose loss the waiver explains. It comes from the result, not the sentence. */
    readonly lost?: number;
  };

export type Test = (slots: Slots, evidence: Evidence) => unknown;

/** Tests of sentences, by template. A template has `{slots}` and `<alternative|wordings>`. */
export type Sentences = { readonly [template: string]: Test };

/** What must be true when a waiver is printed. */
export interface WaiverFacts {
  /** Tests the row's reason. Its only slots are `log` and `lost`, if the result has them. */
  readonly reason: Test;
  readonly because: Sentences;
  /** Negative tests for a bug with a scenario, each named after the premise that it removes. */
  readonly premises?: { readonly [premise: string]: Alteration };
}

/** Fields to overwrite in every event of one kind, after which the waived finding must be a violation. */
type Alteration = { [K in Kind]: { readonly kind: K } & Partial<Event<K>> }[Kind];

/** Requires an event that agrees with each slot for which it has a field, and passes `test`. */
export function saw<K extends Kind>(
  kind: K,
  test: (event: Event<K>, slots: Slots, evidence: Evidence) => unknown = () => true,
): Test {
  return (slots, evidence) => evidence.has(kind, slots, (event) => test(event, slots, evidence));
}

/** For a waiver whose reason is its one sentence without the details. */
export function single(template: string, test: Test): WaiverFacts {
  return { reason: test, because: { [template]: test } };
}

/** True unless the waiver is printed for a lost record outside the offsets [from, to). */
export function explains({ lost }: Slots, from: number, to: number): boolean {
  return lost === undefined || (from <= lost && lost < to);
}

export function either(...tests: readonly Test[]): Test {
  return (slots, evidence) => tests.some((test) => test(slots, evidence));
}

/** For a cause whose effects can show in another partition. */
export function anywhere(test: Test): Test {
  return (_slots, evidence) => test({} as Slots, evidence);
}

type Syntax = readonly [
  names: readonly string[],
  pattern: string,
  parse: (text: string) => unknown,
];

const SYNTAX: readonly Syntax[] = [
  [NUMBERS, "-?\\d+", Number],
  [TIMES, "\\d+\\.\\d{3}s", (text) => Number(text.replace(/\D/g, ""))],
  [LISTS, "[\\d, ]*", (text) => (text.match(/\d+/g) ?? []).map(Number)],
  [WORDS, "\\S+?", String],
];

function syntaxOf(slot: string): Syntax {
  return SYNTAX.find(([names]) => names.includes(slot)) ?? [[], ".*?", String];
}

function parse(template: string, sentence: string): Slots | null {
  const pattern = template
    .replace(/[.()[\]]/g, "\\$&")
    .replace(/<(.*?)>/g, "(?:$1)")
    .replace(/\{(\w+)\}/g, (whole, slot, index, text) =>
      text.indexOf(whole) < index ? `\\k<${slot}>` : `(?<${slot}>${syntaxOf(slot)[1]})`,
    );
  const match = new RegExp(`^${pattern}$`, "s").exec(sentence);
  if (match === null) return null;
  const parts = Object.entries(match.groups ?? {}).filter(([, text]) => text !== undefined);
  return Object.fromEntries(parts.map(([slot, text]) => [slot, syntaxOf(slot)[2](text)])) as Slots;
}

export function isKnown(sentences: Sentences, sentence: string): boolean {
  return Object.keys(sentences).some((template) => parse(template, sentence) !== null);
}

/** True if the whole sentence fits a template and passes its test. `context` fills the other slots. */
export function holds(
  sentences: Sentences,
  sentence: string,
  evidence: Evidence,
  context: object = {},
): boolean {
  return Object.entries(sentences).some(([template, test]) => {
    const slots = parse(template, sentence);
    return slots !== null && test({ ...context, ...slots }, evidence);
  });
}
