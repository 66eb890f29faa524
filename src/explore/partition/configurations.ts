/** Lists the configurations that a scenario gives a partition: on any of its brokers, and at any time. */
import { brokerConfigOf } from "../../cluster/backend.ts";
import { type BrokerConfig, TOPIC_KEYS } from "../../model/kafka/config.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { brokerIds } from "../../scenario/cluster/broker-ids.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { parseDuration } from "../../sim/index.ts";
import { quorumServersOf } from "../../trial/down/layout.ts";
import { distinctBy } from "../../util/group-by.ts";
import { replicaCountOf } from "./reduced-topic.ts";
import type { Premise } from "./rules/premise.ts";

type Topic = Scenario["topics"][number];
type Action = Scenario["admin"][number];
type Settings = Topic["config"];

/** The settings that the small partition reads. It also reads every `feature.*` setting. */
export const SEARCHED = {
  topic: ["min.insync.replicas", "unclean.leader.election.enable", "flush.messages"],
  broker: [
    "eligible.leader.replicas.enable",
    "controlled.shutdown.enable",
    "auto.leader.rebalance.enable",
    "replica.fetch.wait.max.ms",
    "replica.fetch.min.bytes",
    "replica.fetch.max.bytes",
  ],
  producer: ["acks", "enable.idempotence", "retries", "max.in.flight.requests.per.connection"],
} as const;

/** The searched settings under the names that they have on a broker. */
export const SEARCHED_ON_BROKERS: readonly string[] = [
  ...SEARCHED.broker,
  ...SEARCHED.topic.map((key) => TOPIC_KEYS[key]),
];

/** Only the active controller's value of these takes effect. */
const OF_CONTROLLER: readonly string[] = [
  "unclean.leader.election.enable",
  "auto.leader.rebalance.enable",
  "eligible.leader.replicas.enable",
];

export interface Configuration {
  /** Its `cluster.config` has the values that single brokers have of their own. */
  readonly scenario: Scenario;
  /** If its replicas are assigned, it has those of one partition. */
  readonly topic: Topic;
  /** Null for all partitions that have no assignment. */
  readonly partition: number | null;
  /** Each says where or when it holds, such as "min.insync.replicas=1, as on b5". */
  readonly origins: readonly string[];
}

type Layout = Pick<Configuration, "topic" | "partition">;

/** The operator actions, without the reassignments if the question excludes those. */
export function actionsWithin({ admin }: Scenario, premise: Premise): Scenario["admin"] {
  return admin.filter(({ reassign }) => reassign === undefined || premise.atMost["reassign"] !== 0);
}

/** Those of the scenario's start come first. */
export function configurationsOf(scenario: Scenario, premise: Premise): Configuration[] {
  let layouts = scenario.topics.flatMap(layoutsOf);
  const all = layouts.map((layout) => ({ ...layout, origins: [] as string[] }));
  const actions = actionsWithin(scenario, premise).toSorted(
    (a, b) => (parseDuration(a.at) ?? 0) - (parseDuration(b.at) ?? 0),
  );
  for (const action of actions) {
    const before = layouts;
    layouts = layoutsAfter(scenario, before, action, all);
    const origins = [`as it is after the operator's action at ${action.at}`];
    for (const layout of layouts) if (!before.includes(layout)) all.push({ ...layout, origins });
  }
  return distinctBy(all, ({ topic, partition }) => JSON.stringify([topic, partition])).flatMap(
    (layout) => onEachBroker({ ...layout, scenario }, actions),
  );
}

function layoutsOf(topic: Topic): Layout[] {
  return (
    topic.replicas?.map((replicas, partition) => ({
      topic: { ...topic, replicas: [replicas] },
      partition,
    })) ?? [{ topic, partition: null }]
  );
}

