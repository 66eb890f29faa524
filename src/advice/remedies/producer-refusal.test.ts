/** Kafka 4.0 rejects more than five requests in flight. Stored files and advice must not run into that. */
import { expect, test } from "vitest";
import { applyOverrides } from "../../analysis/replay/changed-scenario.ts";
import { withReleaseFeatures } from "../../analysis/replay/release-features.ts";
import { resolveScenario, type Scenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { UPGRADES } from "./upgrade.ts";

const MANY = "max.in.flight.requests.per.connection: 10";

function scenarioOf(fields: string, config = MANY): Scenario {
  const text = `${fields}\ntopics: [{ name: a }]\nproducers: [{ config: { ${config} } }]`;
  return resolveScenario(parseScenarioFile(text, "a.yaml"), "1").scenario;
}

test.each(['kafka: "4.0"', 'kafka: "4.4"\nclients: java', 'kafka: "3.9"\nclients: java@4.1.0'])(
  "%j rejects the producer",
  (fields) => {
    expect(() => scenarioOf(fields)).toThrow("max.in.flight.requests.per.connection=10");
    expect(() => scenarioOf(fields, `${MANY}, enable.idempotence: false`)).not.toThrow();
  },
);

test.each(['kafka: "3.9"', 'kafka: "4.4"\nclients: java@3.9.2', 'kafka: "4.4"\nclients: franz-go'])(
  "%j accepts the producer",
  (fields) => expect(() => scenarioOf(fields)).not.toThrow(),
);

test("Java's linger.ms counts toward delivery.timeout.ms since 4.0", () => {
  const config = "delivery.timeout.ms: 30000";
  expect(() => scenarioOf("clients: java@3.9.2", config)).not.toThrow();
  expect(() => scenarioOf("clients: java@4.4.0", config)).toThrow("delivery.timeout.ms must be");
});

test("an upgrade keeps the producer's idempotence off, and says so", () => {
  const { scenario, settings, obstacle } = UPGRADES[0].apply(
    scenarioOf('kafka: "3.9"\nmode: kraft'),
  );
  expect([scenario.kafka, obstacle]).toEqual(["4.4", undefined]);
  expect(settings).toContainEqual({
    owner: "producer",
    setting: "enable.idempotence",
    value: false,
  });
});

test.each(["", "\nclients: java@4.4.0"])(
  "a stored scenario of 4.4 %j can be changed and run",
  (clients) => {
    const current = scenarioOf(`kafka: "4.4"${clients}`, "acks: all");
    const config = { "max.in.flight.requests.per.connection": 10 };
    const scenario = withReleaseFeatures({
      ...current,
      producers: [{ ...current.producers[0], config }],
    });
    const changed = applyOverrides({ scenario, seed: "1" }, [{ key: "acks", value: "1" }], {
      file: "f.json",
    });
    expect(changed.scenario.producers[0].config).toMatchObject({
      ...config,
      "enable.idempotence": false,
    });
  },
);

test("a stored scenario of 2.8 gets that release's partitioners, fetches and quotas", () => {
  const current = scenarioOf('kafka: "2.8"');
  const text = JSON.stringify(current, (key, value) =>
    /^feature\.(fetchBeyond|quota|roundRobin|sticks)/.test(key) ? undefined : value,
  );
  expect(JSON.parse(text)).not.toEqual(current);
  expect(withReleaseFeatures(JSON.parse(text))).toEqual(current);
});
