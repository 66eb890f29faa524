import fc from "fast-check";
import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { SECOND } from "../../sim/index.ts";
import { runTrial } from "../trial.ts";
import { brokenBy, parseFailOn } from "./conditions.ts";
import { formatHealth } from "./health.ts";

test.each([
  ["4.4", 2, "kill: b2"],
  ["3.9", 3, "kill: b1"],
])(
  "on Kafka %s, the row counts the user's %i partitions, and a condition all",
  (kafka, count, fault) => {
    const text = `kafka: "${kafka}"
timeouts: fast
duration: 8s
cluster: { brokers: 3, config: { offsets.topic.num.partitions: 7 } }
topics: [{ name: orders, partitions: ${count} }]
producers: [{ rate: 2 }]
consumers: [{ group: app }]
faults: [{ ${fault}, at: 2s, for: 5s }]`;
    const result = runTrial({
      scenario: resolveScenario(parseScenarioFile(text, "t.yaml"), "1"),
      seed: "1",
    });
    const { topicHealth, resync: _resync, ...earlier } = result.outcome;
    expect(formatHealth(result.outcome)).toMatch(
      new RegExp(
        `up to ${count} (partitions )?under-replicated for \\S+; ${count} ISR shrinks; \\d internal partition`,
      ),
    );
    expect(formatHealth(result.outcome, true)).toMatch(
      /in internal topics, .*7 ISR shrinks and 7 expansions/,
    );
    expect(brokenBy(parseFailOn(`isr-shrinks>${count}`), result)).toBe(
      `${count + 7} ISR shrinks and ${count + 7} expansions, counting internal topics`,
    );
    expect(topicHealth.user.isrShrinks + topicHealth.internal.isrShrinks).toBe(
      earlier.health.isrShrinks,
    );
    expect(formatHealth({ ...earlier, isHealthUndivided: true })).toContain(
      `${count + 7} ISR shrinks (counting internal topics)`,
    );
  },
);

test("the row does not grow with the voters, and --verbose names each", () => {
  const time = fc.integer({ min: SECOND, max: 900 * SECOND });
  const count = fc.integer({ min: 1, max: 99 });
  const states = (figure) => ({ underReplicated: figure, underMinIsr: figure, offline: figure });
  const partitions = fc.record({
    ...states(time),
    mostPartitions: fc.record(states(count)),
    isrShrinks: count,
    isrExpands: count,
  });
  const absences = fc.array(fc.record({ time, limits: fc.subarray(["initLimit", "syncLimit"]) }), {
    minLength: 3,
    maxLength: 40,
  });
  fc.assert(
    fc.property(partitions, partitions, time, absences, (user, internal, gap, all) => {
      const measured = {
        health: { ...user, noQuorum: gap, noController: gap },
        topicHealth: { user, internal },
        absentVoters: all.map((absence, i) => ({ ...absence, server: `zk${i + 1}` })),
      };
      expect(formatHealth(measured).length).toBeLessThanOrEqual(235);
      for (const { server } of measured.absentVoters)
        expect(formatHealth(measured, true)).toMatch(new RegExp(`${server}\\b`));
    }),
  );
});