/** A layout that the action does not change stays the same object. `earlier` has all so far. */
function layoutsAfter(
  scenario: Scenario,
  layouts: Layout[],
  action: Action,
  earlier: readonly Layout[],
): Layout[] {
  const ofTopic = (name: string | undefined): Layout[] =>
    layouts.filter(({ topic }) => topic.name === name);
  const without = (gone: Layout[]): Layout[] => layouts.filter((one) => !gone.includes(one));
  const { configure, "create-topic": created, "delete-topic": deleted, to } = action;
  const moved = /^(.+)-(\d+)$/.exec(action.reassign ?? action["cancel-reassignment"] ?? "");
  if (deleted !== undefined)
    return [...without(ofTopic(deleted)), ...createdByWriter(scenario, deleted)];
  // If the topic exists, either the operator or a writer has come first.
  if (created !== undefined) return [...layouts, ...createdBy(scenario, created, action)];
  if (configure !== undefined)
    return [
      ...without(ofTopic(configure)),
      ...ofTopic(configure).map((one) => changed(one, action)),
    ];
  const [first] = ofTopic(moved?.[1] ?? action["add-partitions"]);
  if (first === undefined) return layouts;
  const withReplicas = (
    partition: number | null,
    { replicas, replicationFactor }: Topic,
  ): Layout => {
    const { replicas: _, ...topic } = first.topic;
    return { topic: { ...topic, replicationFactor, ...(replicas && { replicas }) }, partition };
  };
  if (moved === null) {
    const { replicas: _, ...topic } = first.topic;
    const replicationFactor = replicaCountOf(first.topic);
    return [...layouts, withReplicas(null, { ...topic, replicationFactor })];
  }
  const partition = Number(moved[2]);
  const isMoved = (one: Layout): boolean =>
    one.topic.name === first.topic.name &&
    (one.partition ?? (one.topic.partitions === 1 ? 0 : null)) === partition;
  // A cancellation may come too late, so it can leave any of the partition's assignments.
  if (to === undefined)
    return [
      ...layouts,
      ...earlier.filter(isMoved).map(({ topic }) => withReplicas(partition, topic)),
    ];
  const target = { ...first.topic, replicationFactor: to.length, replicas: [to] };
  return [...without(layouts.filter(isMoved)), withReplicas(partition, target)];
}

/** A producer that goes on writing has a deleted topic created again, with the brokers' defaults. */
function createdByWriter(scenario: Scenario, name: string): Layout[] {
  const broker = brokerConfigOf(scenario);
  const isDeclared = scenario.topics.some((topic) => topic.name === name);
  const isWritten = scenario.producers.some(({ topics }) => topics?.includes(name) ?? isDeclared);
  if (!isWritten || !broker["auto.create.topics.enable"]) return [];
  const replicationFactor = broker["default.replication.factor"];
  return createdBy(scenario, name, { replicationFactor, partitions: broker["num.partitions"] });
}

/** Returns none if the cluster has too few brokers for the topic. */
function createdBy(
  { cluster }: Scenario,
  name: string,
  { replicationFactor = 3, partitions = 1, config = {} }: Partial<Action>,
): Layout[] {
  const topic = { name, partitions, replicationFactor, config: searchedOf(config) };
  return replicationFactor > cluster.brokers ? [] : [{ topic, partition: null }];
}

function changed({ topic, partition }: Layout, { set = {}, unset = [] }: Action): Layout {
  const kept = Object.entries(topic.config).filter(([key]) => !unset.includes(key));
  const config = { ...Object.fromEntries(kept), ...searchedOf(set) };
  return { topic: { ...topic, config }, partition };
}

function searchedOf(settings: object): Settings {
  const entries = Object.entries(settings);
  return Object.fromEntries(entries.filter(([key]) => SEARCHED.topic.some((own) => own === key)));
}

/** The search gives all brokers one value, so it takes every combination of the values that any has. */
function onEachBroker(shared: Configuration, admin: readonly Action[]): Configuration[] {
  let configurations = [shared];
  for (const key of SEARCHED_ON_BROKERS) {
    const values = valuesOf(shared, admin, key);
    if (values.every(({ value }) => value === undefined)) continue;
    configurations = configurations.flatMap((one) =>
      values.map(({ broker, value }) => {
        if (value === undefined) return one;
        const { cluster } = one.scenario;
        const config = { ...cluster.config, [key]: value };
        return {
          ...one,
          scenario: { ...one.scenario, cluster: { ...cluster, config } },
          origins: [...one.origins, `with ${key}=${value}, as on ${broker}`],
        };
      }),
    );
  }
  return configurations;
}

/** Each distinct value, and a broker that has it. The value of `cluster.config` is undefined. */
function valuesOf(
  { scenario, topic }: Configuration,
  admin: readonly Action[],
  key: string,
): { broker: string; value: unknown }[] {
  const { cluster } = scenario;
  const ids = brokerIds(cluster);
  const controllers = cluster.controllers ? quorumServersOf(scenario) : ids.map(brokerName);
  const relevant = OF_CONTROLLER.includes(key)
    ? ids.filter((id) => controllers.includes(brokerName(id)))
    : (topic.replicas?.[0] ?? ids);
  const values = relevant.flatMap((id) => {
    const broker = brokerName(id);
    const later = admin
      .filter(({ reconfigure }) => reconfigure === broker)
      .map(({ set = {} }) => set);
    return [cluster.brokerConfig[id] ?? {}, ...later.filter((set) => key in set)].map((own) => ({
      broker,
      value: own[key],
    }));
  });
  return distinctBy(values, ({ value }) =>
    String(value ?? brokerConfigOf(scenario)[key as keyof BrokerConfig]),
  );
}
