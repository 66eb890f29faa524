import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../../trial/trial.ts";
import { loadProperty } from "./property-file.ts";

const LOSS = `description: Loses records.
timeouts: fast
duration: 13s
topics: [{ name: orders, replicas: [[1, 2]] }]
producers: [{ rate: 2, config: { acks: 1 } }]
faults: [{ partition: b1, peers: servers, at: 1s, for: 6s }, { pause: brokers, at: 10s, for: 2s }]`;

const scenario = resolveScenario(parseScenarioFile(LOSS, "loss.yaml"), "1");
const result = runTrial({ scenario, seed: "1" });
const folder = mkdtempSync(join(tmpdir(), "predicates-"));
afterAll(() => rmSync(folder, { recursive: true }));

test.each([
  ["scenario.says", "Loses records."],
  ["outside[0].saw", result.outside[0].observed],
  ["lostRecords", [{ cause: "acks-1", partition: "orders-0", records: result.outcome.lost }]],
  ["outcome.outages.at(-1).causes[0].root.faults[0]", { kind: "pause" }],
  ["damagedRecords", []],
  ["firstHarmed[0]", { harm: "loss", topic: "orders" }],
])("a stored predicate still reads result.%s", (field, value) => {
  const path = join(folder, `${field.replace(/\W/g, "")}.property.mjs`);
  writeFileSync(path, `export default (result) => ({ value: result.${field} });`);
  expect(loadProperty({ path }).predicate(result)).toMatchObject({ value });
});
