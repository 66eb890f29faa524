/** Takes the counterexamples of `trial explore` to real Kafka. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { scenarioText } from "../../../src/analysis/shrink/regression.ts";
import { stepScenario } from "../../../src/explore/partition/step-trial.ts";
import { questionWith } from "../../../src/explore/testing/questions.ts";
import { parseStep } from "../../../src/scenario/steps/steps.ts";
import { soakOnly } from "../../../src/util/testing/samples.ts";
import { missing } from "../../runtime/jvm/testing/missing.ts";
import { missingTools } from "../install/required-tools.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const hasImages = missing === "" && missingTools().length === 0 && process.arch === "x64";

test
  .skipIf(!hasImages)
  .each([
    "--set acks=1",
    ...soakOnly(
      "--set enable.idempotence=false --faults 1",
      "--set min.insync.replicas=1 --also wipe-disk --faults 2",
    ),
  ])(
  "real Kafka confirms the counterexample for %s",
  async (flags) => {
    expect((await folder.trial("explore", "--kafka", "4.4", ...flags.split(" "))).code).toBe(1);
    const { out } = await folder.trial("replay", "store/latest/failure.json", "--confirm");
    expect(out).toMatch(/^CONFIRMED/m);
  },
  1_200_000,
);

test.skipIf(!hasImages).each([
  ["3.9", "write b1, delay-metadata b2, stop b1, change-controller, late-metadata b2"],
  [
    "4.4",
    "write b1, stall, change-controller, alter-isr b1, fetch b2, alter-isr b1, write b1, kill b1",
  ],
])(
  "real Kafka %s takes the steps of a change of controller",
  async (kafka, path) => {
    const question = questionWith({ kafka, acks: 1, "min.insync.replicas": 2 });
    const scenario = stepScenario(question, path.split(",").map(parseStep));
    writeFileSync(join(folder.path, "failover.yaml"), scenarioText(scenario.scenario));
    const mode = question.claim.isKRaft ? "kraft" : "zookeeper";
    const command = `run failover.yaml --seed 1 --kafka ${kafka} --mode ${mode} --real --json`;
    const { untested = [], outcome } = JSON.parse((await folder.trial(...command.split(" "))).out);
    expect(JSON.stringify(untested)).not.toContain("was not possible");
    expect(outcome.lost).toBe(1);
  },
  1_200_000,
);
