import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../../trial/trial.ts";
import { soakOnly } from "../../util/testing/samples.ts";
import { scenarioText } from "./regression.ts";
import { shrink } from "./shrink.ts";

const load = (text, seed) => resolveScenario(parseScenarioFile(text, "file.yaml"), seed);

test.each([...soakOnly("4.4"), "{ version: 4.4, from: 4.0 }"])(
  "the file of a trial that was shrunk on Kafka %s runs the same trial",
  (kafka) => {
    const text = `
name: unclean
description: The leader fails before its followers have the records.
kafka: ${kafka}
timeouts: fast
duration: 7s
topics: [{ name: orders, config: { unclean.leader.election.enable: true } }]
producers: [{ rate: 5, config: { acks: all, linger.ms: 1 } }]
faults:
  - { partition: followers(orders-0), peers: brokers, at: 100ms }
  - { kill: leader(orders-0), at: 3800ms }
`;
    const target = { check: "LeaderFromIsr", clause: "C-8" };
    const request = { scenario: load(text, "1"), seed: "1", variant: null, plan: null, target };
    const { scenario, seed } = shrink({ ...request, budget: { attempts: 60 } });
    const file = scenarioText(scenario);
    expect(file).not.toMatch(/feature\.|linger/);
    const shrunk = runTrial({ scenario: { scenario, drawn: [] }, seed });
    expect(runTrial({ scenario: load(file, seed), seed }).fingerprint).toBe(shrunk.fingerprint);
  },
);
