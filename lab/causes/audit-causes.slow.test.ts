/** Tests on generated systems that an audit's headline and causes are about the harms in its table. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { INCIDENTS } from "../../extensions/audit/incidents.ts";
import { auditReport } from "../../extensions/audit/screens/audit-report.ts";
import { plainSystems } from "../../extensions/audit/testing/generated.ts";
import { systemIn } from "../../extensions/audit/testing/memory-disk.ts";
import { filesOf } from "../../extensions/audit/testing/writers.ts";
import { timingOf } from "../../extensions/audit/timing.ts";
import { Trials } from "../../extensions/audit/trials.ts";
import { inlineRunner } from "../../src/campaign/workers/runners.ts";

const overrides = [{ key: "rate", value: "2" }];
const NO_ADVICE = { recommended: null, rejected: [], tradeOffs: [] };
const RECORD_HARMS = /(?<=\d )(?:lost|unreadable|skipped|duplicated|reordered|reprocessed)/g;

async function reportOf(plain, incident: string) {
  const system = systemIn(filesOf(plain), ["."], { overrides });
  const incidents = INCIDENTS.filter(({ name }) => name === incident);
  const options = { incidents, runner: inlineRunner(), onTrial() {}, now: () => 0 };
  const impacts = await new Trials(options, timingOf(system)).impactsOn(system, { from: 1, to: 1 });
  const audit = { system, incidents, impacts, ...NO_ADVICE };
  return auditReport({ warnings: [], rows: [] }, audit, () => "a.yaml");
}

test("each harm to records has its own cause, and the headline has the worst", async () => {
  const worstHarms = new Set();
  const systems = fc.sample(plainSystems(1), { numRuns: 6, seed: 1 });
  for (const [i, plain] of systems.entries()) {
    // Half of the systems keep their committed offsets on one disk.
    const { headline, incidents } = await (i % 2 === 0
      ? reportOf({ ...plain, offsetsFactor: 1 }, "lost-disk")
      : reportOf(plain, "double-failure"));
    const [{ targets, causes }] = incidents;
    const harms = targets[0]?.effect.match(RECORD_HARMS) ?? [];
    const [worst = "reprocessed"] = harms;
    worstHarms.add(worst);
    for (const harm of harms) expect.soft(causes).toContainEqual(expect.stringMatching(`^${harm}`));
    for (const cause of causes.filter((one) => one.includes(" waited for ")))
      expect.soft(cause).toMatch(/^no (writes|reads): /);
    if (worst === "skipped") expect.soft(causes[0]).toContain("committed offset");
    if (worst !== "reprocessed") expect.soft(headline).toContain(`records were ${worst}`);
  }
  expect([...worstHarms]).toEqual(expect.arrayContaining(["lost", "skipped"]));
});
