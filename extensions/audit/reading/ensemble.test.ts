/** Tests what an audit reads about the quorum: its voters, its settings and the machines that it shares. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { remediesInJson } from "../../../src/advice/remedies/prevention.ts";
import { fakeTrial } from "../../../src/campaign/testing/fake-trial.ts";
import { fakeOutcome } from "../../../src/trial/outcome/testing/fake-outcome.ts";
import { readSettingsFile } from "../../settings-files/settings-file.ts";
import { applyChanges, CHANGES, TRADE_OFFS } from "../changes.ts";
import { gateOf } from "../gate.ts";
import { impactOf } from "../impact.ts";
import { attacksOf, INCIDENTS } from "../incidents.ts";
import { keepsQuorum } from "../state/availability.ts";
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
  `group.1=0:1:2\nweight.0=5\n${servers("a", "b", "c")}`,
  "dynamicConfigFile=/conf/zoo.cfg.dynamic",
  "server.1={{ host }}:2888:3888",
  "dataDir=/data",
])("what cannot be simulated or counted is unknown: %j", (text) => {
  const { guesses } = withZooKeeper(`tickTime=2000\n${text}`);
  expect(guesses).toContainEqual(expect.objectContaining({ from: "zoo.cfg" }));
});

const THREE = servers("a", "b", "c");

/** Decides `--fail-on loss` as if only the named incident had lost records. */
function gateWith(system, lossy = "") {
  const impacts = INCIDENTS.flatMap((incident) => {
    const outcome = fakeOutcome({ lost: Number(incident.name === lossy) });
    const trial = { ...fakeTrial("a", { seed: "1" }), outcome };
    const runs = attacks(incident.name, system).map((attack) => ({ attack, trial }));
    return runs.length > 0 ? [[incident, impactOf(runs)]] : [];
  });
  return gateOf([{ of: "loss" }], { system, impacts: new Map(impacts) });
}
const isOpen = (system) => gateWith(system).isOpen;

test.each([
  ["zoo.cfg", "tickTime=2000\ninitLimit=7\ndataDir=/data\nclientPort=2181"],
  ["zookeeper.properties", `tickTime=500\nforceSync=no\n${servers("p", "q")}`],
  ["compose.yaml", "services:\n  zookeeper:\n    image: zookeeper:3.8\n"],
])("a %s of another environment changes no gate", (name, text) => {
  for (const folder of ["local", "dev/conf", "src/test/resources", "examples"]) {
    const system = systemIn({ ...brokers(["x", "y", "z"]), [`${folder}/${name}`]: text }, ["."]);
    expect([system.quorum.size, isOpen(system)], folder).toEqual([3, false]);
  }
});

const HEAVY = "group.1=0:1:2\nweight.0=3";

test.each([
  ...["forceSync=no", "forceSync={{ sync }}", "forceSync=$SYNC"].flatMap((lines) => [
    [lines, "abc", false],
    [lines, "xyz", false],
    [lines, "abcde", false],
    [lines, "ab", false],
    [lines, "a", true],
    [lines, "aab", true],
    [lines, "abcd", true],
  ]),
  ["forceSync=false", "a", false],
  ["group.1=0:1:2", "abc", false],
  ["group.1=0\ngroup.2=1\ngroup.3=2\nweight.1=9", "abc", false],
  [HEAVY, "abc", true],
  ["group.1=0:1\ngroup.2=2", "abc", true],
  ["group.1={{ ids }}", "abc", true],
  ["group.1=0:1:2:3:4\nweight.0=2", "abcde", true],
  ["weight.1=0", "abc", true],
  ["group.1=0:1", "abc", true],
])("%j on the hosts %s leaves a gate open: %s", (lines, hosts, expected) => {
  const connect = [...hosts].map((host, i) => `${host}:218${i}`).join();
  const files = {
    ...brokers(["x", "y", "z"], connect),
    "zoo.cfg": `tickTime=2000\n${lines}\n${servers(...hosts)}`,
  };
  expect(isOpen(systemIn(files, ["."]))).toBe(expected);
});

