/** No pass with one fault may be contradicted by an ordinary trial with a single fault that its question allows. */
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { stringify } from "yaml";
import { parseScenarioFile, resolveScenario, runTrial } from "../../entries/index.ts";
import { explore } from "../../entries/testing.ts";
import { TestFolder } from "../../src/cli/testing/captured.ts";
import { SECOND } from "../../src/sim/index.ts";
import { sized, soakSeed } from "../../src/util/testing/samples.ts";
import { LAYOUTS } from "./layouts.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const COUNT = sized(3, 60);
const FEWEST_HARMFUL = sized(1, 15);
/** Longer than a failover, a request's timeout and a follower's lag together. */
const LASTING_OUTAGE = 15 * SECOND;

/** It shares no code with the search's own list of faults. Only a crash stays, and only for an outage. */
function singleFaults({ file: { cluster, zones }, failOn, also }) {
  const brokers = Array.from({ length: cluster.brokers }, (_, index) => `b${index + 1}`);
  const domains = [
    ...cluster.racks.map((rack) => `rack(${rack})`),
    ...(zones?.names ?? []).map((zone) => `zone(${zone})`),
  ];
  const crashLength = failOn === "loss" ? { for: "3100ms" } : {};
  return [
    ...[...brokers, ...(also.includes("rack") ? domains : [])].flatMap((target) => [
      { kill: target, ...crashLength },
      { stop: target, ...crashLength },
      { partition: target, peers: "servers", for: "3100ms" },
    ]),
    ...(also.includes("wipe-disk") ? brokers : []).map((one) => ({
      "wipe-disk": one,
      ...crashLength,
    })),
  ];
}

/** The search's own trials have the seed 1, and start their faults at other times. */
function isHarmful({ file, failOn }, fault, number) {
  const seed = String(101 + number);
  const at = `${[730, 1370, 3190][(number + Math.floor(number / 3)) % 3]}ms`;
  const duration = failOn === "loss" ? "8s" : "22s";
  const text = stringify({ ...file, duration, converge: "20s", faults: [{ ...fault, at }] });
  const scenario = resolveScenario(parseScenarioFile(text, "file.yaml"), seed);
  const { lost, outages } = runTrial({ scenario, seed }).outcome;
  if (failOn === "loss") return lost > 0;
  return outages.some(({ from, to }) => to - from > LASTING_OUTAGE);
}

test("no single fault contradicts a pass", { timeout: 3_600_000 }, () => {
  const layouts = fc.sample(LAYOUTS, { seed: soakSeed ?? 1, numRuns: COUNT, unbiased: true });
  const contradicted = [];
  const counts = { harmful: 0, held: 0 };
  for (const layout of layouts) {
    const { file, failOn, also } = layout;
    const harmful = singleFaults(layout).find((fault, number) => isHarmful(layout, fault, number));
    folder.write("file.yaml", stringify(file));
    const scenario = join(folder.path, "file.yaml");
    const { verdict } = explore({ scenario, failOn: [failOn], also, faults: 1, cwd: folder.path });
    counts.harmful += Number(harmful !== undefined);
    counts.held += Number(verdict === "held");
    if (harmful !== undefined && verdict === "held")
      contradicted.push(stringify({ failOn, also, harmful, file }));
  }
  expect(contradicted).toEqual([]);
  expect(counts.harmful).toBeGreaterThanOrEqual(FEWEST_HARMFUL);
  expect(counts.held).toBeGreaterThan(0);
});
