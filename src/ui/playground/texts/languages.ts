/** The page's languages. To add one, create its two JSON files in this folder and list them here. */
import en from "./en.json" with { type: "json" };
import viProse from "./stories.vi.json" with { type: "json" };
import type { Texts } from "./texts.ts";
import vi from "./vi.json" with { type: "json" };

export const LANGUAGES: { readonly [code: string]: Texts } = { en, vi: { ...vi, prose: viProse } };

/** Returns the requested language, or else the first available one that the browser prefers. */
export function languageOf(asked: string | null, preferred: readonly string[]): string {
  const codes = [asked ?? "", ...preferred].map((code) => code.slice(0, 2).toLowerCase());
  return codes.find((code) => code in LANGUAGES) ?? "en";
}
