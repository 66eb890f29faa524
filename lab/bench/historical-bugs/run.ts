/**
 * Measures how many of eight historical bugs `kafka-search` finds on unmodified Kafka. Run `npm run build`,
 * then `npm run bench -- historical-bugs`. The faults of each bug's first catch are replayed on a release with
 * the fix, where its violation must be gone.
 *
 * It also attributes every violation to a bug, and exits with 1 if one is unexplained. With `--kafka 3.6.2`,
 * it does only that, for the `--seeds` of that release.
 *
 * All results are kept below `--out`, so choose a new folder after a change to the product. On a release's
 * first use, the CPU time includes its warm image.
 */
import { parseArgs } from "node:util";
import { groupBy } from "../../../src/util/group-by.ts";
import { isOlder } from "../../../src/util/versions.ts";
import { BUGS, type HistoricalBug, SEARCHES } from "./bugs.ts";
import { type Signature, signatureOf, textOf } from "./catches.ts";
import { type Failure, replayOn, search } from "./trials.ts";

interface Attributed {
  readonly failure: Failure;
  readonly violation: Failure["violations"][number];
  readonly signature: Signature | undefined;
}

function printCauses(findings: readonly Attributed[]): void {
  for (const [bug, own] of groupBy(findings, ({ signature }) => signature?.bug)) {
    if (bug === undefined) {
      for (const { failure, violation } of own)
        console.log(`  UNEXPLAINED in seed ${failure.seed}: ${textOf(violation)}`);
      process.exitCode = 1;
      continue;
    }
    const seeds = new Set(own.map(({ failure }) => failure.seed));
    const checks = new Set(own.map(({ violation }) => violation.check));
    console.log(`  ${bug}: seeds ${[...seeds].join(", ")} (${[...checks].join(", ")})`);
  }
}

/** Prints what the search has found of a bug, and returns whether that is confirmed. */
function report({ id, summary, fixedIn }: HistoricalBug, findings: readonly Attributed[]): boolean {
  const catches = findings.filter(({ signature }) => signature?.bug === id);
  const [first] = catches;
  const { size } = new Set(catches.map(({ failure }) => failure));
  console.log(`${id}  ${first ? `${size} trials` : "missed"}  ${summary}`);
  if (first?.signature === undefined) return false;
  const { failure, violation, signature } = first;
  console.log(`  on ${failure.release}, seed ${failure.seed}: ${textOf(violation)}`);
  const release = isOlder("2.8.2", fixedIn) ? "3.6.2" : "2.8.2";
  const fixed = replayOn(release, failure);
  const isConfirmed =
    fixed.verdict !== "unknown" &&
    fixed.coverage.evaluated.includes(violation.check) &&
    !fixed.violations.some((remaining) => signature.finding.test(textOf(remaining)));
  console.log(
    `  ${isConfirmed ? "confirmed" : "NOT confirmed"} on ${release}: ${fixed.status}: ${fixed.headline}`,
  );
  return isConfirmed;
}

const { values } = parseArgs({
  options: {
    out: { type: "string", default: "store/historical-bugs" },
    kafka: { type: "string" },
    seeds: { type: "string", default: "1..40" },
  },
});
const searches = values.kafka === undefined ? SEARCHES : { [values.kafka]: values.seeds };
const findings = Object.entries(searches).flatMap(([release, seeds]) => {
  const own = search(release, seeds, values.out).flatMap((failure) =>
    failure.violations.map((violation) => ({
      failure,
      violation,
      signature: signatureOf(failure, violation),
    })),
  );
  printCauses(own);
  return own;
});
if (values.kafka === undefined) {
  const found = BUGS.filter((bug) => report(bug, findings));
  console.log(`found and confirmed ${found.length} of ${BUGS.length}`);
}
