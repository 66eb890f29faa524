/** One entry of the lists of unreachable branches. */
import type { Branch } from "./branches.ts";

export interface Entry {
  readonly reason: string;
  readonly matches: (branch: Branch) => boolean;
}

/** The branches of a file, or those whose text matches. */
export function inFile(path: string, reason: string, text: RegExp = /^/): Entry {
  return { reason, matches: (one) => one.path === `src/model/${path}` && text.test(one.text) };
}

export const OUTSIDE =
  "only Kafka's tools and users' clients send this, in a served cluster or an application";
export const LIBRARY = "only programs that use the model's clients as a library call this";
