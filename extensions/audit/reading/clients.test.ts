/** Tests that each client gets its own settings, by the rules of its own library. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { readFiles } from "../../settings-files/system/files.ts";
import { memoryDisk, systemIn } from "../testing/memory-disk.ts";
import { assemble } from "./assemble.ts";

const FRAMEWORKS = {
  Quarkus: (name, acks, isOn) => [
    `mp.messaging.outgoing.${name}.enabled=${isOn}`,
    acks && `mp.messaging.outgoing.${name}.acks=${acks}`,
  ],
  "Spring Cloud Stream": (name, acks, isOn) => [
    `spring.cloud.stream.bindings.${name}.binder=${isOn ? "kafka" : "rabbit"}`,
    acks && `spring.cloud.stream.kafka.bindings.${name}.producer.configuration.acks=${acks}`,
  ],
};
const acksOf = ({ producers }) => producers.map(({ fields }) => fields.config.acks);

test.each(Object.entries(FRAMEWORKS))("each active channel of %s is a producer", (_, write) => {
  const channel = fc.tuple(fc.constantFrom("", "0", "all"), fc.boolean());
  fc.assert(
    fc.property(fc.array(channel, { maxLength: 4 }), (channels) => {
      const active = channels.filter(([, isOn]) => isOn);
      fc.pre(active.length > 0);
      const text = channels.flatMap((one, i) => write(`c${i}-out-0`, ...one)).join("\n");
      expect(acksOf(systemIn({ "application.properties": text }))).toEqual(
        active.map(([acks]) => acks || "1"),
      );
    }),
    { numRuns: 20 },
  );
});

test("each declared output is a producer, with or without settings", () => {
  const outputs = ["a", "b", "c"];
  const property = fc.property(fc.subarray(outputs), (safe) => {
    const text = [
      "spring.cloud.stream.kafka.binder.brokers=k",
      `spring.cloud.stream.output-bindings=${outputs.join(";")}`,
      ...safe.flatMap((name) => FRAMEWORKS["Spring Cloud Stream"](`${name}-out-0`, "all", true)),
    ].join("\n");
    expect(acksOf(systemIn({ "application.properties": text })).sort()).toEqual(
      outputs.map((name) => (safe.includes(name) ? "all" : "1")).sort(),
    );
  });
  fc.assert(property, { numRuns: 10 });
});

test.each([
  ["application", "spring.kafka.producer.acks"],
  ["producer", "acks"],
])("each %s in a set of ConfigMaps is a producer", (file, key) => {
  const map = (acks) => `kind: ConfigMap\ndata:\n  ${file}.properties: |\n    ${key}=${acks}`;
  expect(acksOf(systemIn({ "maps.yaml": `${map(1)}\n---\n${map("all")}` }))).toEqual(["1", "all"]);
});

const LIBRDKAFKA = { key: "clients", value: "librdkafka" };

test("librdkafka's file follows its rules, on the model and on the library", () => {
  const files = {
    "rdkafka.conf":
      "group.id=g\nauto.commit.enable=false\nenable.auto.offset.store=false\nmessage.timeout.ms=9000",
  };
  expect(systemIn(files).consumers[0].fields).toMatchObject({
    commit: "auto",
    config: { "request.timeout.ms": 60_000 },
  });
  const disk = { ...memoryDisk(files), context: { library: "librdkafka" } };
  const { producers, consumers } = assemble(readFiles(["."], disk), { overrides: [LIBRDKAFKA] });
  expect(consumers[0].fields.commit).toBe("after");
  expect(producers[0].fields.config["request.timeout.ms"]).toBeUndefined();
});

test.each([
  ["message.timeout.ms", "0", { "delivery.timeout.ms": 2 ** 31 - 1 }],
  ["message.timeout.ms", "10000", { "delivery.timeout.ms": 10_000 }],
  ["connections.max.idle.ms", "30000", { "connections.max.idle.ms": expect.anything() }],
])("--set %s=%s is valid for librdkafka, and not for the model", (key, value, config) => {
  const file = parseScenarioFile(
    "name: a\ndescription: a\ntopics: [{ name: t }]\nproducers: [{}]",
    "a.yaml",
  );
  expect(resolveScenario(file, "1", [LIBRDKAFKA, { key, value }]).scenario.producers).toMatchObject(
    [{ config }],
  );
  expect(() => resolveScenario(file, "1", [{ key, value }])).toThrow();
});

test("an idempotent kafkajs producer still gives up after five retries", () => {
  expect(
    systemIn({ "kafkajs.json": '{ "idempotent": true }' }).producers[0].fields.config.retries,
  ).toBe(5);
});
