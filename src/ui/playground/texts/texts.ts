/** The words of the page, one file a language, and how facts get into them. */
import en from "./en.json" with { type: "json" };

interface Named {
  readonly [name: string]: string;
}

export interface LessonTexts {
  readonly title: string;
  readonly intro: string;
  readonly steps: readonly {
    readonly do: string;
    readonly answers?: readonly string[];
    readonly then: string;
  }[];
}

export interface StoryTexts {
  readonly title: string;
  /** What is asked before the decisive block. */
  readonly do: string;
  readonly answers: readonly string[];
}

export interface Texts {
  /** As its speakers call it. */
  readonly language: string;
  /** One, several, and what stands before the last. */
  readonly brokers: readonly string[];
  readonly ui: { readonly [Name in keyof typeof en.ui]: string };
  readonly settings: Named;
  readonly acts: Named;
  readonly marks: Named;
  readonly flies: Named;
  /** Sentences, each with what explains it. */
  readonly description: { readonly [name: string]: readonly string[] };
  /** Kafka's words. */
  readonly words: Named;
  readonly chapters: Named;
  readonly lessons: { readonly [id: string]: LessonTexts };
  /** One guess for each story of the project. */
  readonly stories: { readonly [id: string]: StoryTexts };
}

/** Facts by name; a list is of broker ids. */
export interface Facts {
  readonly [name: string]: string | number | boolean | readonly number[] | undefined;
}

/**
 * `{value}` is a fact, `{brokers}` "brokers 1 and 2", `{Brokers}` the same at the beginning of a sentence, and
 * `{count:is|are}` one or the other, for one or for many.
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
