/** Takes paths of the exhaustive search on unmodified Kafka, and on a model that differs from it. */

import { afterAll, expect, test } from "vitest";
import { COMMAND_EXTENSIONS } from "../../entries/command-extensions.ts";
import { TestFolder } from "../../entries/testing/captured.ts";
import { missingTools } from "../../extensions/real-kafka/install/required-tools.ts";
import { backendFor } from "../../src/cli/request/backend.ts";
import { wantedKafka } from "../../src/cli/request/real-option.ts";
import { Conformance } from "../../src/explore/partition/conformance.ts";
import { withTimeouts } from "../../src/explore/partition/question.ts";
import { RealPaths } from "../../src/explore/partition/real/real-paths.ts";
import { questionWith } from "../../src/explore/testing/questions.ts";
import { hasTimeoutSteps, parseStep } from "../../src/scenario/steps/steps.ts";
import { runTrial } from "../../src/trial/trial.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

function take(count, backend) {
  const paths = new RealPaths({
    questions: [questionWith({ kafka: "4.4", "min.insync.replicas": 2, "kraft.version": 0 })],
    backend,
    kafka: "4.4.0",
    save({ text }) {
      folder.write("failure.json", text);
      return "failure.json";
    },
  });
  for (const finished of paths.run()) if (finished === count) break;
  return paths.answer();
}

test.skipIf(missingTools().length > 0)(
  "real Kafka agrees with the search after every step of three paths",
  { timeout: 900_000 },
  async () => {
    const io = { extensions: COMMAND_EXTENSIONS, cwd: folder.path, err() {}, terminal: false };
    const { backend } = await backendFor(wantedKafka({ real: true, kafka: "4.4" }, io), io);
    const answer = take(3, backend);
    expect(answer).toMatchObject({ verdict: "held", paths: { taken: 3, agreed: 3 } });
    expect(answer.agreedSteps).toBeGreaterThan(30);
  },
);

test("a difference names its step and both states, and its file replays", async () => {
  const { verdict, finding } = take(30, { variant: "startup-truncates-to-high-watermark" });
  expect(verdict).not.toBe("held");
  expect(finding.difference.kafka).not.toBe(finding.difference.search);
  expect(finding.steps).toHaveLength(finding.difference.afterSteps);
  const { out } = await folder.trial("replay", finding.file, "--json");
  expect(JSON.parse(out)).toMatchObject({ verdict, replay: { sameFingerprint: true } });
});

test("a variant cannot be taken on real Kafka", async () => {
  const { code, err } = await folder.trial("explore", "--real", "--variant", "no-truncation");
  expect([code, err]).toEqual([64, expect.stringContaining("--variant")]);
});

test.each([
  "block-fetches, send b1, deliver b1, time-out, resend b1, time-out, resend b1, time-out, isolate b1",
  "write b1, stall, stall, stall, stall, kill b2",
])("messages that the steps hold back are no stall of Kafka's: %s", (text) => {
  const texts = text.split(", ");
  const plain = questionWith({ kafka: "4.4", "min.insync.replicas": 2 });
  const conformance = new Conformance(hasTimeoutSteps(texts) ? withTimeouts(plain) : plain);
  const scenario = conformance.scenarioOf(texts.map(parseStep));
  expect(runTrial({ scenario, seed: "1" }).violations).toEqual([]);
});
