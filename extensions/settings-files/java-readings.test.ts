/** An audit gets the value that Kafka would, or none, and reports the line. */
import { expect, test } from "vitest";
import { readSettingsFile } from "./settings-file.ts";

function read(file: string, text: string, bytes = Buffer.from(text)) {
  const neighbors = { read: () => null, list: () => [], bytesOf: () => bytes };
  const { overrides, notes } = readSettingsFile(
    text,
    file,
    null,
    {},
    { neighbors, isDeployed: true },
  );
  return {
    values: overrides.map(({ value }) => value),
    warnings: notes.flatMap(({ warning }) => warning ?? []).join("\n"),
  };
}

const CONFIG_MAP = `apiVersion: v1
kind: ConfigMap
data:
  producer.properties: |
    acks="1"
`;

test.each([
  [
    "a.properties",
    'client.rack="west"',
    '"west"',
    ':1: client.rack is written as west, but Kafka would get "west"',
  ],
  ["a.properties", "min.insync.replicas='2' # safe", null, "would get '2' # safe"],
  ["a.properties", "acks=1\u00a0", null, "would get 1\u00c2\\u00a0"],
  ["a.properties", "\u00a0acks=1", null, "would ignore it, because it gets the name"],
  ["a.properties", "export acks=1", null, "would ignore it, because it gets the name export"],
  ["a.properties", "client.rack=z\u00fcrich", "z\u00c3\u00bcrich", "would get z\u00c3\u00bcrich"],
  ["a.properties", "acks=1\nssl.truststore.location=C:\\users\\a", "1", ":2: Kafka cannot load"],
  ["application.properties", 'spring.kafka.producer.acks="1"', null, 'would get "1"'],
  ["a.properties", 'acks=1\nbootstrap.servers="a:1"', "1", 'would get "a:1"'],
  ["zoo.cfg", 'tickTime="500"', null, 'ZooKeeper would get "500"'],
  ["map.yaml", CONFIG_MAP, null, 'map.yaml:5: acks is written as 1, but Kafka would get "1"'],
])("%s with %j", (file, text, value, warning) => {
  expect(read(file, text)).toEqual({
    values:
      value === null
        ? expect.not.arrayContaining([text.match(/=\W*(\d+)/)[1]])
        : expect.arrayContaining([value]),
    warnings: expect.stringContaining(warning),
  });
});

test.each([
  ["a.properties", "min\\.insync\\u002ereplicas : 2 \t", "2"],
  ["a.properties", "\\\n# a comment\nacks=\\\n  1\\", "1"],
  ["a.properties", "client.rack=z\\u00fcrich", "z\u00fcrich"],
  ["a.properties", 'acks=1\nmy.plugin="secret"', "1"],
  ["a.env", 'KAFKA_MIN_INSYNC_REPLICAS="2"', "2"],
  ["a.ini", '[kafka]\nacks = "1"', "1"],
])("%s with %j needs no warning", (file, text, value) => {
  expect(read(file, text)).toEqual({ values: [value], warnings: "" });
});

test.each([
  ["acks=1", "utf8", "gets the name \u00ef\u00bb\u00bfacks"],
  ["# A comment.\nacks=1", "utf8", ""],
  ["# A comment.\nacks=1", "utf16le", "none of this file's settings"],
])("a byte order mark before %j in %s", (text, encoding, warning) => {
  const { values, warnings } = read("a.properties", text, Buffer.from(`\ufeff${text}`, encoding));
  expect(values).toEqual(warning ? [] : ["1"]);
  expect(warnings).toEqual(warning && expect.stringContaining(warning));
});

test("a secret is not shown", () => {
  const { warnings } = read("a.properties", 'acks=1\nssl.key.password="hunter2"');
  expect(warnings).toContain("Kafka would read ssl.key.password differently");
  expect(warnings).not.toContain("hunter2");
});

test.each(["min.insync.replicas=2", "log.retention.ms = 2"])("export %s is ignored", (line) => {
  expect(read("a.properties", `broker.id=1\ndefault.replication.factor=3\nexport ${line}`)).toEqual(
    {
      values: expect.not.arrayContaining(["2"]),
      warnings: expect.stringMatching(/:3: Kafka ignores [a-z.]+ after export/),
    },
  );
});
