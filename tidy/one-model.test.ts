/** The model, the cluster and the workloads have no switch for an earlier release of kafka-trial. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { expect, test } from "vitest";
import { REMOVED_FIELDS } from "../src/scenario/schema/removed-fields.ts";

const ROOT = join(import.meta.dirname, "..");

/** Kafka's own history belongs there, so the signs are of ours: its files, its releases and its switches. */
const SIGNS = [
  new RegExp(`\\b(${REMOVED_FIELDS.flatMap((path) => path.split(".")[1] ?? []).join("|")})\\b`),
  /\b(former|legacy|old|earlier)[A-Z]\w*\??: boolean|\b(is|has|with)(Former|Legacy)\w* = (true|false)/,
  /\b(sameStart|withoutLateLoad|endsUnsettled|isOfEarlierModel)\b/,
  /\b(earlier|older|former) (releases?|versions?) of kafka-trial/i,
  /\bfiles? (of|from) (an )?(earlier|older) releases?|\bas (earlier|older) releases did/i,
  /\breleases? [01]\.\d+\.0\b/i,
];

const signsIn = (text: string): string[] => SIGNS.flatMap((sign) => sign.exec(text)?.[0] ?? []);

test("no file has the signs of such a switch", () => {
  const paths = globSync("src/{model,cluster,workloads}/**/*.ts", { cwd: ROOT });
  const found = paths.flatMap((path) =>
    signsIn(readFileSync(join(ROOT, path), "utf8")).map((sign) => `${path}: ${sign}`),
  );
  expect(paths.length).toBeGreaterThan(100);
  expect(found).toEqual([]);
});

test.each([
  "readonly formerElections?: boolean;",
  "hasFormerLoss = false;",
  "// In release 1.2.0, each move set the throttle again.",
  "/** Files of earlier releases repeat only without it. */",
])("%s is such a sign", (text) => {
  expect(signsIn(text)).not.toEqual([]);
});
