/** A restart takes as long on the model as on real Kafka. SHOW_ERRORS prints the medians. */
import { spawnSync } from "node:child_process";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { SECOND } from "../../src/sim/index.ts";
import { subset } from "../../src/util/testing/samples.ts";
import { restartScenario, restartTimes } from "./restart-scenarios.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());
const lacksTool =
  spawnSync("sh", ["-c", "command -v javac && command -v mvn && command -v cc"]).status !== 0;

const SCENARIOS = Array.from({ length: 20 }, (_, i) => i + 1);
/** Its shutdown outlasts the grace period, and its first start fails. */
const IN_GATE = 12;

/** Returns a function that gives a figure's median over three seeds, in seconds. */
async function medians(...flags) {
  const times = [];
  for (const seed of ["1", "2", "3"]) {
    const { out, err } = await folder.trial("run", "s.yaml", "--seed", seed, "--json", ...flags);
    const { status, outcome } = JSON.parse(out);
    expect(status, err).toBe("passed");
    times.push(restartTimes(outcome));
  }
  return (figure) => times.map((one) => one[figure] / SECOND).sort((a, b) => a - b)[1];
}

test.skipIf(lacksTool).each(subset(SCENARIOS, (number) => number === IN_GATE))(
  "the longest write outage and the time to be in sync agree within a quarter or two seconds (scenario %i)",
  { timeout: 900_000 },
  async (number) => {
    folder.write("s.yaml", JSON.stringify(restartScenario(number)));
    const [model, real] = [await medians(), await medians("--real")];
    for (const figure of ["writeOutage", "resync"]) {
      const text = `${figure} of scenario ${number}: ${model(figure)}s, and ${real(figure)}s on real Kafka`;
      if (process.env.SHOW_ERRORS) console.log(text);
      const allowed = Math.max(2, real(figure) / 4);
      expect(Math.abs(model(figure) - real(figure)), text).toBeLessThanOrEqual(allowed);
    }
  },
);
