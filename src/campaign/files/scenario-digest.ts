/** Identifies a scenario's content, so that `--resume` can tell whether the scenario has changed. */

import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { FailureFile } from "../../analysis/replay/failure-file.ts";

import { packageRoot, parseText, type ScenarioSource } from "../library.ts";
import type { JournalHeader } from "./journal.ts";

export function textDigest(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}

/** A digest that ignores the description, comments and formatting. */
export function contentDigest(source: Pick<ScenarioSource, "text" | "file">): string {
  const { value } = parseText(source);
  const { description: _, ...content } = value;
  return textDigest(JSON.stringify(content));
}

/** What a failure file records about the file of its scenario. */
export function originOf(
  source: Pick<ScenarioSource, "text" | "file" | "isShipped">,
): Pick<FailureFile, "scenarioDigest" | "isShipped"> {
  return { scenarioDigest: contentDigest(source), ...(source.isShipped && { isShipped: true }) };
}

/** Whether `source` differs from the scenario at `index` of a journal in anything that affects trials. */
export function hasChanged(source: ScenarioSource, header: JournalHeader, index: number): boolean {
  const text = header.texts?.[index];
  if (text === undefined || text === textDigest(source.text)) return false;
  return (header.contents?.[index] ?? releasedContents()[text]) !== contentDigest(source);
}

/**
 * Journals of earlier releases have only text digests. This maps the text digest of every scenario that
 * those releases shipped to its content digest.
 */
function releasedContents(): { readonly [text: string]: string | undefined } {
  return JSON.parse(readFileSync(join(packageRoot(), "scenarios/released-digests.json"), "utf8"));
}
