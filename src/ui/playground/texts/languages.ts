/** The languages of the page: a new one is a file beside this, and a line here. */
import en from "./en.json" with { type: "json" };
import type { Texts } from "./texts.ts";
import vi from "./vi.json" with { type: "json" };

export const LANGUAGES: { readonly [code: string]: Texts } = { en, vi };

/** The one asked for, or the first of the reader's that there is. */
export function languageOf(asked: string | null, preferred: readonly string[]): string {
  const codes = [asked ?? "", ...preferred].map((code) => code.slice(0, 2).toLowerCase());
  return codes.find((code) => code in LANGUAGES) ?? "en";
}
