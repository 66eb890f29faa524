/**
 * Tests stream applications in complete trials: their counts when instances die, and invalid
 * scenarios.
 */
import { expect, it } from "vitest";
import { traceRecord } from "../../analysis/explain/record-trace.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial, type TrialOptions } from "../trial.ts";

function trial(streams: string, more = "faults: [{ kill: s1, at: 4s, for: 5s }]"): TrialOptions {
  const lines = [
    "name: clicks\ndescription: s\ntimeouts: fast\nduration: 12s\nconverge: 60s",
    "cluster: { config: { transaction.state.log.num.partitions: 1 } }",
    "topics: [{ name: clicks, partitions: 2 }, { name: counts }, { name: other }]",
    "producers: [{ rate: 40, keys: 4, topics: [clicks] }]",
    `streams: { from: clicks, to: counts, ${streams} }`,
    more,
  ];
  const scenario = resolveScenario(parseScenarioFile(lines.join("\n"), "clicks.yaml"), "1");
  return { scenario, seed: "1" };
}

it("with exactly-once, each record is counted once, whichever node dies", () => {
  const { verdict, streams, scenario } = runTrial(trial("window: 3s"));
  expect(verdict).toBe("held");
  expect(streams).toMatchObject({ records: 480, twice: 0, missed: 0, late: 0, wrongCount: 0 });
  const changelog = scenario.topics.find(({ name }) => name === "streams-counts-changelog");
  expect(changelog).toMatchObject({
    partitions: 2,
    config: { "cleanup.policy": "compact,delete" },
  });
});

it("with at-least-once, some records are counted twice, and each is reported", () => {
  const config = "{ processing.guarantee: at_least_once, commit.interval.ms: 3000 }";
  const options = trial(`window: 3s, config: ${config}`);
  const { verdict, streams } = runTrial(options);
  expect(verdict).toBe("held");
  expect(streams?.twice).toBeGreaterThan(0);
  expect(streams?.missed).toBe(0);
  const episode = streams?.episodes[0];
  if (episode === undefined) throw new Error("nothing was told");
  const { partition, from: offset, description } = episode;
  const { lives, effect } = traceRecord(options, { topic: "clicks", partition, offset });
  expect(lives[0]?.events.filter(({ kind }) => kind === "counted")).toHaveLength(2);
  expect(effect).toMatchObject({ times: 2, description });
});

it.each([
  ["window: 0ms", "streams.window", "at least 1ms"],
  ["grace: 5s", "streams.grace", "applies only with a `window`"],
  ["window: 5", "streams.window", "a duration"],
  ["config: { processing.guarantee: exactly_once }", "processing.guarantee", "exactly_once_v2"],
  ["config: { commit.interval: 5 }", "streams.config", "commit.interval.ms"],
])("rejects %s", (streams, field, expected) => {
  const refusal = () => trial(streams);
  expect(refusal).toThrow(field);
  expect(refusal).toThrow(expected);
});

it("a user-defined changelog needs one partition per input partition", () => {
  const lines = [
    "name: clicks\ndescription: s",
    "topics: [{ name: clicks, partitions: 2 }, { name: counts }, { name: streams-counts-changelog }]",
    "streams: { from: clicks, to: counts, window: 5s }",
  ];
  const refusal = () => resolveScenario(parseScenarioFile(lines.join("\n"), "clicks.yaml"), "1");
  expect(refusal).toThrow("has 1 partitions, but needs 2");
});