test("weights put a loss in doubt only if its incident takes servers away", () => {
  const system = withZooKeeper(`tickTime=2000\n${HEAVY}\n${THREE}`);
  expect(gateWith(system, "lost-zone")).toMatchObject({ failures: [], isOpen: true });
  expect(gateWith(system, "double-failure").failures).toHaveLength(1);
});

test.each([
  ...[
    "syncLimit=5 # ticks\ninitLimit=0\ncommitLogCount=1\nsnapCount=99999999999",
    "tickTime={{ tick }}\nsyncLimit=$SYNC\ndataDir={{ data }}\ninitLimit=@limit@",
    "minSessionTimeout=90000",
    "maxSessionTimeout=1000",
  ].map((lines) => [`${THREE}${lines}`, false]),
  ...[
    `${THREE}someVendorKey=1\nleaderServes=no\nforceSync=true\npeerType=observer`,
    `${THREE}server.9=nonsense`,
    `${THREE}${servers(..."abcdefghi")}`,
    "{% for host in groups['kafka'] %}\nserver.{{ loop.index }}={{ host }}:2888:3888\n{% endfor %}",
    "dynamicConfigFile=/conf/zoo.cfg.dynamic",
    "dataDir=/data",
  ].map((text) => [text, true]),
])(
  "a doubtful file leaves a loss open unless only its tuning is in doubt (%#)",
  (text, isInDoubt) => {
    const files = { ...brokers(["x", "y", "z"]), "zoo.cfg": `tickTime=2000\n${text}` };
    for (const system of [systemIn(files), systemIn(files, ["."])]) {
      expect([isOpen(system), system.quorum.size]).toEqual([isInDoubt, 3]);
      expect(system.notes.some(({ warning }) => warning?.startsWith("zoo.cfg"))).toBe(true);
    }
  },
);

test("no file wins if the servers' files disagree", () => {
  const other = { "zz/zoo.cfg": `tickTime=500\n${servers("a")}` };
  const system = withZooKeeper(`tickTime=4000\n${THREE}`, undefined, other);
  expect([isOpen(system), system.quorum.size, system.zookeeperConfig]).toEqual([true, 3, {}]);
});

