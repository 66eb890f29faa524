/** Tests the narrative of a real trial: one partition's events in order, up to the finding. */
import { describe, expect, test } from "vitest";
import { resolveScenario } from "../../../scenario/scenario.ts";
import { parseScenarioFile } from "../../../scenario/scenario-file.ts";
import { runTrial } from "../../../trial/trial.ts";
import { storyLines } from "./narrative.ts";

const TEXT = `name: lost
description: A leader alone acknowledges, dies, and a replica outside of the ISR is elected.
timeouts: fast
duration: 8s
cluster: { zookeeper: 1, brokers: 2, config: { feature.alterPartition: false } }
topics:
  - name: orders
    replicationFactor: 2
    replicas: [[1, 2]]
    config: { unclean.leader.election.enable: true }
producers:
  - sends: [{ at: 100ms, to: orders-0, key: k1 }]
faults:
  - { partition: b1, peers: b2, at: 110ms, for: 3s }
  - { kill: b1, at: 3s, for: 2s }
`;

describe("the narrative of a loss [C-8]", () => {
  const scenario = resolveScenario(parseScenarioFile(TEXT, "lost.yaml"), "2");
  const trial = { scenario, seed: "2", variant: null };
  const finding = runTrial(trial).outside.find(
    ({ check, clause }) => check === "NoAcknowledgedWriteLost" && clause === "C-8",
  );
  if (finding === undefined) throw new Error("nothing was lost");
  const { clause, because } = finding;
  const lines = storyLines({ trial, finding, clause, because });
  const text = lines.join("\n");

  test("lists the send, the commit, the acknowledgment, the crash and the election in order", () => {
    const marks = [
      'p1 sends "p1:k1:0"',
      'b1 appends "p1:k1:0" at offset 0 in epoch 0',
      "shrinks to b1",
      "b1 commits offset 0",
      "p1 receives the acknowledgment",
      "FAULT: kill b1 (leader of orders-0",
      "b2 becomes leader in epoch",
      "guarantee",
      "waived  C-8: broker 2 was not in the ISR",
    ];
    let at = -1;
    for (const mark of marks) {
      const next = text.indexOf(mark, at + 1);
      expect(next, `${mark} in\n${text}`).toBeGreaterThan(at);
      at = next;
    }
  });

  test("times never decrease, and no event appears twice", () => {
    const times = [...text.matchAll(/^ +([\d.]+)s {2}\S/gm)].map((match) => Number(match[1]));
    expect(times).toEqual([...times].sort((a, b) => a - b));
    const reported = lines.filter((line) => /^ +[\d.]+s/.test(line));
    expect(new Set(reported).size).toBe(reported.length);
  });
});
