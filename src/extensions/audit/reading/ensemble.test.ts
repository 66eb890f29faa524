/** Tests what an audit reads about the quorum: its voters, its settings and the machines that it shares. */
import { expect, test } from "vitest";
import { applyChanges, CHANGES } from "../changes.ts";
import { readSettingsFile } from "../formats/settings-file.ts";
import { gateOf } from "../gate.ts";
import { attacksOf, INCIDENTS } from "../incidents.ts";
import { remediesInJson } from "../prevention.ts";
import { systemIn } from "../testing/memory-disk.ts";
import { snapshotOf, topicOf } from "../testing/snapshots.ts";
import { timingOf } from "../timing.ts";

const SOUND = "default.replication.factor=3\nmin.insync.replicas=2\n";
const brokers = (hosts, connect = "a:2181,b:2181,c:2181") =>
  Object.fromEntries(
    hosts.map((host, i) => [
      `${i}.properties`,
      `broker.id=${i}\nlisteners=PLAINTEXT://${host}:909${i}\nzookeeper.connect=${connect}\n${SOUND}`,
    ]),
  );
const servers = (...hosts) =>
  hosts.map((host, i) => `server.${i}=${host}:288${i}:388${i}\n`).join("");
const withZooKeeper = (text, hosts = ["x", "y", "z"], others = {}) =>
  systemIn({ ...brokers(hosts), "zoo.cfg": text, ...others }, ["."]);

function attacks(name, system) {
  const incident = INCIDENTS.find((one) => one.name === name);
  return attacksOf(incident, system, timingOf(system));
}

test.each([
  [servers("a", "b", "c", "d", "e"), 5],
  [`${servers("a", "b")}server.7=c:2888:3888:observer;0.0.0.0:2181`, 2],
  ["server.1 = [::1]:1:2:participant\r\nserver.2 a:1:2|b:1:2;2181\r\n#server.3=c:1:2", 2],
])("only the voters of an ensemble count (%#)", (list, size) => {
  const { quorum, guesses } = withZooKeeper(`tickTime=2000\n${list}`);
  expect({ size: quorum.size, guesses }).toEqual({ size, guesses: [] });
});

test("limits apply in ticks, and a file without a tick has ZooKeeper's default", () => {
  const text = `syncLimit=2\nmaxSessionTimeout=9000\nmaxClientCnxns=0\n${servers("a", "b", "c")}`;
  expect(withZooKeeper(text).zookeeperConfig).toEqual({
    tickTime: 3_000,
    syncLimit: 2,
    maxSessionTimeoutTicks: 3,
  });
});

test.each([
  `forceSync=no\n${servers("a", "b", "c")}`,
  `group.1=0:1:2\n${servers("a", "b", "c")}`,
  "dynamicConfigFile=/conf/zoo.cfg.dynamic",
  "server.1={{ host }}:2888:3888",
  "dataDir=/data",
])("what cannot be simulated or counted is unknown: %j", (text) => {
  const { guesses } = withZooKeeper(`tickTime=2000\n${text}`);
  expect(guesses).toContainEqual(expect.objectContaining({ from: "zoo.cfg" }));
});

const THREE = servers("a", "b", "c");
const isOpen = (system) => gateOf([{ of: "loss" }], { system, impacts: new Map() }).isOpen;

test.each(["forceSync=no", "group.1=0:1:2", "weight.1=0"])("%s leaves a gate open", (line) => {
  expect(isOpen(withZooKeeper(`tickTime=2000\n${line}\n${THREE}`))).toBe(true);
});

test.each([
  ...[
    "someVendorKey=1\nleaderServes=no\nforceSync=true\npeerType=observer",
    "syncLimit=5 # ticks\ninitLimit=0\ncommitLogCount=1\nsnapCount=99999999999",
    "tickTime={{ tick }}\nsyncLimit=$SYNC\ndataDir={{ data }}\ninitLimit=@limit@",
    "minSessionTimeout=90000",
    "maxSessionTimeout=1000",
    "server.9=nonsense",
    servers(..."abcdefghi"),
  ].map((lines) => `${THREE}${lines}`),
  "{% for host in groups['kafka'] %}\nserver.{{ loop.index }}={{ host }}:2888:3888\n{% endfor %}",
  "dynamicConfigFile=/conf/zoo.cfg.dynamic",
  "dataDir=/data",
])("a doubtful file gets a warning, and leaves a gate to the rest (%#)", (text) => {
  const files = { ...brokers(["x", "y", "z"]), "zoo.cfg": `tickTime=2000\n${text}` };
  for (const system of [systemIn(files), systemIn(files, ["."])]) {
    expect([isOpen(system), system.quorum.size]).toEqual([false, 3]);
    expect(system.notes.some(({ warning }) => warning?.startsWith("zoo.cfg"))).toBe(true);
  }
});

test("no file wins if the servers' files disagree", () => {
  const other = { "zz/zoo.cfg": `tickTime=500\n${servers("a")}` };
  const system = withZooKeeper(`tickTime=4000\n${THREE}`, undefined, other);
  expect([isOpen(system), system.quorum.size, system.zookeeperConfig]).toEqual([false, 3, {}]);
});

test.each([undefined, "tickTime=soon", "tickTime=2000\nserver.1=$HOST:1:2"])(
  "containers are counted if their mounted file is %j",
  (text) => {
    const server = '{ image: zookeeper, volumes: ["./zoo.cfg:/conf/zoo.cfg"] }';
    const broker =
      '{ image: bitnami/kafka:3.6, environment: ["KAFKA_CFG_ZOOKEEPER_CONNECT=a:2181"] }';
    const compose = `services:\n  a: ${server}\n  b: ${server}\n  c: ${server}\n  k: ${broker}`;
    const system = systemIn({ "compose.yaml": compose, ...(text && { "zoo.cfg": text }) }, ["."]);
    expect([isOpen(system), system.quorum.size]).toEqual([false, 3]);
  },
);

