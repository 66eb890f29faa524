/**
 * Wraps a value of each format in conditions, loops and variables, and counts what the audit makes of it.
 * Run `npm run bench -- audit-wrapped --cases 100`. It exits with 1 if a wrapped value is certain or dropped,
 * or if the plain one is not read. A file is rejected if the wrapping makes it malformed YAML.
 */
import { parseArgs } from "node:util";
import fc from "fast-check";
import { FORMATS, outcomeOf, wrappedValues } from "../../../extensions/audit/testing/wrapped.ts";
import { distinctBy } from "../../../src/util/group-by.ts";

const { values } = parseArgs({
  options: { cases: { type: "string", default: "100" }, seed: { type: "string", default: "1" } },
});
const total = { unknown: 0, rejected: 0, certain: 0, dropped: 0, unreadWhenPlain: 0 };
for (const format of FORMATS) {
  const cases = fc.sample(wrappedValues(format), {
    numRuns: Number(values.cases),
    seed: Number(values.seed),
  });
  const counts: { [outcome: string]: number } = {};
  for (const { plain, wrapped, setting } of distinctBy(cases, (own) =>
    JSON.stringify(own.wrapped),
  )) {
    const outcome =
      outcomeOf(plain, setting) === "certain"
        ? outcomeOf(wrapped, setting, plain)
        : "unreadWhenPlain";
    total[outcome]++;
    counts[outcome] = (counts[outcome] ?? 0) + 1;
    if (outcome === "unknown" || outcome === "rejected") continue;
    if (counts[outcome] <= 3) console.log(`  ${outcome}: ${JSON.stringify(wrapped)}`);
    process.exitCode = 1;
  }
  console.log(`${format.name}: ${JSON.stringify(counts)}`);
}
console.log(`${FORMATS.length} forms: ${JSON.stringify(total)}`);
