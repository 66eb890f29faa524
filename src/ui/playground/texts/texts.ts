/** The types of the per-language text files, and template substitution. */
import type { CommandOutcome } from "../../../stories/status/command-tracker.ts";
import type { StatementKind } from "../../../stories/status/status.ts";
import type { Problem } from "../state/problem.ts";
import en from "./en.json" with { type: "json" };

interface Named {
  readonly [name: string]: string;
}

/** The possible answers by their IDs, in the order in which they are shown. */
export type Answers = Named;

export interface LessonTexts {
  readonly title: string;
  readonly intro: string;
  readonly steps: readonly {
    readonly do: string;
    readonly answers?: Answers;
    readonly then: string;
  }[];
}

export interface StoryTexts {
  readonly title: string;
  /** The question asked before the decisive block. */
  readonly do: string;
  readonly answers: Answers;
}

export interface StoryTranslation {
  /** A hash of the English paragraphs that were translated. stories.test.ts computes it. */
  readonly source: string;
  readonly paragraphs: readonly string[];
}

export interface Texts {
  /** The language's name in that language. */
  readonly language: string;
  /** The singular form, the plural form and the conjunction before the last item. */
  readonly brokers: readonly string[];
  readonly ui: { readonly [Name in keyof typeof en.ui]: string };
  readonly settings: Named;
  readonly acts: Named;
  readonly marks: Named;
  /** For a command that is not done: its mark on the timeline, and a sentence. */
  readonly commands: {
    readonly [State in Exclude<CommandOutcome["state"], "done">]: readonly string[];
  };
  readonly flies: Named;
  /** A headline and an explanation. An obstacle to writes has another headline for a record that waits. */
  readonly description: { readonly [Kind in StatementKind]: readonly string[] };
  /** Parts of those sentences. */
  readonly notes: { readonly [Name in keyof typeof en.notes]: string };
  readonly totals: { readonly [Name in keyof typeof en.totals]: string };
  readonly problems: { readonly [Kind in Problem["kind"]]: string };
  /** Glossary definitions. */
  readonly words: Named;
  readonly chapters: Named;
  readonly lessons: { readonly [id: string]: LessonTexts };
  /** One question for each story. */
  readonly stories: { readonly [id: string]: StoryTexts };
  /** The prose of each story. English has none, because it is in the story files. */
  readonly prose?: { readonly [id: string]: StoryTranslation };
}

/** Template values by name. A list holds broker IDs. */
export interface Facts {
  readonly [name: string]: string | number | boolean | readonly number[] | undefined;
}

/**
 * Fills a template. `{value}` inserts a value, `{brokers}` gives "brokers 1 and 2", `{Brokers}` is
 * the capitalized form, and `{count:is|are}` selects singular or plural.
 */
export function fill(texts: Texts, template: string, facts: Facts): string {
  return template.replace(/\{(\w+)(?::([^|}]*)\|([^}]*))?\}/g, (whole, name: string, one, many) => {
    const key = name.charAt(0).toLowerCase() + name.slice(1);
    const fact = facts[key];
    if (fact === undefined) return whole;
    if (one !== undefined) {
      const count = Array.isArray(fact) ? fact.length : Number(fact);
      return count === 1 ? one : many;
    }
    const text = Array.isArray(fact) ? brokersIn(texts, fact) : String(fact);
    return key === name ? text : text.charAt(0).toUpperCase() + text.slice(1);
  });
}

function brokersIn({ brokers }: Texts, ids: readonly number[]): string {
  const [one = "", several = "", and = ""] = brokers;
  const last = ids.at(-1) ?? "?";
  const list = ids.length > 1 ? `${ids.slice(0, -1).join(", ")}${and}${last}` : String(last);
  return (ids.length > 1 ? several : one).replace("{ids}", list);
}