test.each([
  { key: "mode", value: "kraft" },
  { key: "kafka", value: "4.1" },
])("the command line's $key=$value wins over ZooKeeper's file", (override) => {
  const files = { ...brokers(["x", "y", "z"]), "zoo.cfg": `tickTime=2000\n${THREE}` };
  expect(systemIn(files, ["."], { overrides: [override] }).quorum.kind).toBe("controllers");
});

test("a word of ZooKeeper's does not make another file its own", () => {
  const mixed = { "app.properties": "tickTime=2000\nmin.insync.replicas=3" };
  expect(systemIn(mixed).config["min.insync.replicas"]).toBe(3);
  expect(isOpen(withZooKeeper(THREE, undefined, { "a.yaml": "tickTime: [\n" }))).toBe(false);
});

test("--config rejects a value with which ZooKeeper would not start", () => {
  expect(() => readSettingsFile("tickTime=soon", "zoo.cfg")).toThrow("expected a whole number");
});

test("in JSON, a change to ZooKeeper is one to the cluster", () => {
  const changes = [{ settings: [{ owner: "zookeeper", setting: "syncLimit", value: 2 }] }];
  const settings = [{ owner: "cluster", setting: "cluster.zookeeperConfig.syncLimit", value: 2 }];
  expect(remediesInJson({ remedies: changes, untried: changes })).toEqual({
    remedies: [{ settings }],
    untried: [{ settings }],
  });
});

test("the servers may be in a dynamic file", () => {
  const text = "tickTime=2000\ndynamicConfigFile=/conf/zoo.cfg.dynamic";
  const list = { "zoo.cfg.dynamic": servers("a", "b", "c", "d", "e") };
  expect(withZooKeeper(text, undefined, list).quorum.size).toBe(5);
});

test("ZooKeeper's file changes nothing beside a KRaft cluster, nor does Kafka's sample", () => {
  const sample = { "zookeeper.properties": "dataDir=/tmp/zookeeper\nclientPort=2181" };
  const kraft = { "s.properties": "node.id=1\nprocess.roles=broker" };
  for (const files of [kraft, brokers(["x", "y", "z"])]) {
    const { quorum, guesses } = systemIn(files, ["."]);
    expect(systemIn({ ...files, ...sample }, ["."])).toMatchObject({ quorum, guesses });
  }
});

test.each([
  ['environment: { ZOO_SERVERS: "server.1=z:1:2;2181 server.2=y:1:2:observer;2181" }', 1],
  ['volumes: ["./zoo.cfg:/conf/zoo.cfg"]', 2],
])("a container's ensemble has only its voters (%#)", (fields, size) => {
  const compose = `services:\n  z: { image: zookeeper, ${fields} }\n  k: { image: bitnami/kafka:3.6, environment: ["KAFKA_CFG_ZOOKEEPER_CONNECT=z:2181"] }`;
  const files = { "compose.yaml": compose, "zoo.cfg": `tickTime=2000\n${servers("z", "y")}` };
  expect(systemIn(files, ["compose.yaml"]).quorum.size).toBe(size);
});

test.each([
  "node.id=1\nprocess.roles=broker\ncontroller.quorum.voters=7@a:9093",
  "kind: Kafka\nspec: { kafka: { version: 4.1.0, replicas: 3 } }",
])("a list of voters makes the quorum static (%#)", (text) => {
  const file = text.startsWith("kind") ? "k.yaml" : "s.properties";
  expect(systemIn({ [file]: text }).config["kraft.version"]).toBe(0);
});

test("a machine takes all of its servers with it, and a process does not", () => {
  const system = withZooKeeper(`tickTime=2000\n${servers("a", "b", "c")}`, [
    "a.example.com",
    "b",
    "c",
  ]);
  expect(attacks("power-loss", system)[0].fields.faults[0]["power-off"]).toMatch(/^b1, zk\d$/);
  expect(attacks("broker-crash", system)[0].fields.faults[0].kill).toBe("b1");
  expect(applyChanges(system, CHANGES).edits).toEqual([]);
});

test.each([
  [["x", "y", "z"], ["a", "a", "b"], "zk1, zk2"],
  [["x", "x", "z"], ["a", "b", "c"], "b1, b2"],
])("two servers of a kind on one machine fail together (%#)", (hosts, members, nodes) => {
  const system = withZooKeeper(`tickTime=2000\n${servers(...members)}`, hosts);
  const victims = (one) =>
    attacks("power-loss", one).map(({ fields }) => fields.faults[0]["power-off"]);
  expect(victims(system)).toContain(nodes);
  const changed = applyChanges(system, CHANGES);
  expect(changed.edits[0].setting).toBe("machines");
  expect(victims(changed.system)).not.toContain(nodes);
});

test.each([
  [["123", "142", "321"], "topic t1,"],
  [["214", "123", "413"], "topic t0 and 1 like it,"],
])("a lost zone names only the topics that crowd it (%#)", (placements, name) => {
  const topics = placements.map((replicas, i) => topicOf(`t${i}`, replicas));
  const system = systemIn({ "cluster.json": snapshotOf("abca", topics) });
  expect(attacks("lost-zone", system).map(({ target }) => target)).toContain(
    `${name} with 2 of 3 replicas in zone a`,
  );
});
