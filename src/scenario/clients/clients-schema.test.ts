import { describe, expect, it } from "vitest";
import { clusterFacts } from "../facts.ts";
import { resolveScenario } from "../scenario.ts";
import { parseScenarioFile } from "../scenario-file.ts";

const BASE = `name: a
description: b
topics: [{ name: orders }]
producers: [{}]
consumers: [{}]
nemesis: {}
`;

function resolved(text: string, set = {}) {
  const overrides = Object.entries(set).map(([key, value]) => ({ key, value: String(value) }));
  return resolveScenario(parseScenarioFile(BASE + text, "a.yaml"), "1", overrides).scenario;
}

describe("clients", () => {
  it.each([
    ["franz-go@v1.18.1", { library: "franz-go", version: "1.18.1" }],
    ["java", { library: "java", version: "3.9.2" }],
    ["java\nkafka: 4.4", { library: "java", version: "4.4.0" }],
    ["./driver.js", { module: "./driver.js" }],
    ["bin/driver", { module: ".", command: ["bin/driver"] }],
  ])("expands %j", (written, expanded) => {
    expect(resolved(`clients: ${written}`).clients).toEqual(expanded);
  });

  it("gives the scenario without the field for the model's clients", () => {
    const plain = resolved("kafka: 4.4");
    expect(resolved("kafka: 4.4\nclients: java", { clients: "model" })).toEqual(plain);
  });

  it("keeps a bare clients=true for the nemesis", () => {
    const scenario = resolved("", { clients: true });
    expect([scenario.nemesis?.clients, scenario.clients]).toEqual([true, undefined]);
  });

  it("sets a library's own option, whose name has dots, on the short form", () => {
    const { clients } = resolved("clients: java", { "clients.producer.linger.ms": 7 });
    expect(clients).toMatchObject({ library: "java", producer: { "linger.ms": "7" } });
  });

  it("holds a library to its own defaults, not to those of the release's Java client", () => {
    const scenario = resolved("kafka: 4.4\nclients: librdkafka");
    expect(scenario.producers[0]?.config).toEqual({ "enable.idempotence": false });
    expect(clusterFacts(scenario).producers[0]).toMatchObject({ maxInFlight: 1_000_000 });
    const safe = resolved("clients: librdkafka", { "enable.idempotence": true });
    expect(clusterFacts(safe).producers[0]).toMatchObject({ idempotent: true, maxInFlight: 5 });
    expect(clusterFacts(resolved("clients: java@2.8.2")).producers[0]?.acks).toBe(1);
  });

  it("keeps a setting that only a real library applies", () => {
    const text = `${BASE.replace("[{}]", "[{ config: { compression.type: lz4 } }]")}kafka: 4.4`;
    const withClients = (value: string) =>
      resolveScenario(parseScenarioFile(text, "a.yaml"), "1", [{ key: "clients", value }]);
    const [real, model] = [withClients("java"), withClients("model")];
    expect([real.scenario.producers[0]?.config, real.notes]).toEqual([
      { "compression.type": "lz4" },
      [],
    ]);
    expect(model.scenario.producers[0]?.config).not.toHaveProperty(["compression.type"]);
    expect(model.notes).toEqual([{ name: "compression.type", key: null, compresses: true }]);
    expect(() => resolved("", { "consumers[0].config.check.crcs": "true" })).toThrow(
      "not simulated",
    );
  });

  it.each([
    ["franzgo", 'Did you mean "franz-go"'],
    ["java@latest", "expected a version such as 2.8.0"],
    ["{ library: java, module: a.js }", "expected either a library, or a module or command"],
    ["{ library: franz-go, patch: classes }", "only java can be patched"],
  ])("rejects %s", (written, message) => {
    expect(() => resolved(`clients: ${written}`)).toThrow(message);
  });
});
