/** Compares the outages that the search sees after some steps with those that the full model has. */
import fc from "fast-check";
import { expect, it } from "vitest";
import { formatStep, parseStep } from "../../../scenario/steps/steps.ts";
import { RandomStreams } from "../../../sim/index.ts";
import { Trial } from "../../../trial/trial.ts";
import { sized } from "../../../util/testing/samples.ts";
import { questionWith, settingsArbitrary } from "../../testing/questions.ts";
import { Conformance } from "../conformance.ts";
import { SmallPartition } from "../small-partition.ts";
import { stepScenario } from "../step-trial.ts";
import { untimedSettings } from "../untimed-settings.ts";
import { outageHarms } from "./outage-harms.ts";

const LASTING = { added: ["lasting-cut"] };
const USUAL = { "min.insync.replicas": 2 };

/** Returns the outages that the search sees after the steps, while up to `down` brokers have failed. */
function outagesAfter(question, steps, down) {
  const harms = outageHarms(down);
  const partition = new SmallPartition(question.claim, harms);
  const state = partition.initial.slice();
  for (const step of steps) expect(partition.take(state, step), formatStep(step)).toBe(true);
  return harms.filter((harm) => harm.isInState(partition.parts, state)).map(({ name }) => name);
}

/** A trial checks the reads too, if the writes recover. */
function firstOutageInTrial(question, steps, settings) {
  const scenario = stepScenario(question, steps, settings, { stepCheck: "WritesRecover" });
  const { violations } = new Trial({ scenario, seed: "1" }).run();
  return violations.map(({ check }) => CHECKED[check] ?? check);
}

const CHECKED = { WritesRecover: "write-outage", ReadsRecover: "read-outage" };

it.each([
  ["cut-off b1", { kafka: "4.4", ...USUAL }, ["write-outage"]],
  ["cut-off b1", { kafka: "3.9", "min.insync.replicas": 1 }, []],
  ["cut-off b2", { kafka: "3.9", ...USUAL }, []],
  ["hang-disk b1", { kafka: "3.9", "min.insync.replicas": 1 }, ["write-outage", "read-outage"]],
  ["hang-disk b3", { kafka: "4.4", ...USUAL }, []],
  ["hang-disk b3", { kafka: "3.9", ...USUAL, "replica.lag.time.max.ms": 90_000 }, []],
  ["cut-off b2, kill b1", { kafka: "3.9", ...USUAL }, ["write-outage"]],
  ["kill b1, restart b1, fetch b1, kill b1", { kafka: "2.8", ...USUAL }, []],
])("after %s with %j, the outages are %j", (text, settings, expected) => {
  const question = questionWith(settings, [], LASTING);
  const steps = text.split(", ").map(parseStep);
  expect(outagesAfter(question, steps, 2)).toEqual(expected);
  expect(firstOutageInTrial(question, steps)).toEqual(expected.slice(0, 1));
});

it("counts a broker with a lasting fault as down", () => {
  const question = questionWith(USUAL, [], LASTING);
  const steps = ["hang-disk b2", "cut-off b3"].map(parseStep);
  expect([1, 2].map((down) => outagesAfter(question, steps, down))).toEqual([[], ["write-outage"]]);
});

it("agrees with the full model after generated steps with a lasting fault", () => {
  const ofWriters = ({ kind }) => !["write-two", "lose-response"].includes(kind);
  const property = fc.property(settingsArbitrary, fc.nat(), (settings, seed) => {
    fc.pre(settings.acks !== 0);
    const question = questionWith(
      { ...settings, "auto.leader.rebalance.enable": false },
      [],
      LASTING,
    );
    const random = new RandomStreams(String(seed)).stream("paths");
    const lasting = { kind: random.pick(["cut-off", "hang-disk"]), brokers: [1 + random.below(3)] };
    const conformance = new Conformance(question);
    const start = conformance.randomPath(random, random.below(4), 1, [], ofWriters);
    const steps = conformance.randomPath(random, 7, 2, [...start, lasting], ofWriters);
    const untimed = untimedSettings(question);
    // A producer may ask the hung broker for metadata, and has to give up on that.
    const producer = { ...untimed.producer, "request.timeout.ms": 30_000 };
    const seen = firstOutageInTrial(question, steps, { ...untimed, producer });
    expect(
      seen.filter((name) => name.endsWith("-outage")),
      steps.map(formatStep).join(", "),
    ).toEqual(outagesAfter(question, steps, 3).slice(0, 1));
  });
  fc.assert(property, { numRuns: sized(4, 150), endOnFailure: true });
}, 3_600_000);
