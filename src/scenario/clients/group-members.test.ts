/** Tests the validation of consumer group fields. */
import { expect, it } from "vitest";
import { resolveScenario } from "../scenario.ts";
import { parseScenarioFile } from "../scenario-file.ts";

function complaint(consumer: string, more = ""): string | null {
  const text = `name: n\ndescription: s\ntopics: [{ name: t }]\nconsumers: [${consumer}]\n${more}`;
  try {
    resolveScenario(parseScenarioFile(text, "f.yaml"), "1");
    return null;
  } catch (error) {
    return (error as Error).message;
  }
}

it("accepts every option on group members", () => {
  const all = "static: true, assignor: sticky, commit: after, processing: 5ms";
  expect(complaint(`{ group: g, count: 3, ${all} }`)).toBeNull();
});

it.each([
  ["{ commit: after }", 'commit: applies only to group members: add "group"'],
  ["{ processing: 5ms }", 'processing: applies only to group members: add "group"'],
  ["{ group: g, reassignEvery: 5s }", "reassignEvery: cannot be used with a group"],
  ["{ group: g, assignor: stiky }", "assignor"],
  [
    "{ group: g, config: { session.timeout.ms: 100 } }",
    "heartbeat.interval.ms (3000) must be below",
  ],
  ["{ group: g, config: { session.timeout.ms: 5000 } }", "the coordinator accepts 6000 to 1800000"],
])("%s is rejected", (consumer, message) => {
  expect(complaint(consumer)).toContain(message);
});

it("a group with too few brokers for the offsets topic is rejected", () => {
  const cluster = "cluster: { config: { offsets.topic.replication.factor: 5 } }";
  expect(complaint("{ group: g }", cluster)).toContain("a group needs 5 brokers");
});

it("a fault on a coordinator requires an existing group", () => {
  const faults = "faults: [{ kill: coordinator(biling), at: 1s }]";
  expect(complaint("{ group: billing }", faults)).toContain('no group "biling"');
});
