/**
 * Measures how many of eight historical bugs `kafka-search` finds on unmodified Kafka. Run `npm run build`,
 * then `npm run bench -- historical-bugs`. The faults of each bug's first catch are replayed on a release with
 * the fix, where its violation must be gone.
 *
 * Each release's failure files and `campaign.log` are kept below `--out`, and a finished search is not
 * repeated. On a release's first use, the CPU time includes its warm image.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import type { FailureFile } from "../../../src/trial/replay/failure-file.ts";
import { isOlder } from "../../../src/util/versions.ts";
import { timedCommand } from "../real/timed-command.ts";
import { BUGS, type HistoricalBug, SEARCHES } from "./bugs.ts";
import { SIGNATURES, type Signature } from "./catches.ts";

interface Failure extends Pick<FailureFile, "seed" | "violations"> {
  readonly release: string;
  readonly path: string;
}

const { values } = parseArgs({
  options: { out: { type: "string", default: "store/historical-bugs" } },
});

function search(release: string, seeds: string): Failure[] {
  const folder = resolve(values.out, release);
  const log = join(folder, "campaign.log");
  if (!existsSync(log)) {
    const flags = ["--real", "--kafka", release, "--seeds", seeds, "--workers", "0"];
    const { stdout, seconds } = timedCommand(["campaign", "kafka-search", ...flags], folder);
    writeFileSync(log, stdout);
    console.log(`${release}: seeds ${seeds} took ${seconds} CPU seconds`);
  }
  const store = join(folder, "store", "kafka-search");
  const failed = existsSync(store) ? readdirSync(store) : [];
  return failed
    .sort((a, b) => Number(a) - Number(b))
    .map((seed) => {
      const path = join(store, seed, "failure.json");
      return { release, seed, path, violations: JSON.parse(readFileSync(path, "utf8")).violations };
    });
}

function evidenceIn(
  { violations }: Pick<Failure, "violations">,
  signature: Signature,
): string | undefined {
  return violations.find(
    ({ check, observed }) => check === signature.check && signature.observed.test(observed),
  )?.observed;
}

/** Prints what the search has found of a bug, and returns whether that is confirmed. */
function report({ id, summary, fixedIn }: HistoricalBug, failures: readonly Failure[]): boolean {
  const signature = SIGNATURES[id];
  const catches = failures.filter((failure) => signature && evidenceIn(failure, signature));
  const [first] = catches;
  console.log(`${id}  ${first ? `${catches.length} trials` : "missed"}  ${summary}`);
  if (signature === undefined || first === undefined) return false;
  const { check, confirmOn } = signature;
  console.log(`  seeds ${catches.map(({ seed }) => seed).join(", ")}`);
  console.log(
    `  on ${first.release}, seed ${first.seed}: ${check}: ${evidenceIn(first, signature)}`,
  );
  const flags = ["--kafka", confirmOn, "--variations", "0", "--json"];
  const fixed = JSON.parse(timedCommand(["replay", first.path, ...flags], values.out).stdout);
  const isConfirmed =
    catches.every(({ release }) => isOlder(release, fixedIn)) &&
    fixed.verdict !== "unknown" &&
    fixed.coverage.evaluated.includes(check) &&
    evidenceIn(fixed, signature) === undefined;
  console.log(
    `  ${isConfirmed ? "confirmed" : "NOT confirmed"} on ${confirmOn}: ${fixed.status}: ${fixed.headline}`,
  );
  return isConfirmed;
}

const failures = Object.entries(SEARCHES).flatMap(([release, seeds]) => search(release, seeds));
const found = BUGS.filter((bug) => report(bug, failures));
console.log(`found and confirmed ${found.length} of ${BUGS.length}`);
