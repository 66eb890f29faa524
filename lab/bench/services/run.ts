/**
 * Does `trial campaign .` find six textbook bugs without a written check, and pass the fixed service?
 *
 *     npm run bench -- services [LANGUAGE...] [BUG... | fixed] [1 | 2]
 *
 * Each cell is a campaign of the built command, with one worker, that stops at its first failure. A bug counts
 * as found if an enumerated crash shows it within 30 trials. A fixed service must pass its crashes and one
 * random seed. It needs Postgres, and Python, Go or Maven. Set SERVICES_FOLDER to keep the built projects.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { CrashResult } from "../../../src/campaign/results/targets.ts";
import { BUGS, LANGUAGES, type Language, Shop } from "./matrix.ts";

const MOST_TRIALS = 30;

function chosen(all: readonly string[]): readonly string[] {
  const named = all.filter((word) => process.argv.includes(word));
  return named.length > 0 ? named : all;
}

function measure(shop: Shop, bug: string): { isRight: boolean; text: string } {
  const { status, stdout, stderr } = shop.trial("campaign . --seeds 1 --bail 1 --workers 0 --json");
  const { crashes = [], headline = stderr }: { crashes?: CrashResult[]; headline?: string } =
    JSON.parse(stdout || "{}");
  const index = crashes.findIndex(({ result }) => result === "violated");
  const found = crashes[index];
  if (found !== undefined) {
    const isRight =
      bug !== "fixed" &&
      status === 1 &&
      index < MOST_TRIALS &&
      /^(effect|state)/.test(`${found.findings}`);
    return { isRight, text: `${found.findings} in trial ${index + 1}, ${found.seed}` };
  }
  const passed = crashes.filter(({ result }) => result === "passed").length;
  const isRight = bug === "fixed" && status === 0 && passed > 0 && passed === crashes.length;
  return {
    isRight,
    text: `${passed} of ${crashes.length} crashes passed${isRight ? "" : `: ${headline}`}`,
  };
}

const kept = process.env["SERVICES_FOLDER"];
const root = kept ?? mkdtempSync(join(tmpdir(), "services-"));
const verdicts: boolean[] = [];
for (const language of chosen(Object.keys(LANGUAGES))) {
  const shop = new Shop(language as Language, join(root, language));
  for (const bug of chosen([...BUGS, "fixed"])) {
    for (const count of chosen(["1", "2"])) {
      shop.plant(bug, Number(count));
      const { isRight, text } = measure(shop, bug);
      verdicts.push(isRight);
      console.log(`${isRight ? "right" : "WRONG"}  ${language} ${bug} ${count}: ${text}`);
    }
  }
}
if (kept === undefined) rmSync(root, { recursive: true });
console.log(`${verdicts.filter(Boolean).length} of ${verdicts.length} verdicts are right`);
process.exitCode = verdicts.includes(false) ? 1 : 0;
