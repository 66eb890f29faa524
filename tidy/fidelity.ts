/**
 * Finds where Kafka's rules are implemented. `src/model/rules.json` defines each rule in one
 * sentence, and comments and tests cite them by id.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { SOURCE_FOLDERS } from "../scripts/subjects.ts";
import { LEFT_OUT, type Rule } from "../src/model/rules.ts";

export const ROOT = resolve(import.meta.dirname, "..");

/** Prefixes that look like rule ids but are proposals, tickets, encodings or hashes. */
const OTHERS = "KIP|KAFKA|ZOOKEEPER|UTF|SHA|CRC";
const CITATION = new RegExp(`\\b(?!(?:${OTHERS})-)([A-Z]{2,}\\d?)-(\\d+)(?:\\.\\.(\\d+))?`, "g");
/** A longer range is a table of contents, not a citation. */
const LONGEST_RANGE = 6;

/** For each rule, the files that cite it and how often. */
export type Citations = ReadonlyMap<string, ReadonlyMap<string, number>>;

/** The ids that a text cites, with short ranges expanded. */
export function citedIn(text: string): string[] {
  const ids: string[] = [];
  for (const [, family, first, last] of text.matchAll(CITATION)) {
    const from = Number(first);
    const to = last === undefined ? from : Number(last);
    if (to - from >= LONGEST_RANGE) continue;
    for (let number = from; number <= to; number++) ids.push(`${family}-${number}`);
  }
  return ids;
}

/** All citations in sources, tests, scenarios and stories. */
export function citations(): Citations {
  const found = new Map<string, Map<string, number>>();
  for (const folder of [...SOURCE_FOLDERS, "scenarios"]) {
    const entries = readdirSync(join(ROOT, folder), { withFileTypes: true, recursive: true });
    for (const entry of entries) {
      if (!entry.isFile() || !/\.(ts|tsx|txt|yaml)$/.test(entry.name)) continue;
      const file = join(entry.parentPath, entry.name);
      const path = relative(ROOT, file);
      for (const id of citedIn(readFileSync(file, "utf8"))) {
        const files = found.get(id) ?? new Map<string, number>();
        files.set(path, (files.get(path) ?? 0) + 1);
        found.set(id, files);
      }
    }
  }
  return found;
}

export function isTest(path: string): boolean {
  return path.endsWith(".test.ts") || path.includes("/testing/") || path.startsWith("scenarios/");
}

/**
 * True if a file is part of the model. A citation in a check, variant or report does not implement
 * a rule.
 */
export function isModel(path: string): boolean {
  const isAbout = path.startsWith("src/model/variants/") || path === "src/model/rules.ts";
  return !isTest(path) && path.startsWith("src/model/") && !isAbout;
}

/** Why a rule is not in the model, or undefined if it is. */
export function reasonOf({ id, leftOut }: Rule, found: Citations): string | undefined {
  return leftOut ?? (found.has(id) ? undefined : LEFT_OUT[id.split("-")[0] as string]);
}
