/** Tests that an unknown value decides `--fail-on` only if it could change the answer. */
import { expect, test } from "vitest";
import { fakeTrial } from "../../src/campaign/testing/fake-trial.ts";
import { fakeOutcome } from "../../src/trial/outcome/testing/fake-outcome.ts";
import { gateOf } from "./gate.ts";
import { impactOf } from "./impact.ts";

function impactsWith(lost) {
  const trial = { ...fakeTrial("a", { seed: "1" }), outcome: fakeOutcome({ lost }) };
  return new Map([[{ title: "crash" }, impactOf([{ attack: {}, trial }])]]);
}

const BOUNDED = { key: "kafka", readings: { safe: "4.4", unsafe: "4.0" } };

test.each([
  [BOUNDED, 0, 0, "passes"],
  [BOUNDED, 0, 5, "is open"],
  [BOUNDED, 5, 0, "is open"],
  [BOUNDED, 5, 9, "fails"],
  [{ key: null }, 0, 0, "is open"],
  [{ key: null }, 5, 5, "is open"],
  [{ key: "topics" }, 0, 0, "is open"],
  [{ key: "cluster.racks" }, 5, 5, "fails"],
  [{ key: "topics" }, 5, 5, "fails"],
  [{ key: "cluster.zookeeper" }, 0, 0, "is open"],
  [{ key: "cluster.zookeeperConfig.tickTime" }, 0, 0, "passes"],
  [{ key: "consumers[*].config.session.timeout.ms" }, 0, 0, "passes"],
])("with %j, and %i or %i records lost, the gate %s", (guess, ifSafe, ifUnsafe, expected) => {
  const system = {
    guesses: [guess],
    deployment: {},
    topics: [{ origins: [{}] }],
  };
  const { failures, isOpen } = gateOf([{ of: "loss" }], {
    system,
    impacts: impactsWith(ifSafe),
    ifUnsafe: impactsWith(ifUnsafe),
  });
  expect(failures.length > 0 ? "fails" : isOpen ? "is open" : "passes").toBe(expected);
});

test.each([null, "topics"])(
  "an unread resource that may change %s counts only with --strict",
  (key) => {
    const system = { guesses: [{ key, onlyRefers: true }], deployment: {}, topics: [] };
    const isOpen = (isStrict) =>
      gateOf([{ of: "loss" }], { system, impacts: impactsWith(0) }, isStrict).isOpen;
    expect([isOpen(false), isOpen(true)]).toEqual([false, true]);
  },
);
