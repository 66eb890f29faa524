/** Every rerun on Kafka ends as the variant's trial did, so that no command excuses what `run` blames. */
import { expect, test } from "vitest";
import { twinOptions } from "../../analysis/twins/twin.ts";
import { leaveOutVariant } from "../../campaign/twins/needed-faults.ts";
import { compareWithKafka } from "../../campaign/variants/comparison.ts";
import { FileRunner } from "../../explore/sample/file-runner.ts";
import { runTrial } from "../../trial/trial.ts";
import { ELECTS_LAST, HIDDEN_GAP } from "../../trial/variant/testing/hidden-gap.ts";
import { SampleRunner } from "./sample-runner.ts";
import { finish } from "./testing/sampled-variants.ts";

const options = { ...HIDDEN_GAP, variant: ELECTS_LAST };
const host = { variant: ELECTS_LAST, extensions: [] };
const result = runTrial(options);

test("a trial blames the variant that elects a replica with a gap", () => {
  expect(result.status).toBe("violated");
  expect(result.variantReport.attributions[0].cause).toBe("variant");
  expect(runTrial(HIDDEN_GAP).outcome.lost).toBe(0);
});

test("Kafka loses nothing in the sample of a variant", () => {
  expect(finish(new SampleRunner(host).runOnKafka(result)).outcome.lost).toBe(0);
});

test("Kafka loses nothing in the sample of a file", () => {
  expect(finish(new FileRunner(host).runOnKafka(result, 0)).outcome.lost).toBe(0);
});

test("Kafka loses nothing in a campaign's comparison", () => {
  const { kafka, variant } = compareWithKafka(result, options).compared.figures;
  expect([kafka.lost, variant.lost > 0]).toEqual([0, true]);
});

test("the loss needs the variant when --why leaves it out", async () => {
  const run = async (twins) =>
    twins.map((twin) => ({
      isHarmed: runTrial({ ...twinOptions(twin, {}), needsReview: () => false }).outcome.lost > 0,
    }));
  const twin = { scenario: result.scenario, seed: result.seed, variant: ELECTS_LAST };
  const base = { twin, from: result.phases[0].to };
  const { role } = await leaveOutVariant({ run }, base, "./elects-last.ts", result.variantReport);
  expect(role).toBe("needed");
});
