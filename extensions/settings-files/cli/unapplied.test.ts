import { expect, test } from "vitest";
import { parse } from "yaml";
import { readSettingsFile } from "../../../extensions/settings-files/settings-file.ts";
import { type ResolvedScenario, resolveScenario } from "../../../src/scenario/scenario.ts";
import { ScenarioError } from "../../../src/scenario/scenario-error.ts";
import { settingWarnings } from "../../../src/scenario/settings/names/relevance.ts";
import {
  rejectIgnoredInput,
  untestedSettings,
} from "../../../src/scenario/settings/setting-requirements.ts";

/** `input` has a scenario's fields, optionally followed by `--set` or the lines of a `--config` file. */
function resolved(input: string): ResolvedScenario {
  const [rest = "", properties] = input.split("--config ");
  const [fields, ...sets] = rest.split("--set ");
  const base = { name: "case", description: "A case.", duration: "10s", topics: [{ name: "t" }] };
  const file = {
    file: "case.yaml",
    value: { ...base, ...parse(`{ ${fields} }`) },
    lineOf: () => null,
  };
  const read = properties === undefined ? null : readSettingsFile(properties, "my.properties");
  const flags = sets
    .map((set) => set.trim().split("="))
    .map(([key = "", value = ""]) => ({ key, value }));
  return resolveScenario(file, "1", [...(read?.overrides ?? []), ...flags], read?.notes);
}

const lines = (text: string): string[] => text.trim().split("\n");
const warningsOf = (input: string): string[] => settingWarnings(resolved(input).notes ?? []);

test.each(
  lines(`
kafka: 4.4, cluster: { zookeeper: 3 } | cluster.zookeeper is replaced by cluster.controllers: Kafka 4.4 has no ZooKeeper mode
kafka: 4.4, mode: zookeeper | mode has no effect
kafka: 4.4, faults: [{ kill: zk-leader, at: 1s }] | faults[0].kill is changed from zk-leader to controller-leader
kafka: 3.6, cluster: { controllers: 3 } | cluster.controllers is replaced
cluster: { zookeeper: 3 }, consumers: [{ group: g, protocol: consumer }] | cluster.zookeeper is replaced
cluster: { zookeeper: 3 } --config process.roles=broker | cluster.zookeeper is replaced
mode: zookeeper, cluster: { config: { process.roles: broker } } | this cluster uses ZooKeeper
cluster: { controllers: 3, config: { process.roles: "broker,controller" } } | cluster.combined is not set
cluster: { controllers: 3, config: { controller.quorum.voters: "1@a:1" } } | cluster.controllers is 3
kafka: { version: 4.0, from: 4.4 } | kafka.from is newer
--set kafka=4.4 --set zookeeper.session.timeout.ms=6000 | --set zookeeper.session.timeout.ms has no effect
timeouts: fast, cluster: { config: { zookeeper.session.timeout.ms: 18000 } } | is lowered to 4000
cluster: { config: { zookeeper.session.timeout.ms: 1000 } } | is raised to 4000
timeouts: fast, producers: [{ config: { socket.connection.setup.timeout.ms: 10000 } }] | is lowered to 3000
producers: [{ config: { retry.backoff.ms: 5000 } }] | is lowered to 1000
topics: [{ name: t, config: { min.insync.replicas: 4 } }] | counts as 3
cluster: { brokerConfig: { "01": { num.replica.fetchers: 2 } } } | write the broker's ID as 1
cluster: { racks: [a, b, c, d] } | no broker is left for d
zones: { names: [a], latency: 5ms } | zones.latency has no effect
producers: [{ rate: 5, keys: 2, sends: [] }] | producers[0].rate, producers[0].keys have no effect
producers: [{ keys: 2, key: "{{id}}" }] | keys has no effect
load: 2, producers: [{ sends: [] }] | load has no effect
producers: [{ sends: [{ at: 11s, to: t-0 }] }] | 1 record that is never sent
producers: [{ start: 10s }] | start is never reached
producers: [{ config: { acks: 1, request.required.acks: 0 } }] | request.required.acks is overridden by acks
consumers: [{ reassignEvery: 1m }] | reassignEvery is never reached
consumers: [{ group: g, commit: auto, config: { enable.auto.commit: false } }] | commit has no effect
consumers: [{ group: g, commit: after, config: { auto.commit.interval.ms: 5 } }] | commit is after
consumers: [{ group: g, assignor: range, config: { partition.assignment.strategy: roundrobin } }] | assignor has no effect
consumers: [{ group: g, protocol: consumer, config: { group.protocol: classic } }] | protocol has no effect
consumers: [{ protocol: consumer }] | protocol has no effect
consumers: [{ config: { auto.offset.reset: "by_duration:PT1H" } }] | does not exist in Kafka 3.9
faults: [{ kill: b1, at: 8s, for: 1m }] | faults[0].for is cut to 2s
admin: [{ at: 1s, configure: t, set: { retention.ms: 1 }, unset: [retention.ms] }] | unset takes precedence
admin: [{ at: 1s, configure: t, set: { compression.type: gzip } }] | Use --real
consumers: [{ group: g }, {}], admin: [{ at: 1s, add-partitions: t, count: 3 }] | that consumers[1] will never read
consumers: [{}], admin: [{ at: 1s, delete-topic: t }, { at: 3s, create-topic: t, partitions: 2 }] | will never read
nemesis: { after: 1m } | nemesis.after is never reached
nemesis: { kinds: [kill, wipe-disk], dataLoss: false } | without wipe-disk
nemesis: { clients: only } | the scenario has no clients
zookeeperClients: { sessionTimeout: 10m } | sessionTimeout is lowered to 40000
cluster: { zookeeperConfig: { initLimit: 2000000 } } | initLimit works only on the model
nemesis: { load: true } | nemesis.load has no effect
apps: [{ module: app.js, restart: 5s, maxRestart: 1s }] | maxRestart is raised to 5s
--set focus=log | --set focus has no effect
producers: [] --set acks=1 | for producers, but the scenario has none
transfers: {} --config linger.ms=5 | for producers, but the scenario has none
producers: [{}] --set request.timeout.ms=5000 | applies to the brokers, but not to the producers
producers: [{}], transfers: {} --config linger.ms=5 | not to the transfers
topics: [{ name: t, config: { retention.ms: 5 } }] --set log.retention.hours=1 | is overridden by topics[0]
`).map((line) => line.split(" | ")),
)("%s gets a note", (input, warning) => {
  expect(warningsOf(input)).toEqual([expect.stringContaining(warning)]);
});

