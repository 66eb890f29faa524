/** Encodes a whole run in a link: the lesson, the changed settings and the timed actions. */
import type { Action } from "../engine/tape.ts";
import type { Lesson } from "../lessons/lesson.ts";
import { LESSONS, lessonNamed } from "../lessons/lessons.ts";
import { STORIES } from "../lessons/stories.ts";
import { CHOICES, type Settings, USUAL } from "./settings.ts";

export interface LinkState {
  /** Null for free play or a story. */
  readonly lesson: string | null;
  /** The story and the number of blocks played, or null. */
  readonly story: { readonly id: string; readonly blocks: number } | null;
  readonly settings: Settings;
  readonly actions: readonly Action[];
  /** The moment being viewed, or null for the start. */
  readonly t: number | null;
  /** Show only the board, for embedding in other pages. */
  readonly embed: boolean;
  readonly language: string | null;
  /** The build that created the link. A different build may play it out differently. */
  readonly build: string | null;
}

const SECOND = 1_000_000;
/** The lesson ID for free play. */
const FREE = "free";

export function settingsOf(lesson: string | null): Settings {
  return { ...USUAL, ...lessonNamed(lesson)?.settings };
}

export function linkOf({
  lesson,
  story,
  settings,
  actions,
  t,
  embed,
  language,
  build,
}: LinkState): string {
  const words: string[] = [];
  const add = (key: string, value: string) => words.push(`${key}=${encode(value)}`);
  add("q", lesson ?? (story === null ? FREE : `story-${story.id}`));
  if (story !== null && story.blocks > 0) add("blocks", String(story.blocks));
  const usual = settingsOf(lesson);
  for (const key of Object.keys(usual) as (keyof Settings)[]) {
    if (settings[key] !== usual[key]) add(key, String(settings[key]));
  }
  if (actions.length > 0) {
    add(
      "do",
      actions.map(([at, command]) => `${at / SECOND}~${command.replaceAll(" ", "_")}`).join(";"),
    );
  }
  if (t !== null) add("t", String(Math.round(t) / SECOND));
  if (language !== null) add("lang", language);
  if (build !== null) add("build", build);
  if (embed) words.push("embed");
  return words.join("&");
}

/** Keeps the link readable while ensuring that it contains no spaces. */
function encode(value: string): string {
  return encodeURIComponent(value).replace(/%(3B|2C|3A|3D|2F|40)/g, (code) =>
    decodeURIComponent(code),
  );
}

/** Parses a link. Throws an Error with a user-facing message. */
export function readLink(hash: string): LinkState {
  const query = new URLSearchParams(hash.replace(/^#/, "").replaceAll("+", "%2B"));
  const asked = query.get("q") ?? (LESSONS[0] as Lesson).id;
  const reported = /^story-/.test(asked) ? asked.slice(6) : null;
  const story = STORIES.some(({ id }) => id === reported) ? reported : null;
  const lesson = lessonNamed(asked)?.id ?? null;
  if (asked !== FREE && lesson === null && story === null)
    throw new Error(`unknown question "${asked}"`);
  const settings: Record<string, string | number> = { ...settingsOf(lesson) };
  for (const [key, choices] of Object.entries(CHOICES)) {
    const text = query.get(key);
    if (text === null) continue;
    const choice = choices.find((one) => String(one) === text);
    if (choice === undefined) throw new Error(`${key}=${text}: expected ${choices.join(", ")}`);
    settings[key] = choice;
  }
  settings["seed"] = (query.get("seed") ?? USUAL.seed).replace(/\s/g, "");
  const t = query.get("t");
  return {
    lesson,
    story: story === null ? null : { id: story, blocks: Number(query.get("blocks") ?? 0) || 0 },
    settings: settings as unknown as Settings,
    actions: (query.get("do") ?? "").split(";").filter(Boolean).map(readAction),
    t: t === null ? null : micros(t),
    embed: query.has("embed"),
    language: query.get("lang"),
    build: query.get("build"),
  };
}

function readAction(text: string): Action {
  const [at, command] = text.split("~");
  if (at === undefined || command === undefined) throw new Error(`"${text}" is not a valid action`);
  return [micros(at), command.replaceAll("_", " ")];
}

function micros(text: string): number {
  const seconds = Number(text);
  if (text === "" || !Number.isFinite(seconds) || seconds < 0 || seconds > 86_400) {
    throw new Error(`"${text}" is not a valid time`);
  }
  return Math.round(seconds * SECOND);
}
