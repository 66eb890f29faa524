/**
 * Violations of the unmodified model that have yet to be traced to a wrong check, the model or Kafka. They were
 * shrunk from trials of the swarm. This keeps each one reproducible. Once it is settled, move it to trials/.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { resolveScenario } from "../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../src/scenario/scenario-file.ts";
import { runTrial } from "../../src/trial/trial.ts";

const FOLDER = join(import.meta.dirname, "unsettled");

const UNSETTLED = {
  "offsets-topic-leaderless": { seed: "84281380", check: "Convergence" },
  "reassignment-never-ends": { seed: "1", check: "Convergence" },
  "group-keeps-rebalancing": { seed: "84290806", check: "Convergence" },
  "committed-value-unseen": { seed: "3", check: "unseen" },
  "offsets-stay-unstable": { seed: "1", check: "EverybodyGoesOn" },
  "committed-offset-missing": { seed: "84296010", check: "CommittedOffsetsKept" },
  "transaction-hangs-after-loss": { seed: "15102401", check: "unseen" },
  "paused-broker-checkpoint": { seed: "84294183", check: "HighWatermarkRemembered" },
  "misrouted-stop-replica": { seed: "84285233", check: "HighWatermarkBelowIsr" },
};

it("runs every unsettled trial", () => {
  const listed = Object.keys(UNSETTLED).map((name) => `${name}.yaml`);
  expect(listed.sort()).toEqual(readdirSync(FOLDER).sort());
});

it.each(Object.entries(UNSETTLED))("%s still violates its check", (name, { seed, check }) => {
  const file = parseScenarioFile(readFileSync(join(FOLDER, `${name}.yaml`), "utf8"), name);
  const { violations } = runTrial({ scenario: resolveScenario(file, seed), seed });
  expect(violations.map((violation) => violation.check)).toContain(check);
});
