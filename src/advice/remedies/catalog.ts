/** What each remedy changes in a scenario. An audit advises only some of these. */
import type { RemedyName } from "../../checks/waivers/remedy-names.ts";
import { PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import { BROKER_DEFAULTS } from "../../model/kafka/config.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Sought } from "../../trial/failure/sought.ts";
import type { HarmName } from "../../trial/outcome/harm-names.ts";
import { CONSUMER_FETCH, FOLLOWER_FETCH } from "../../trial/settle/fetch-timeouts.ts";
import { CLIENT_RULES, type ClientRule, IN_FLIGHT, TOPIC_RULES } from "../setting-rules.ts";
import type { Config, Settings } from "../settings.ts";
import { type ChangedScenario, listed, type ScenarioChange, together } from "./change.ts";
import { withAnotherReplica, withMoreVoters, withThreeReplicas } from "./counts.ts";
import { fasterDisks, largerDisks } from "./disks.ts";
import { grantedSession, ofBrokers, ofClients, ofTopics, ofZooKeeper, scaled } from "./settings.ts";
import { NO_THROTTLE, THROTTLES } from "./throttles.ts";
import { UPGRADES } from "./upgrade.ts";

/** The factors by which a timeout is changed. */
const LONGER = 3;
const SHORTER = 1 / LONGER;
/** Retention is set in hours or days, so a threefold change would say little. */
const MUCH_LONGER = 10;

/** The factors for a limit that a trial ran into. The second one is tried if the first is not enough. */
const HIGHER_LIMIT = [3, 10] as const;
const SMALLER_FETCH = [1 / 8, 1 / 64] as const;
const LARGER_FETCH = 8;

const DELIVERY_TIMEOUT = "delivery.timeout.ms";
const QUORUM_TIMEOUTS = ["fetch", "election", "request"].map(
  (name) => `controller.quorum.${name}.timeout.ms`,
);
const RETRIES = ofClients(CLIENT_RULES.retries);
const USUAL_DELIVERY_TIMEOUT = ofClients(CLIENT_RULES.deliveryTimeout);

/** These let a send wait for the end of an outage instead of failing. */
export const PATIENT_PRODUCER = [RETRIES, USUAL_DELIVERY_TIMEOUT] as const;

const GRANTED_SESSION = ofZooKeeper(
  grantedSession,
  "a failover takes as long as the session that is granted",
);

/** In the order in which they are combined. */
const REMEDIES: { readonly [Name in RemedyName]: ScenarioChange | readonly ScenarioChange[] } = {
  "newer-release": UPGRADES,
  "more-voters": { risk: "each change of metadata waits for more servers", apply: withMoreVoters },
  "another-replica": {
    risk: "each write is stored and replicated once more",
    apply: withAnotherReplica,
  },
  "three-replicas": { apply: withThreeReplicas },
  "larger-disks": inTwoSteps(HIGHER_LIMIT, largerDisks),
  "faster-disks": inTwoSteps(HIGHER_LIMIT, fasterDisks),
  "two-in-sync": ofTopics(TOPIC_RULES.twoInSync),
  "clean-elections": ofTopics(TOPIC_RULES.cleanElections),
  "acks-all": ofClients(CLIENT_RULES.acksAll),
  retries: RETRIES,
  idempotence: ofClients(CLIENT_RULES.idempotence),
  "one-in-flight": ofClients({
    owner: "producer",
    risk: "a producer sends less, because it waits for each response",
    settingsFor: (config) => (config[IN_FLIGHT] === 1 ? {} : { [IN_FLIGHT]: 1 }),
  }),
  "shorter-request-timeout": ofClients(CLIENT_RULES.producerTimeout),
  "longer-request-timeout": scaledFor(
    "producer",
    LONGER,
    ["request.timeout.ms", DELIVERY_TIMEOUT],
    "a producer waits that long for a broker that has failed",
  ),
  "longer-delivery-timeout": [
    USUAL_DELIVERY_TIMEOUT,
    ofClients({
      ...CLIENT_RULES.deliveryTimeout,
      settingsFor: (config) =>
        Number(config[DELIVERY_TIMEOUT]) < PRODUCER_DEFAULTS[DELIVERY_TIMEOUT]
          ? {}
          : scaled(config, LONGER, [DELIVERY_TIMEOUT]),
    }),
  ],
  "shorter-fetch-timeout": ofClients(CLIENT_RULES.consumerTimeout),
  "smaller-fetches": inTwoSteps(SMALLER_FETCH, (factor) =>
    ofClients({
      owner: "consumer",
      risk: "a consumer needs more round trips to catch up",
      settingsFor: (config) => smallerFetch(config, factor, CONSUMER_FETCH.sizes),
    }),
  ),
  "larger-fetches": scaledFor(
    "consumer",
    LARGER_FETCH,
    CONSUMER_FETCH.sizes,
    "a consumer needs more memory, and each fetch takes longer",
  ),
  "longer-fetch-timeout": inTwoSteps(HIGHER_LIMIT, (factor) =>
    scaledFor(
      "consumer",
      factor,
      CONSUMER_FETCH.timeouts,
      "a consumer waits that long for a broker that has failed",
    ),
  ),
  "static-members": {
    risk: "each member needs its own lasting group.instance.id, and one that shuts down keeps its partitions until its session expires",
    apply: withStaticMembers,
  },
  "shorter-member-session": ofClients(CLIENT_RULES.sessionTimeout),
  "longer-member-session": ofClients({
    owner: "consumer",
    risk: "the partitions of a member that has died wait that long",
    settingsFor: (config) =>
      config["group.protocol"] === "classic" ? scaled(config, LONGER, ["session.timeout.ms"]) : {},
  }),
  "longer-poll-interval": [
    scaledFor(
      "consumer",
      LONGER,
      ["max.poll.interval.ms"],
      "a member that has hung keeps its partitions that long",
    ),
    scaledFor("consumer", 1 / MUCH_LONGER, ["max.poll.records"], "a consumer polls more often"),
  ],
  "frequent-commits": scaledFor(
    "consumer",
    SHORTER,
    ["auto.commit.interval.ms"],
    "the coordinator stores more commits",
  ),
  "reset-to-earliest": ofClients({
    owner: "consumer",
    risk: "a consumer without a valid position reads the whole log",
    settingsFor: (config) =>
      config["auto.offset.reset"] === "earliest" ? {} : { "auto.offset.reset": "earliest" },
  }),
  "fresher-metadata": forAllClients(
    "metadata.max.age.ms",
    10_000,
    "the brokers get more requests for metadata",
  ),
  "shorter-client-backoff": together(
    [
      forAllClients("retry.backoff.max.ms", PRODUCER_DEFAULTS["retry.backoff.ms"]),
      forAllClients("retry.backoff.ms", PRODUCER_DEFAULTS["retry.backoff.ms"]),
      forAllClients("reconnect.backoff.max.ms", PRODUCER_DEFAULTS["reconnect.backoff.max.ms"]),
    ],
    "a broker that is struggling gets more requests",
  ),
  "shorter-transactions": ofClients({
    owner: "producer",
    risk: "a transaction that takes longer is aborted",
    settingsFor: (config) =>
      config["transactional.id"] ? scaled(config, SHORTER, ["transaction.timeout.ms"]) : {},
  }),
  flush: ofTopics(TOPIC_RULES.flushEachWrite),
  "one-in-sync": ofTopics(TOPIC_RULES.oneInSync),
  "longer-retention": together(
    [
      ofTopics({
        key: "retention.ms",
        value: BROKER_DEFAULTS["log.retention.ms"],
        isWrong: (ms) => Number(ms) >= 0 && Number(ms) < BROKER_DEFAULTS["log.retention.ms"],
      }),
      ofTopics({ key: "retention.bytes", value: -1, isWrong: (bytes) => bytes !== -1 }),
    ],
    "the logs take more disk space",
  ),
  "broker-timestamps": ofTopics({
    key: "message.timestamp.type",
    value: "LogAppendTime",
    risk: "consumers no longer get the producers' timestamps",
    isWrong: (type) => type !== "LogAppendTime",
  }),
  "larger-messages": {
    risk: "brokers and clients need more memory for each request",
    apply: withRoomForRecords,
  },
  "shorter-session": ofBrokers(
    (config, { cluster }) =>
      scaled(
        config,
        SHORTER,
        cluster.controllers
          ? ["broker.session.timeout.ms", "broker.heartbeat.interval.ms"]
          : ["zookeeper.session.timeout.ms"],
      ),
    "any pause that long moves the broker's leaders",
  ),
  "longer-session": together(
    [
      ofBrokers((config, { cluster }) =>
        scaled(config, LONGER, [
          cluster.controllers ? "broker.session.timeout.ms" : "zookeeper.session.timeout.ms",
        ]),
      ),
      GRANTED_SESSION,
    ],
    "a broker that has died keeps its leaders that long",
  ),
  "shorter-lag-time": ofBrokers(
    (config) => scaled(config, SHORTER, ["replica.lag.time.max.ms"]),
    "a follower that is only slow leaves the ISR",
  ),
  "longer-lag-time": ofBrokers(
    (config) => scaled(config, LONGER, ["replica.lag.time.max.ms"]),
    "writes wait that long for a follower that is cut off",
  ),
  "shorter-fetch-backoff": ofBrokers(
    (config) => scaled(config, SHORTER, ["replica.fetch.backoff.ms"]),
    "followers retry a failing leader more often",
  ),
  "smaller-replica-fetches": inTwoSteps(SMALLER_FETCH, (factor) =>
    ofBrokers(
      (config) => smallerFetch(config, factor, FOLLOWER_FETCH.sizes),
      "a follower needs more round trips to catch up",
    ),
  ),
  "larger-replica-fetches": ofBrokers(
    (config) => scaled(config, LARGER_FETCH, FOLLOWER_FETCH.sizes),
    "brokers need more memory, and each fetch takes longer",
  ),
  "longer-replica-fetch-timeout": inTwoSteps(HIGHER_LIMIT, (factor) =>
    ofBrokers(
      (config) => scaled(config, factor, FOLLOWER_FETCH.timeouts),
      "a follower waits that long for a leader that has failed",
    ),
  ),
  "shorter-quorum-timeout": ofZooKeeper(
    (config, { cluster }) =>
      cluster.zookeeper > 1 && config.syncLimit > 2 ? scaled(config, SHORTER, ["syncLimit"]) : {},
    "a server that is only slow leaves the quorum",
  ),
  "longer-quorum-timeout": together(
    [
      ofZooKeeper((config, { cluster }) =>
        cluster.zookeeper > 1 ? scaled(config, LONGER, ["syncLimit"]) : {},
      ),
      ofBrokers((config, { cluster: { controllers = 0 } }) =>
        scaled(config, LONGER, controllers > 1 ? QUORUM_TIMEOUTS : []),
      ),
    ],
    "a leader of the quorum that has failed is replaced later",
  ),
  "longer-init-limit": ofZooKeeper(
    (config, { cluster }) => (cluster.zookeeper > 1 ? scaled(config, LONGER, ["initLimit"]) : {}),
    "a server that has hung is noticed later",
  ),
  // In the other order, a combination would add a throttle only to lift it.
  "no-throttle": NO_THROTTLE,
  throttle: THROTTLES,
  "read-from-leader": ofClients({
    owner: "consumer",
    risk: "reads cross racks",
    settingsFor: (config) => (config["client.rack"] ? { "client.rack": "" } : {}),
  }),
  "granted-session": GRANTED_SESSION,
  "longer-offset-retention": ofBrokers(
    (config) => scaled(config, MUCH_LONGER, ["offsets.retention.minutes"]),
    "coordinators keep the offsets of unused groups",
  ),
  "longer-producer-memory": ofBrokers(
    (config) => scaled(config, MUCH_LONGER, ["producer.id.expiration.ms"]),
    "brokers keep the state of more producers",
  ),
};

/** Returns the changes in the order in which they are combined. */
export function changesNamed(names: readonly RemedyName[]): ScenarioChange[] {
  return Object.entries(REMEDIES).flatMap(([name, changes]) =>
    names.includes(name as RemedyName) ? changes : [],
  );
}

const OF_LOSS = ["three-replicas", "two-in-sync", "clean-elections", "acks-all"] as const;
const OF_RECORDS = [...OF_LOSS, "retries", "idempotence", "granted-session"] as const;
const OF_WAITING = [
  "three-replicas",
  "two-in-sync",
  "one-in-sync",
  "shorter-request-timeout",
  "shorter-session",
  "shorter-lag-time",
  "shorter-quorum-timeout",
  "longer-init-limit",
  "granted-session",
  "throttle",
  "no-throttle",
] as const;
const OF_READERS = [...OF_WAITING, "shorter-fetch-timeout", "shorter-member-session"] as const;

/** For a harm whose cause is unknown, or declares nothing that helps. `check` is for any other finding. */
const GENERAL: { readonly [Aim in HarmName | "check"]: readonly RemedyName[] } = {
  check: [...OF_RECORDS, "throttle", "no-throttle"],
  loss: [...OF_LOSS, "flush", "granted-session"],
  duplicate: OF_RECORDS,
  reorder: OF_RECORDS,
  skip: [...OF_RECORDS, "reset-to-earliest"],
  reprocessed: [...OF_RECORDS, "longer-member-session", "longer-poll-interval", "frequent-commits"],
  "failed-send": [...OF_WAITING, "retries", "longer-delivery-timeout"],
  outage: OF_READERS,
  lag: OF_READERS,
};

/** A property's own code may be about anything, so every general remedy is worth trying against it. */
export function generalRemedies({ kind, about, percentile }: Sought): readonly RemedyName[] {
  if (percentile !== undefined) return GENERAL["failed-send"];
  const isOpen = about === undefined && (kind === "invariant" || kind === "predicate");
  return isOpen ? Object.values(GENERAL).flat() : GENERAL[about ?? "check"];
}

function inTwoSteps(
  [usual, stronger]: readonly [number, number],
  changeFor: (factor: number) => ScenarioChange,
): ScenarioChange[] {
  const milder = changeFor(usual);
  return [milder, { ...changeFor(stronger), strengthens: milder }];
}

/** The limit of the whole response gets the value of a partition's, because there may be many partitions. */
function smallerFetch(config: Partial<Config>, factor: number, keys: readonly string[]): Settings {
  const bytes = Math.ceil(factor * Math.min(...keys.map((key) => Number(config[key]))));
  return Object.fromEntries(keys.map((key) => [key, bytes]));
}

function scaledFor(
  owner: ClientRule["owner"],
  factor: number,
  keys: readonly string[],
  risk: string,
): ScenarioChange {
  return ofClients({ owner, risk, settingsFor: (config) => scaled(config, factor, keys) });
}

/** Lowers a setting of producers and consumers to `most`. */
function forAllClients(key: string, most: number, risk?: string): ScenarioChange {
  const settingsFor: ClientRule["settingsFor"] = (config) =>
    Number(config[key]) > most ? { [key]: most } : {};
  const owners = ["producer", "consumer"] as const;
  return together(
    owners.map((owner) => ofClients({ owner, settingsFor })),
    risk,
  );
}

function withStaticMembers(scenario: Scenario): ChangedScenario {
  const isDynamic = (entry: Scenario["consumers"][number]): boolean =>
    entry.group !== undefined && !entry.static;
  const names = scenario.consumers.flatMap((entry, i) =>
    isDynamic(entry) ? `consumers[${i}]` : [],
  );
  const consumers = scenario.consumers.map((entry) =>
    isDynamic(entry) ? { ...entry, static: true } : entry,
  );
  return {
    scenario: { ...scenario, consumers },
    settings: names.length === 0 ? [] : listed("consumer", { static: true }, names),
  };
}

/** Raises the limits that the scenario's largest records exceed, to twice their size. */
function withRoomForRecords(scenario: Scenario): ChangedScenario {
  const size = 2 * Math.max(0, ...scenario.producers.map(({ padding }) => padding));
  const isLow = (limit: unknown): boolean => Number(limit) < size;
  return together([
    ofClients({
      owner: "producer",
      settingsFor: (config) =>
        isLow(config["max.request.size"]) ? { "max.request.size": size } : {},
    }),
    ofTopics({ key: "max.message.bytes", value: size, isWrong: isLow }),
  ]).apply(scenario);
}
