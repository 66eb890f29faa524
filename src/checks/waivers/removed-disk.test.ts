/** What happens to a partition when one of a broker's disks is removed. */
import { expect, it } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../../trial/trial.ts";

/** Broker 3 loses the directory of orders-1 while broker 2 is down. Then broker 1 is restarted. */
const trialOf = (config: string) => {
  const text = `name: t
description: A disk is taken out of a broker.
kafka: 4.4
timeouts: fast
duration: 14s
cluster: { controllers: 3, brokers: 3, config: { log.dirs: "data1,data2", ${config} } }
topics: [{ name: orders, replicas: [[1, 2, 3], [1, 2, 3]], config: { min.insync.replicas: 2 } }]
producers: [{ rate: 20 }]
consumers: [{ count: 1 }]
admin: [{ at: 2s, reconfigure: b3, set: { log.dirs: data1 } }]
faults:
  - { stop: b2, at: 1s, for: 10s }
  - { stop: b3, at: 3s, for: 2s }
  - { latency: b3, peers: b1, by: 2s, at: 4900ms, for: 3s }
  - { stop: b1, at: 6500ms, for: 3s }
`;
  const scenario = resolveScenario(parseScenarioFile(text, "t.yaml"), "1");
  return runTrial({ scenario, seed: "1", variant: null, plan: null });
};

it("an eligible replica that restarts empty on another disk is elected: a known bug [K-31]", () => {
  const { verdict, outcome, outside } = trialOf("eligible.leader.replicas.enable: true");
  expect({ verdict, isLost: outcome.lost > 20 }).toEqual({ verdict: "held", isLost: true });
  const [first] = outside;
  expect(first?.waiver).toBe("removed-disk-eligible");
  expect(first?.because).toContain("broker 3 restarted without its log directory data2");
});

it("without eligible replicas nothing is lost: the partition waits for its leader", () => {
  const { verdict, outcome } = trialOf("eligible.leader.replicas.enable: false");
  expect({ verdict, lost: outcome.lost }).toEqual({ verdict: "held", lost: 0 });
});
