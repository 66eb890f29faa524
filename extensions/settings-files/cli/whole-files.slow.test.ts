/** What a file says reaches the trial, or keeps it from passing. */
import { mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { TestFolder } from "../../../src/cli/testing/captured.ts";
import { SETTINGS_FILES_CLI } from "./extension.ts";

const folder = new TestFolder();
folder.extensions = [SETTINGS_FILES_CLI];
afterAll(() => folder.remove());

const SMALL = `timeouts: fast
duration: 5s
topics: [{ name: orders }]
producers: [{ rate: 5 }]
`;

async function gate(fields: string, flags: string, files = {}) {
  for (const [name, text] of Object.entries({ ...files, "a.yaml": SMALL + fields })) {
    mkdirSync(dirname(join(folder.path, name)), { recursive: true });
    folder.write(name, text);
  }
  const { code, out, err } = await folder.trial(
    ...`run a.yaml --seed 1 --fail-on loss ${flags}`.trim().split(" "),
  );
  return { code, text: (out + err).replace(/\s+/g, " ") };
}

function pools(...specs: string[]): string {
  const pool = (spec: string, i: number) => {
    const [replicas, role, type] = spec.split(" ");
    return `kind: KafkaNodePool
metadata: { name: pool${i} }
spec: { replicas: ${replicas}, roles: [${role}], storage: { type: ${type} } }`;
  };
  return specs.map(pool).join("\n---\n");
}

describe("ephemeral storage", () => {
  const files = { "k.yaml": pools("1 controller persistent-claim", "3 broker ephemeral") };

  test.each([
    ["stop: brokers", 1],
    ["power-off: brokers, unsynced: kept", 1],
    ["new-address: brokers, down: 200ms", 1],
    ["kill: brokers", 0],
    ["stop: b1", 0],
  ])("%s exits with %i", async (fault, code) => {
    const fields = `faults: [{ ${fault}, at: 1s, for: 500ms }]`;
    expect(await gate(fields, "--config k.yaml", files)).toMatchObject({ code });
  });

  test("a replay wipes the same disks", async () => {
    const fields = "faults: [{ rolling-restart: brokers, at: 1s, for: 100ms, by: 0s }]";
    const { code, text } = await gate(fields, "--config k.yaml", files);
    expect(code).toBe(1);
    const [file] = /\S+failure\.json/.exec(text);
    const replay = await folder.trial("replay", file, "--json");
    expect(replay.code).toBe(1);
    expect(replay.out).toContain(/--fingerprint (\w+)/.exec(text)[1]);
  });

  test("on only some brokers is untested once a pod is replaced", async () => {
    const mixed = {
      "k.yaml": pools("1 controller jbod", "2 broker ephemeral", "1 broker persistent-claim"),
    };
    const under = async (kind: string, flags = "") =>
      (await gate(`faults: [{ ${kind}: b1, at: 1s, for: 1s }]`, `--config k.yaml ${flags}`, mixed))
        .code;
    expect(await under("stop")).toBe(2);
    expect(await under("kill")).toBe(0);
    expect(await under("stop", "--set cluster.ephemeral=brokers")).toBe(0);
  });
});

test.each([
  ["confluentinc/cp-kafka:5.3.1", "", 2],
  ["apache/kafka:4.9.0", "", 2],
  ["apache/kafka:4.9.0", "--kafka 4.4", 0],
])("the release of %s with %j exits with %i", async (image, flag, code) => {
  const files = {
    "compose.yaml": `services:\n  k: { image: "${image}", environment: { KAFKA_NUM_PARTITIONS: 1 } }`,
  };
  expect(await gate("", `--config compose.yaml ${flag}`, files)).toMatchObject({ code });
});

describe("a file of which nothing applies", () => {
  const broker = { "b.properties": "min.insync.replicas=2" };

  test.each([
    ["c.properties", "max.poll.records=5", "the scenario has no consumers"],
    ["c.properties", "ssl.keystore.type=PEM", "none of its settings is simulated"],
    ["apps/c.properties", "group.id=g\nmax.poll.records=5", "the scenario has no consumers"],
    ["docs/site.yaml", "title: Shop", "no Kafka settings"],
  ])("%s with %j is an error beside one that applies", async (file, text, reason) => {
    const [named] = file.split("/");
    const flags = `--config b.properties --config ./${named}`;
    expect(await gate("", flags, { ...broker, [file]: text })).toEqual({
      code: 64,
      text: expect.stringMatching(new RegExp(`${named}.* applies.*${reason}`)),
    });
  });

  test("is no error inside a folder of which something applies", async () => {
    const files = { "all/b.properties": "min.insync.replicas=2", "all/c.properties": "group.id=g" };
    expect(await gate("", "--config all", files)).toMatchObject({ code: 0 });
  });
});

test.each([
  ["power-off", 2],
  ["kill", 0],
])("with ZooKeeper servers on one machine, %s exits with %i", async (kind, code) => {
  const servers = [1, 2, 3].map((id) => `server.${id}=one:288${id}:388${id}`);
  const files = {
    "zoo.cfg": ["tickTime=200", "initLimit=10", "syncLimit=5", ...servers].join("\n"),
  };
  const fields = `faults: [{ ${kind}: zk1, at: 1s, for: 500ms }]`;
  expect(await gate(fields, "--config zoo.cfg", files)).toMatchObject({ code });
});

test.each(["KAFKA_PRODUCER_ACKS", "KAFKA_DELIVERY_TIMEOUT_MS"])(
  "an application's %s in a ConfigMap is untested",
  async (name) => {
    const data = `data:\n  KAFKA_BOOTSTRAP_SERVERS: k:9092\n  ${name}: "1"`;
    const files = { "map.yaml": `apiVersion: v1\nkind: ConfigMap\n${data}` };
    expect(await gate("", "--config map.yaml", files)).toMatchObject({ code: 2 });
  },
);