test.each(
  lines(`
cluster: { zookeeper: 3, zookeeperConfig: { tickTime: 5 } }, faults: [{ kill: zk-leader, at: 1s }] --set kafka=4.4
cluster: { controllers: 3, config: { broker.session.timeout.ms: 5000 } } --set mode=zookeeper
mode: { pick: [kraft] }, cluster: { zookeeper: 3 }
zookeeperClients: {}, nemesis: { clients: only }
kafka: 4.4, cluster: { combined: true, brokerConfig: { 1: { broker.session.timeout.ms: 5000 } } }
consumers: [{ group: g }, {}] --set session.timeout.ms=10000
consumers: [{ group: g, commit: auto }] --set enable.auto.commit=false
consumers: [{ group: g }] --config group.id=billing
topics: [{ name: t }, { name: u }], consumers: [{ group: g }, { topics: [u] }], admin: [{ at: 1s, add-partitions: t, count: 3 }]
faults: [{ kill: b1, at: 8s, for: 2s }, { kill: b2, at: 8s }]
`),
)("%s gets no note", (input) => {
  expect(warningsOf(input)).toEqual([]);
});

test.each(
  lines(`
cluster: { config: { log.retention.hours: 1, log.retention.ms: 5, log.retention.minutes: 1 } } | cluster: { config: { log.retention.ms: 5 } }
cluster: { config: { log.retention.minutes: 1, log.retention.hours: 1 } } | cluster: { config: { log.retention.ms: 60000 } }
cluster: { config: { log.dir: a, log.dirs: "b,c" } } | cluster: { config: { log.dirs: "b,c" } }
--config log.flush.scheduler.interval.ms=50 | cluster: { config: { log.flush.interval.ms: 50 } }
--set log.flush.interval.ms=9 --config log.flush.scheduler.interval.ms=50 | cluster: { config: { log.flush.interval.ms: 9 } }
kafka: 3.9 --config process.roles=broker | kafka: "3.9", cluster: { controllers: 3 }
kafka: 4.4 --set kafka.from=3.9 | kafka: { version: "4.4", from: "3.9" }
--set kafka.version=4.4 --set kafka.from=3.9 | cluster: { controllers: 3 }
topics: [] --set min.insync.replicas=2 | cluster: { config: { min.insync.replicas: 2 } }
cluster: { config: { num.partitions: 4 } }, admin: [{ at: 1s, create-topic: u }] | admin: [{ partitions: 4 }]
`).map((line) => line.split(" | ")),
)("%s takes effect", (input, expected) => {
  expect(resolved(input).scenario).toMatchObject(parse(`{ ${expected} }`));
  expect(warningsOf(input)).toEqual([]);
});

test("log.dirs takes precedence over a later log.dir in a settings file", () => {
  expect(resolved("--config log.dirs=b,c\nlog.dir=a").scenario.cluster.config["log.dirs"]).toBe(
    "b,c",
  );
});

test.each(
  lines(`
kafka: { version: 4.4, form: 3.9 } | rejected
kafka: 4.4, mode: zookeeper | rejected
producers: [{ keys: 2, key: "{{id}}" }] | rejected
producers: [] --set acks=1 | rejected
producers: [{}] --set request.timeout.ms=5000 | rejected
streams: { config: { processing.guarantee: exactly_once_v2, commit.interval.ms: 90000 } } | rejected
producers: [{ start: 10s }] | untested
producers: [{}], transfers: {} --config linger.ms=5 | untested
timeouts: fast, cluster: { config: { zookeeper.session.timeout.ms: 30000 } } | untested
timeouts: fast, cluster: { config: { zookeeper.session.timeout.ms: 18000 } } | met
cluster: { zookeeper: 3 } --config process.roles=broker | met
topics: [{ name: t, config: { min.insync.replicas: 4 } }] | met
faults: [{ kill: b1, at: 8s, for: 1m }] | met
`).map((line) => line.split(" | ")),
)("%s is %s", (input, expected) => {
  const accept = () => rejectIgnoredInput([resolved(input)]);
  if (expected === "rejected") return expect(accept).toThrow(ScenarioError);
  accept();
  expect(untestedSettings(resolved(input).notes)).toHaveLength(expected === "met" ? 0 : 1);
});
