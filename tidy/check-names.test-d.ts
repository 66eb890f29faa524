/** A test of types, which `npm run types` runs: misspelled check names do not compile. */
import type { Finding, PublicFinding } from "../src/checks/finding.ts";
import type { CheckContext } from "../src/checks/invariants/invariant.ts";

export function names(finding: Finding, result: PublicFinding, context: CheckContext): unknown[] {
  return [
    finding.check === "Convergence",
    // @ts-expect-error
    finding.check === "Convergance",
    // @ts-expect-error
    { ...finding, check: "Convergance" } satisfies Finding,
    context.check("LogMatching"),
    // @ts-expect-error
    context.check("LogMatchng"),
    result.check === "any-name-of-a-user",
  ];
}
