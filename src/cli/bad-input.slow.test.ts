/**
 * Tests that bad input exits with 64 and one message: the location, what was expected, and a
 * suggestion.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { TestFolder } from "./testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const HEAD = "name: bad\ndescription: x\n";

const FILES: readonly (readonly [what: string, text: string, message: string])[] = [
  [
    "malformed YAML",
    `${HEAD}topics: [\n  - name: {`,
    "bad.yaml:4: malformed YAML: Flow map in block collection must be sufficiently indented and end with a }",
  ],
  ["no map", "just text", "bad.yaml:1: expected a map of fields (topics, producers, faults, ...)"],
  [
    "unknown key",
    `${HEAD}topics:\n  - name: orders\n    partitons: 2`,
    'bad.yaml:5: topics[0].partitons: unknown field. Did you mean "partitions"?',
  ],
  [
    "unknown configuration key",
    `${HEAD}topics:\n  - name: orders\n    config:\n      min.insync.replica: 2`,
    'bad.yaml:6: topics[0].config["min.insync.replica"]: unknown setting. Did you mean "min.insync.replicas"?',
  ],
  [
    "a setting in the wrong place",
    `${HEAD}topics:\n  - name: orders\n    config:\n      replica.lag.time.max.ms: 2`,
    'bad.yaml:6: topics[0].config["replica.lag.time.max.ms"]: this setting belongs in cluster.config.',
  ],
  [
    "a setting that Kafka does not have",
    `${HEAD}cluster:\n  config:\n    foo.bar: 8\ntopics:\n  - name: orders`,
    'bad.yaml:5: cluster.config["foo.bar"]: Kafka has no setting of this name.',
  ],
  [
    "a duration without its unit",
    `${HEAD}duration: 30\ntopics:\n  - name: orders`,
    "bad.yaml:3: duration: expected a duration such as 500ms, 10s or 2m, found 30.",
  ],
  [
    "too many",
    `${HEAD}cluster:\n  zookeeper: 9\ntopics:\n  - name: orders`,
    "bad.yaml:4: cluster.zookeeper: expected at most 7, found 9.",
  ],
  [
    "a word that is none of several",
    `${HEAD}topics:\n  - name: orders\nproducers:\n  - config:\n      acks: 3`,
    "bad.yaml:7: producers[0].config.acks: expected one of all, -1, 0, 1, found 3.",
  ],
  [
    "a setting that a broker refuses",
    `${HEAD}topics:\n  - name: orders\n    config:\n      min.insync.replicas: 0`,
    'bad.yaml:6: topics[0].config["min.insync.replicas"]: expected at least 1, found 0.',
  ],
  [
    "a number below its range",
    `${HEAD}topics:\n  - name: orders\nproducers:\n  - config:\n      batch.size: -5`,
    'bad.yaml:7: producers[0].config["batch.size"]: expected at least 0, found -5.',
  ],
  [
    "a number above its range",
    `${HEAD}topics:\n  - name: orders\n    config:\n      min.cleanable.dirty.ratio: 50`,
    'bad.yaml:6: topics[0].config["min.cleanable.dirty.ratio"]: expected at most 1, found 50.',
  ],
  [
    "a fraction where Kafka has whole numbers",
    `${HEAD}topics:\n  - name: orders\nconsumers:\n  - config:\n      max.poll.records: 2.5`,
    'bad.yaml:7: consumers[0].config["max.poll.records"]: expected a whole number, found 2.5.',
  ],
  [
    "settings that a broker refuses together",
    `${HEAD}cluster:\n  config:\n    replica.lag.time.max.ms: 300\ntopics:\n  - name: orders`,
    "bad.yaml:5: cluster.config: replica.lag.time.max.ms (300) must be at least replica.fetch.wait.max.ms (500)",
  ],
  [
    "settings that a producer refuses",
    `${HEAD}topics:\n  - name: orders\nproducers:\n  - config:\n      acks: 1\n      enable.idempotence: true`,
    "bad.yaml:7: producers[0].config: idempotence requires acks=all",
  ],
  [
    "a kind of fault that a nemesis does not know",
    `${HEAD}topics:\n  - name: orders\nnemesis:\n  kinds: [kil]`,
    'bad.yaml:6: nemesis.kinds[0]: expected a kind of fault, found "kil". Did you mean "kill"?',
  ],
  [
    "replication factor above the brokers",
    `${HEAD}topics:\n  - name: orders\n    replicationFactor: 4`,
    "bad.yaml:5: topics[0].replicationFactor: replication factor 4 exceeds the number of brokers (3)",
  ],
  [
    "target without a topic",
    `${HEAD}topics:\n  - name: orders\nfaults:\n  - kill: leader(ordrs-0)\n    at: 1s`,
    'bad.yaml:6: faults[0].kill: no topic "ordrs" for ordrs-0. Did you mean "orders"?',
  ],
  [
    "impossible target",
    `${HEAD}topics:\n  - name: orders\nfaults:\n  - kill: b9\n    at: 1s`,
    'bad.yaml:6: faults[0].kill: no node "b9" in this scenario. Did you mean "b1"?',
  ],
];

describe("scenario files", () => {
  test.each(FILES)("%s", async (_, text, message) => {
    folder.write("bad.yaml", text);
    const { code, out, err } = await folder.trial("run", "./bad.yaml", "--seed", "1");
    expect({ code, out, err }).toEqual({ code: 64, out: "", err: `error: ${message}\n` });
  });

  test("a local file must be given with its extension", async () => {
    folder.write("mine.yaml", `${HEAD}topics:\n  - name: orders`);
    const { err } = await folder.trial("run", "mine");
    expect(err).toBe(
      'error: no scenario "mine". Did you mean "mine.yaml"? A path must end in .yaml.\n',
    );
  });

  test("a campaign reports the same error before anything runs", async () => {
    folder.write("bad.yaml", `${HEAD}topics:\n  - name: orders\n    replicationFactor: 4`);
    const { code, err } = await folder.trial("campaign", "./bad.yaml", "--seeds", "1..2");
    expect(code).toBe(64);
    expect(err).toBe(
      "error: bad.yaml:5: topics[0].replicationFactor: replication factor 4 exceeds the number of brokers (3)\n",
    );
  });
});

const COMMANDS: readonly (readonly [line: string, message: string])[] = [
  [
    "campaign --seeds 9..1",
    "--seeds 9..1: the range is reversed: expected the smaller seed first, as in 1..9",
  ],
  ["campaign --seeds one", "--seeds one: expected a range of whole numbers such as 1..1000"],
  ["campaign --seeds 1..", "--seeds 1..: an open range needs --budget"],
  ["campaign --budget 5", "--budget 5: expected a duration such as 60s or 10m"],
  ["campaign --workers 100000", "--workers 100000: expected at most"],
  ["campaign --workers two", "--workers two: expected a whole number, at least 0"],
  ["campaign --bail 0", "--bail 0: expected a whole number, at least 1"],
  ["run helthy", 'no scenario "helthy". Did you mean "healthy"? A path must end in .yaml.'],
  ["run jepsen", 'no scenario "jepsen". Did you mean "jepsen-2013"? A path must end in .yaml.'],
  ["run ./missing.yaml", "./missing.yaml: no such scenario file"],
  [
    "run healthy --variant no-truncaton",
    'no variant "no-truncaton". Did you mean "no-truncation"?',
  ],
  [
    "run healthy --set min.insync.replicaz=2",
    '--set: min.insync.replicaz: unknown key. Did you mean "min.insync.replicas"?',
  ],
  ["run healthy --set acks", "--set acks: expected key=value, as in min.insync.replicas=2"],
  ["run healthy --log sort", '--log sort: expected short or full. Did you mean "short"?'],
  ["run healthy --sed 3", "unknown option '--sed'\n(Did you mean one of --seed, --set?)"],
  ["rnu healthy", "unknown command 'rnu'\n(Did you mean run?)"],
  ["run", "missing required argument 'scenario'"],
  ["list gaols", 'no list is named "gaols". Did you mean "goals"?'],
  ["replay missing.json", "missing.json: no such failure file"],
];

describe("commands", () => {
  test.each(COMMANDS)("trial %s", async (line, message) => {
    const { code, out, err } = await folder.trial(...line.split(" "));
    expect({ code, out }).toEqual({ code: 64, out: "" });
    const expected = `error: ${message}`;
    expect(err.slice(0, expected.length)).toBe(expected);
  });

  test("with --json, the error is also printed as an object on stdout", async () => {
    const { code, out } = await folder.trial("run", "helthy", "--json");
    expect(code).toBe(64);
    expect(JSON.parse(out).error.message).toMatch(/^no scenario "helthy"/);
  });
});

describe("failure files", () => {
  let good: { [key: string]: unknown };
  beforeAll(async () => {
    await folder.trial(
      "run",
      "healthy",
      "--seed",
      "1",
      "--set",
      "duration=2s",
      "--out",
      "good.json",
    );
    const { readFileSync } = await import("node:fs");
    good = JSON.parse(readFileSync(`${folder.path}/good.json`, "utf8"));
  });

  const replayed = async (text: string) => {
    folder.write("bad.json", text);
    const { code, err } = await folder.trial("replay", "bad.json");
    return { code, err };
  };
  const complaint = (message: string) => ({ code: 64, err: `error: bad.json: ${message}\n` });

  test("not JSON", async () => {
    expect(await replayed("name: x")).toEqual(
      complaint("expected a failure file of kafka-trial, found something that is not JSON"),
    );
  });
  test("truncated", async () => {
    expect(await replayed(JSON.stringify(good).slice(0, 500))).toEqual(
      complaint("expected a failure file of kafka-trial, found JSON that ends in the middle"),
    );
  });
  test("foreign", async () => {
    expect(await replayed('{"name": "something else"}')).toEqual(
      complaint(
        'format: expected "kafka-trial failure", found nothing: not a failure file of kafka-trial',
      ),
    );
  });
  test("with a different format version", async () => {
    expect(await replayed(JSON.stringify({ ...good, formatVersion: 9 }))).toEqual(
      complaint("formatVersion: expected 1, found 9: written by another version of kafka-trial"),
    );
  });
  test("with a missing field", async () => {
    const { seed: _, ...rest } = good;
    expect(await replayed(JSON.stringify(rest))).toEqual(
      complaint("seed: expected string, found nothing"),
    );
  });
  test("with a damaged fingerprint", async () => {
    expect(await replayed(JSON.stringify({ ...good, fingerprint: "12" }))).toEqual(
      complaint('fingerprint: expected sixteen hex digits, found "12"'),
    );
  });
  test("with an unknown variant", async () => {
    expect(await replayed(JSON.stringify({ ...good, variant: "no-truncatio" }))).toEqual(
      complaint('variant: no variant "no-truncatio". Did you mean "no-truncation"?'),
    );
  });
  test("with a damaged fault", async () => {
    const plan = { faults: [{ kind: "kil", at: 1, duration: null, target: "b1" }] };
    const { code, err } = await replayed(JSON.stringify({ ...good, plan }));
    expect(code).toBe(64);
    expect(err).toMatch(
      /^error: bad\.json: plan\.faults\[0\]\.kind: no kind of fault\. Did you mean "kill"\?/,
    );
  });
});
