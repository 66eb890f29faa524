/** The page's whole state as one value, and its form in a link. */
import type { Action } from "../engine/tape.ts";
import type { Lesson } from "../lessons/lesson.ts";
import { LESSONS, lessonNamed } from "../lessons/lessons.ts";
import { STORIES } from "../lessons/stories.ts";
import { actionText, MOST_SECONDS, readActions, SECOND } from "./acts.ts";
import { SPEEDS } from "./player.ts";
import { InputError } from "./problem.ts";
import { chosen, KEYS, SETTING_NAMES, type Settings, USUAL } from "./settings.ts";

export interface LinkState {
  /** Null for free play or a story. A lesson's step follows from the actions and the time. */
  readonly lesson: string | null;
  /** The story and the number of blocks played, or null. */
  readonly story: { readonly id: string; readonly blocks: number } | null;
  /** The settings with which the cluster starts. */
  readonly settings: Settings;
  /** The settings in which the second cluster of a comparison differs, or null. */
  readonly versus: Partial<Settings> | null;
  /** The settings that have been selected, but not applied. */
  readonly wanted: Partial<Settings>;
  readonly actions: readonly Action[];
  /** The ID of the answer that was given, by the index of its step. */
  readonly guesses: { readonly [step: number]: string };
  /** The moment being viewed. A link without one plays its actions from the start. */
  readonly t: number | null;
  /** The end of the timeline, if that is later than `t`. */
  readonly end: number;
  readonly speed: number;
  /** The key that is selected for new records, or empty for none. */
  readonly key: string;
  /** Spell out the offset and the epoch of each record. */
  readonly details: boolean;
  /** Show only the board, for embedding in other pages. */
  readonly embed: boolean;
  readonly language: string | null;
  /** The build that created the link. A different build may play it out differently. */
  readonly build: string | null;
}

/** The lesson ID for free play. */
const FREE = "free";
const VERSUS = "vs.";
const WANTED = "want.";

export function settingsOf(lesson: string | null): Settings {
  return { ...USUAL, ...lessonNamed(lesson)?.settings };
}

export function linkOf(state: LinkState): string {
  const { lesson, story, settings, t, end, speed, key, language, build } = state;
  const query = new URLSearchParams();
  const add = (name: string, value: string | number | false | null): void => {
    if (value !== false && value !== null) query.append(name, String(value));
  };
  add("q", lesson ?? (story === null ? FREE : `story-${story.id}`));
  add("blocks", story !== null && story.blocks > 0 && story.blocks);
  const usual = settingsOf(lesson);
  for (const name of Object.keys(usual) as (keyof Settings)[])
    add(name, settings[name] !== usual[name] && settings[name]);
  for (const [name, value] of Object.entries(state.versus ?? {})) add(VERSUS + name, value);
  for (const [name, value] of Object.entries(state.wanted)) add(WANTED + name, value);
  for (const action of state.actions) add("a", actionText(action));
  for (const [step, answer] of Object.entries(state.guesses)) add("guess", `${step}.${answer}`);
  add("t", t !== null && t / SECOND);
  add("end", end > (t ?? 0) && end / SECOND);
  add("speed", speed !== 1 && speed);
  add("key", key !== "" && key);
  add("details", state.details && "");
  add("lang", language);
  add("build", build);
  add("embed", state.embed && "");
  return query.toString();
}

/** Parses a link. Throws an InputError that names the invalid part. */
export function readLink(hash: string): LinkState {
  const text = hash.replace(/^#/, "");
  const query = new URLSearchParams(text);
  const asked = query.get("q") ?? (LESSONS[0] as Lesson).id;
  const story = STORIES.find(({ id }) => asked === `story-${id}`)?.id ?? null;
  const lesson = lessonNamed(asked)?.id ?? null;
  if (asked !== FREE && lesson === null && story === null) throw invalid("q", asked);
  const seed = (query.get("seed") ?? USUAL.seed).replace(/\s/g, "");
  const settings = { ...settingsOf(lesson), ...readSettings(query, ""), seed };
  const versus = readSettings(query, VERSUS);
  const blocks = Math.max(0, Math.floor(Number(query.get("blocks"))) || 0);
  const guesses = query.getAll("guess").map((guess) => guess.split("."));
  return {
    lesson,
    story: story === null ? null : { id: story, blocks },
    // Links of 1.3.0 leave out a replication factor that only the number of brokers limits.
    settings: { ...settings, replicas: Math.min(settings.replicas, settings.brokers) },
    versus: story === null && Object.keys(versus).length > 0 ? versus : null,
    wanted: readSettings(query, WANTED),
    actions: readActions([...formerActions(text), ...query.getAll("a")].join("\n")),
    guesses: Object.fromEntries(guesses),
    t: readTime(query, "t"),
    end: readTime(query, "end") ?? 0,
    speed: SPEEDS.find((speed) => String(speed) === query.get("speed")) ?? 1,
    key: KEYS.find((key) => key === query.get("key")) ?? "",
    details: query.has("details"),
    embed: query.has("embed"),
    language: query.get("lang"),
    build: query.get("build"),
  };
}

function invalid(name: string, value: string | null): InputError {
  return new InputError({ kind: "link", command: `${name}=${value}` });
}

function readSettings(query: URLSearchParams, prefix: string): Partial<Settings> {
  const settings = chosen((name) => query.get(prefix + name));
  const wrong = SETTING_NAMES.find((name) => query.has(prefix + name) && !(name in settings));
  if (wrong !== undefined) throw invalid(prefix + wrong, query.get(prefix + wrong));
  return settings;
}

function readTime(query: URLSearchParams, name: string): number | null {
  const text = query.get(name);
  if (text === null) return null;
  const seconds = Number(text);
  if (text === "" || !(seconds >= 0 && seconds <= MOST_SECONDS)) throw invalid(name, text);
  return Math.round(seconds * SECOND);
}

/**
 * Reads the actions of a link of 1.3.0, such as `do=0.1~kill_b3;0.2~heal`, as lines. It wrote a space as an
 * underscore, so only the underscores in Kafka's own names can be told from spaces.
 */
function formerActions(text: string): string[] {
  const actions = new URLSearchParams(text.replaceAll("+", "%2B")).get("do") ?? "";
  const underscore = /read_(?:un)?committed|__(?:consumer_offsets|transaction_state)|_/g;
  return actions
    .split(";")
    .map((action) => action.replace("~", " "))
    .map((action) => action.replace(underscore, (match) => (match === "_" ? " " : match)));
}