test.each([undefined, "tickTime=soon", "tickTime=2000\nserver.1=$HOST:1:2"])(
  "containers are counted if their mounted file is %j",
  (text) => {
    const server = '{ image: zookeeper, volumes: ["./zoo.cfg:/conf/zoo.cfg"] }';
    const broker =
      '{ image: bitnami/kafka:3.6, environment: ["KAFKA_CFG_ZOOKEEPER_CONNECT=a:2181"] }';
    const compose = `services:\n  a: ${server}\n  b: ${server}\n  c: ${server}\n  k: ${broker}`;
    const system = systemIn({ "compose.yaml": compose, ...(text && { "zoo.cfg": text }) }, ["."]);
    expect([isOpen(system), system.quorum.size]).toEqual([true, 3]);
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

test.each([
  ["controller.quorum.bootstrap.servers=a:1,b:1,c:1\nprocess.roles=controller", 1],
  ["controller.quorum.bootstrap.servers=a:1,b:1,c:1\nprocess.roles=broker,controller", 1],
  ["controller.quorum.bootstrap.servers=a:1,b:1,c:1\nprocess.roles=broker", 0],
])(
  "only a controller without a list of voters makes Kafka 3.9's quorum dynamic (%#)",
  (text, level) => {
    const overrides = [{ key: "kafka", value: "3.9" }];
    const { config } = systemIn({ "s.properties": `node.id=1\n${text}` }, undefined, { overrides });
    expect(config["kraft.version"] ?? 0).toBe(level);
  },
);

test.each([
  ["kraft: { enabled: true }\nimage: { tag: 4.0.0 }", 0],
  ["overrideConfiguration: { num.partitions: 2 }\nkraftVersion: 0", 0],
  ["overrideConfiguration: { num.partitions: 2 }", 1],
])("Bitnami's chart decides whether the quorum is static (%#)", (values, level) => {
  const text = `controller: { replicaCount: 3, controllerOnly: false }\n${values}`;
  expect(systemIn({ "values.yaml": text }).config["kraft.version"]).toBe(level);
});

const BROKER = '{ image: bitnami/kafka:3.6, environment: ["KAFKA_CFG_ZOOKEEPER_CONNECT=z:2181"] }';
const composed = (fields) => `services:\n  z: { image: zookeeper, ${fields} }\n  k: ${BROKER}`;
const CHART =
  "kraft: { enabled: false }\nbroker: { replicaCount: 3 }\nzookeeper:\n  enabled: true\n";
const indented = (lines) => lines.map((line) => `    ${line}`).join("\n");
const workload = (name, container, rest = "") =>
  `kind: StatefulSet\nmetadata: { name: ${name} }\nspec: { template: { spec: { containers: [${container}]${rest} } } }`;

/** Each writes `name=value` lines in a way in which a deployment can pass them to ZooKeeper. */
const CARRIERS = {
  "extra lines": (lines) => ({
    "compose.yaml": composed(`environment: { ZOO_CFG_EXTRA: "${lines.join(" ")}" }`),
  }),
  "JVM flags": (lines) => ({
    "compose.yaml": composed(
      `environment: { JVMFLAGS: "-Xmx1g ${lines.map((line) => `-Dzookeeper.${line}`).join(" ")}" }`,
    ),
  }),
  "JVM flags beside a file": (lines) => ({
    "compose.yaml": composed(
      `volumes: ["./z.cfg:/conf/zoo.cfg"], environment: { KAFKA_OPTS: "-Dzookeeper.${lines.join(" -Dzookeeper.")}" }`,
    ),
    "z.cfg": "tickTime=2000",
  }),
  "a mounted folder": (lines) => ({
    "compose.yaml": composed('volumes: ["./z1/:/conf"]'),
    "z1/zoo.cfg": lines.join("\n"),
  }),
  "a chart's values": (lines) => ({
    "values.yaml": CHART + lines.map((line) => `  ${line.replace("=", ': "')}"`).join("\n"),
  }),
  "a chart's file": (lines) => ({
    "values.yaml": `${CHART}  configuration: |\n${indented(lines)}`,
  }),
  "a ConfigMap": (lines) => ({
    "k8s.yaml": [
      `kind: ConfigMap\nmetadata: { name: c }\ndata:\n  zoo.cfg: |\n${indented(lines)}`,
      workload("z", "{ image: zookeeper }", ", volumes: [{ name: c, configMap: { name: c } }]"),
      workload(
        "k",
        '{ image: bitnami/kafka:3.6, env: [{ name: KAFKA_CFG_ZOOKEEPER_CONNECT, value: "z:2181" }] }',
      ),
    ].join("\n---\n"),
  }),
  "Confluent's operator": (lines) => ({
    "cfk.yaml": [
      `kind: Zookeeper\nspec: { replicas: 3, configOverrides: { server: ${JSON.stringify(lines)} } }`,
      "kind: Kafka\nspec: { replicas: 3, dependencies: { zookeeper: { endpoint: z } } }",
    ]
      .map((text) => `apiVersion: platform.confluent.io/v1beta1\n${text}`)
      .join("\n---\n"),
  }),
};

test.each(Object.keys(CARRIERS))("a setting in %s applies, or is unknown", (carrier) => {
  const files = CARRIERS[carrier](["snapCount=777", "forceSync=no"]);
  const { zookeeperConfig, guesses } = systemIn(files, Object.keys(files).slice(0, 1));
  expect(zookeeperConfig.snapCount).toBe(777);
  expect(guesses).toContainEqual(expect.objectContaining({ onlyIf: { of: "power" } }));
});

/** Each writes three servers, of which the one at `odd` has settings of its own. */
const ENSEMBLES = {
  "compose.yaml": (odd) => {
    const list = "server.1=z:1:2 server.2=y:1:2 server.3=x:1:2";
    const own = (i) =>
      i === odd ? "ZOO_TICK_TIME: 4000, ZOO_CFG_EXTRA: forceSync=no" : "ZOO_TICK_TIME: 500";
    const services = ["z", "y", "x"].map(
      (name, i) =>
        `  ${name}: { image: zookeeper, environment: { ZOO_SERVERS: ${list}, ${own(i)} } }`,
    );
    return ["services:", ...services, `  k: ${BROKER}`].join("\n");
  },
  "hosts.yml": (odd) => {
    const own = (i) => (i === odd ? 'tickTime: 4000, forceSync: "no"' : "tickTime: 500");
    const hosts = [0, 1, 2].map((i) => `z${i}: { zookeeper_custom_properties: { ${own(i)} } }`);
    return `zookeeper: { hosts: { ${hosts.join(", ")} } }\nkafka_broker: { hosts: { k1: {}, k2: {}, k3: {} } }`;
  },
};

test.each(Object.keys(ENSEMBLES).flatMap((file) => [0, 1, 2].map((odd) => [file, odd])))(
  "in %s, the settings of server %i neither win nor get lost",
  (file, odd) => {
    const { zookeeperConfig, guesses } = systemIn({ [file]: ENSEMBLES[file](odd) });
    expect(zookeeperConfig).toEqual({});
    expect(guesses.map(({ key }) => key)).toContain("cluster.zookeeperConfig.tickTime");
    expect(guesses.map(({ onlyIf }) => onlyIf)).toContainEqual({ of: "power" });
  },
);

test.each([
  ['ZOO_SERVERS: "server.1=z:1:2 server.2=y:1:2 server.3=x:1:2"', "starts only 1"],
  ["ZOOKEEPER_PEER_TYPE: observer", "peerType is not simulated"],
])("a container with %s gets a warning", (variables, text) => {
  const { notes } = systemIn({ "compose.yaml": composed(`environment: { ${variables} }`) });
  expect(notes.map(({ warning }) => warning).join()).toContain(text);
});

test.each([
  ["a:2181,b:2181,c:2181", 3],
  ["localhost:2181", 4],
])("beside brokers that connect to %s, Kafka's sample makes %i brokers", (connect, count) => {
  const sample =
    "# Licensed to the Apache Software Foundation\nbroker.id=9\nlog.dirs=/tmp/kafka-logs\nzookeeper.connect=localhost:2181";
  const files = { ...brokers(["x", "y", "z"], connect), "server.properties": sample };
  expect(systemIn(files, ["."]).brokers).toHaveLength(count);
});

test.each(["voters=1@a:1,2@a:2,3@b:1", "bootstrap.servers=a:1,a:2,b:1"])(
  "controllers share a machine with controller.quorum.%s",
  (line) => {
    const text = `node.id=9\nprocess.roles=broker\ncontroller.quorum.${line}`;
    expect(systemIn({ "s.properties": text }).quorum.machines).toEqual(["a", "a", undefined]);
  },
);

test("the groups and weights in Confluent's variables are read", () => {
  const fields = 'environment: { ZOOKEEPER_GROUPS: "1:2:3", ZOOKEEPER_WEIGHTS: "3;1;1" }';
  expect(systemIn({ "compose.yaml": composed(fields) }).guesses).toContainEqual(
    expect.objectContaining({ onlyIf: { of: "servers", voters: 3, failed: [1, 2] } }),
  );
});

test.each(["aab", "aba", "abc"].flatMap((hosts) => [0, 1, 2].map((own) => [hosts, own])))(
  "a wildcard changes no machine of the servers %s (server %i)",
  (hosts, own) => {
    const connect = [...hosts]
      .map((host, i) => `${host}:218${i}`)
      .reverse()
      .join();
    const machines = (list) =>
      systemIn({ ...brokers(["a", "b", "c"], connect), "zoo.cfg": servers(...list) }, ["."]).quorum
        .machines;
    expect(machines([...hosts].with(own, "0.0.0.0"))).toEqual(machines([...hosts]));
  },
);

test("how a server's own file names itself changes no machine", () => {
  const hosts = fc.array(fc.constantFrom("a", "b", "c"), { minLength: 3, maxLength: 4 });
  const isSame = (members, own, observer) => {
    const connect = members.map((host, i) => `${host}:218${i}`).join();
    const machines = (list) => {
      const text = servers(...list).replace(`:388${observer}`, "$&:observer");
      const system = systemIn({ ...brokers(["a", "b", "c"], connect), "zoo.cfg": text }, ["."]);
      return [system.quorum.machines, system.brokers.map(({ machine }) => machine)];
    };
    expect(machines(members.with(own, "0.0.0.0"))).toEqual(machines(members));
    if (new Set(members).size === 1)
      expect(machines(members.map(() => "localhost"))).toEqual(machines(members));
  };
  fc.assert(fc.property(hosts, fc.nat(2), fc.nat(4), isSame), {
    numRuns: 30,
    examples: [[["b", "b", "b"], 0, 4]],
  });
});

test("without racks, machines are spread over the zones, and stop only the topics that crowd them", () => {
  const hosts = fc.shuffledSubarray(["h", "h", "i", "j", "k"], { minLength: 5 });
  const replicas = fc.shuffledSubarray([0, 1, 2, 3, 4], { minLength: 3, maxLength: 3 });
  const names = (machines, placements) => {
    const topics = placements.map(
      (ids, i) =>
        `Topic: t${i} PartitionCount: 1 ReplicationFactor: 3 Configs:\n Topic: t${i} Partition: 0 Leader: ${ids[0]} Replicas: ${ids} Isr: ${ids}\n`,
    );
    const system = systemIn({ ...brokers(machines, "p:1,q:1,r:1"), "t.txt": topics.join("") }, [
      ".",
    ]);
    expect(new Set(system.brokers.map(({ zone }) => zone)).size).toBe(3);
    const crowded = placements.flatMap((ids, i) =>
      ids.filter((id) => machines[id] === "h").length === 2 ? `t${i}` : [],
    );
    const stopped = attacks("power-loss", system).filter(
      ({ fields }) =>
        fields.faults[0]["power-off"]
          .split(", ")
          .filter((name) => fields.topics[0].replicas[0].includes(Number(name.slice(1)))).length ===
        2,
    );
    expect([...new Set(stopped.flatMap(({ topics }) => topics))].sort()).toEqual(crowded);
  };
  fc.assert(fc.property(hosts, fc.array(replicas, { minLength: 1, maxLength: 3 }), names), {
    numRuns: 30,
  });
});

test.each([
  ["ansible_host=10.0.0.1", "10.0.0.1"],
  ["ansible_host=127.0.0.1 ansible_port=220$", undefined],
])("two names with %s share the machine %s", (variables, machine) => {
  const host = (name, i) => `${name} ${variables.replace("$", i)}`;
  const text = [
    "[zookeeper]",
    host("z1", 1),
    host("z2", 2),
    "z3",
    "[kafka_broker]",
    "k1",
    "k2",
    "k3",
  ].join("\n");
  expect(systemIn({ "hosts.ini": text }).quorum.machines?.[1]).toBe(machine);
});

test.each([1, 2, 3, 4, 5, 6, 7])("the changes let a quorum of %i spare any zone", (size) => {
  const { system } = applyChanges(
    withZooKeeper(
      `tickTime=2000\n${servers(..."abcdefg".slice(0, size))}`,
      undefined,
      brokers(["x", "y", "z"], "a:2181"),
    ),
    CHANGES,
  );
  expect(system.zones.filter((zone) => !keepsQuorum(zone, system))).toEqual([]);
});

test.each([
  ["h", "b", "c", "h"],
  ["a", "b", "c", "d"],
])("a reassignment over the racks needs no other machines (%#)", (...hosts) => {
  const files = Object.entries(brokers(hosts, "p:1,q:1,r:1")).map(([file, text], i) => [
    file,
    `${text}broker.rack=${"abca"[i]}`,
  ]);
  const topic =
    "Topic: t PartitionCount: 1 ReplicationFactor: 3 Configs:\n Topic: t Partition: 0 Leader: 1 Replicas: 1,0,3 Isr: 1,0,3";
  const system = systemIn({ ...Object.fromEntries(files), "t.txt": topic }, ["."]);
  const others = CHANGES.filter(({ name }) => name !== "separate machines");
  expect(applyChanges(system, others).edits).toMatchObject([{ setting: "placement" }]);
});

test.each([
  ["tickTime=2000\nsyncLimit=5", []],
  ["tickTime=2000\nsyncLimit=60", ["syncLimit=9"]],
  ["tickTime=3000\nminSessionTimeout=60000", ["minSessionTimeout=18000"]],
  ["tickTime=15000", ["minSessionTimeout=15000", "syncLimit=2"]],
])("ZooKeeper's limits are tried if they outlast the session: %j", (text, expected) => {
  const own = TRADE_OFFS.filter(({ name }) => /sync limit|minimum session/.test(name));
  const { system, edits } = applyChanges(withZooKeeper(`${text}\n${THREE}`), own);
  const lines = edits.map(({ setting, value }) => `${setting}=${value}`);
  expect(lines).toEqual(expected);
  expect(edits.filter(({ file }) => file !== "zoo.cfg")).toEqual([]);
  const edited = withZooKeeper([text, ...lines, THREE].join("\n"));
  expect(edited.zookeeperConfig).toEqual(system.zookeeperConfig);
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

test.each([
  [`syncLimit=5\n${servers("a", "b", "c")}`, ["initLimit is not set"]],
  [
    `initLimit=5\nsyncLimit=2\n${servers("a", "b")}server.9=c:2888;2181`,
    ["server.9 has no election port"],
  ],
  [`initLimit=5\nsyncLimit=2\n${servers("a", "b")}server.9=[::1]:2888:observer`, []],
  [`initLimit=5\nsyncLimit=2\n${servers("a", "b")}server.9=[::1]:2888:3888:participant`, []],
  ["clientPort=2181\nserver.1=a:2888", []],
])(
  "an ensemble that would not start gets a warning, which holds no gate (%#)",
  (text, expected) => {
    const { notes, guesses } = withZooKeeper(`tickTime=2000\n${text}`);
    const warnings = notes.flatMap(({ warning = "" }) =>
      /does not start/.test(warning) ? warning : [],
    );
    expect(warnings).toEqual(expected.map((part) => expect.stringContaining(part)));
    expect(guesses.filter(({ readings }) => !readings)).toEqual([]);
  },
);

test.each([
  ["prod", "c1:9093,c2:9093", 5],
  ["prod", "quorum:9093", 5],
  ["local", "quorum:9093", 3],
  ["sandbox", "d1:9093,d2:9093,d3:9093", 3],
])(
  "the file of a controller in %s is never a rival to brokers that know %s",
  (folder, servers, size) => {
    const broker = (id) =>
      `node.id=${id}\nprocess.roles=broker\ncontroller.quorum.bootstrap.servers=${servers}\n${SOUND}`;
    const voters = [1, 2, 3, 4, 5].map((id) => `${id}@c${id}:9093`).join();
    const { brokers, quorum, guesses } = systemIn(
      {
        ...Object.fromEntries([11, 12, 13, 14].map((id) => [`kafka/${id}.properties`, broker(id)])),
        [`${folder}/controller.properties`]: `node.id=1\nprocess.roles=controller\ncontroller.quorum.voters=${voters}`,
      },
      ["."],
    );
    expect([brokers.length, quorum.size]).toEqual([4, size]);
    expect(guesses.filter(({ readings }) => !readings)).toEqual([]);
  },
);

test.each([
  ["zookeeper", "", "1 zookeeper", "3.9"],
  ["dev", "", "3 zookeeper", "3.9"],
  ["zookeeper", "process.roles=broker", "3 controllers", "4.4"],
])(
  "a deployment of ZooKeeper in %s is the only evidence for brokers with '%s'",
  (folder, line, kind, kafka) => {
    const system = systemIn(
      {
        "kafka/server.properties": `broker.id=1\n${SOUND}${line}`,
        [`${folder}/docker-compose.yml`]:
          "services:\n  zk:\n    image: confluentinc/cp-zookeeper:7.6.0",
      },
      ["."],
    );
    expect([`${system.quorum.size} ${system.quorum.kind}`, system.kafka]).toEqual([kind, kafka]);
  },
);

test("data in /tmp matters only to an incident in which too many servers lose power", () => {
  const { guesses } = withZooKeeper(`tickTime=2000\ndataDir=/tmp/zk\n${servers("a", "b", "c")}`);
  expect(guesses).toMatchObject([{ onlyIf: { of: "power" } }]);
});
