/**
 * Turns schema errors into readable sentences that give the expected value, the value found, and a
 * spelling suggestion.
 */
import { nearest, suggestion } from "../../util/nearest.ts";
import { partOf } from "../../workloads/template.ts";
import type { Problem } from "../scenario-error.ts";
import { namesAt } from "../settings/names/spelling.ts";
import { placeOf } from "../settings/places.ts";
import { knownKeys } from "./known-keys.ts";
import { DELETE_THE_LINE, REMOVED_FIELDS, renamedField } from "./removed-fields.ts";

/** The fields of a zod issue that are used here. */
interface Issue {
  readonly code?: string;
  readonly path: readonly PropertyKey[];
  readonly message: string;
  readonly keys?: readonly string[];
  readonly values?: readonly unknown[];
  readonly expected?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly inclusive?: boolean;
  readonly origin?: string;
  readonly errors?: readonly (readonly Issue[])[];
}

export interface Complaint extends Pick<Problem, "excessiveFactor"> {
  readonly path: readonly PropertyKey[];
  readonly message: string;
}

/** Returns one message per problem, in schema order. */
export function complaintsOf(issues: readonly unknown[], value: unknown): Complaint[] {
  const all = issues.map((one) => deepest(one as Issue));
  const misspelt = all.filter(({ code }) => code === "unrecognized_keys");
  return all.flatMap((issue): Complaint[] => {
    const { path, code, message, keys } = issue;
    if (code === "unrecognized_keys" && keys !== undefined) {
      return keys.map((key) => ({ path: [...path, key], message: unknownKey(key, path) }));
    }
    // Do not report a missing field if a misspelled sibling is the likely cause.
    const holder = path.slice(0, -1).join("/");
    const follows = misspelt.some((other) => other.path.join("/") === holder);
    if (follows && partOf(value, path) === undefined) return [];
    return [{ path, message: code === "custom" ? message : expectedAndFound(issue, value) }];
  });
}

function expectedAndFound(issue: Issue, value: unknown): string {
  const given = partOf(value, issue.path);
  // JSON has neither infinity nor NaN.
  const shown = typeof given === "number" ? String(given) : (JSON.stringify(given) ?? "nothing");
  const near = typeof given === "string" ? nearest(given, (issue.values ?? []).map(String)) : null;
  const meant = near === null ? "" : ` Did you mean "${near}"?`;
  return `expected ${expectation(issue)}, found ${shown}.${meant}`;
}

const TYPES: { readonly [type: string]: string } = {
  string: "a string",
  number: "a number",
  int: "a whole number",
  boolean: "true or false",
  array: "a list",
  tuple: "a list",
  object: "a map of fields",
  record: "a map of fields",
};

/** Quotes a list item that itself contains a comma, such as `compact,delete`. */
function quoted(word: unknown): string {
  return String(word).includes(",") ? `"${word}"` : String(word);
}

function expectation(issue: Issue): string {
  const { code, expected, values, minimum, maximum, inclusive, origin } = issue;
  const words = [...new Set((values ?? []).map(quoted))];
  const things = origin === "array" ? " in the list" : "";
  // Some fields have a custom message in the schema.
  if (issue.message.startsWith("expected ")) return issue.message.slice("expected ".length);
  switch (code) {
    case "invalid_type":
      return TYPES[expected ?? ""] ?? String(expected);
    case "invalid_value":
      return words.length === 1 ? String(words[0]) : `one of ${words.join(", ")}`;
    case "too_small":
      if (origin === "string") return "a non-empty string";
      return `${inclusive === false ? "more than" : "at least"} ${minimum}${things}`;
    case "too_big":
      return `${inclusive === false ? "less than" : "at most"} ${maximum}${things}`;
    default:
      return issue.message.replace(/^Invalid [a-z]+: (expected )?/, "");
  }
}

/**
 * For a union, picks the issue from the alternative that matched deepest, and merges the allowed
 * values.
 */
function deepest(issue: Issue): Issue {
  if (issue.errors === undefined) return issue;
  const inner = issue.errors.flatMap(([first]) => (first === undefined ? [] : [deepest(first)]));
  const [first, ...others] = inner;
  if (first === undefined) return issue;
  const best = others.reduce((far, one) => (one.path.length > far.path.length ? one : far), first);
  const path = [...issue.path, ...best.path];
  const words = inner.every(({ code }) => code === "invalid_value");
  return words
    ? { ...best, path, values: inner.flatMap(({ values }) => values ?? []) }
    : { ...best, path };
}

/** The sections that hold Kafka settings. */
const CONFIGURATIONS: readonly (readonly PropertyKey[])[] = [
  ["topics", 0, "config"],
  ["cluster", "config"],
  ["producers", 0, "config"],
  ["consumers", 0, "config"],
  ["cluster", "zookeeperConfig"],
];

function unknownKey(key: string, path: readonly PropertyKey[]): string {
  if (REMOVED_FIELDS.includes([...path, key].join("."))) return DELETE_THE_LINE;
  const renamed = path.length === 0 ? renamedField(key) : null;
  if (renamed !== null) return renamed;
  const place = placeOf(path);
  // A setting that the enclosing entry can have belongs in that entry's own section.
  const sections = place === null ? [[...path, "config"], ...CONFIGURATIONS] : CONFIGURATIONS;
  const other = sections.find((section) => knownKeys(section).includes(key));
  if (other !== undefined) {
    return `this setting belongs in ${other.filter((part) => typeof part !== "number").join(".")}.`;
  }
  if (place === null) return `unknown field.${suggestion(key, knownKeys(path))}`;
  const near = nearest(key, namesAt(place));
  return near === null
    ? "Kafka has no setting of this name."
    : `unknown setting. Did you mean "${near}"?`;
}
