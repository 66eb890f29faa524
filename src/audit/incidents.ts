/** The incidents that every operator meets, each as a scenario for the audited system. */
import { stringify } from "yaml";
import { brokerName } from "../observe/state/roles.ts";
import { brokerIds } from "../scenario/broker-ids.ts";
import { settingWarnings } from "../scenario/settings/relevance.ts";
import { fieldsOf, LOAD_START, type System } from "./system.ts";

export interface Incident {
  /** The scenario's name. */
  readonly name: string;
  readonly title: string;
  readonly description: string;
  /** The scenario file, or null if the incident cannot happen to this system. */
  readonly text: string | null;
}

interface Plan {
  readonly description: string;
  /** Empty if the incident cannot happen. */
  readonly faults: readonly object[];
  /** When the last fault ends, in seconds. */
  readonly end: number;
}

/** All times are in seconds. By `START` the group has committed offsets. */
const START = LOAD_START + 12;
const MACHINE_AWAY = 30;
/** Longer than `replica.lag.time.max.ms` and `request.timeout.ms`, so that both take effect. */
const LONG_OUTAGE = 45;
/** A leader removes a follower within one and a half times `replica.lag.time.max.ms`. */
const ISR_SHRINKS = 55;
/** Kubernetes' default `terminationGracePeriodSeconds`, which is also the time that a pod is away. */
const GRACE = 30;
const BETWEEN_PODS = 15;
const MEMBER_AWAY = 10;
/** The load continues this long after the last fault. */
const RECOVERY = 30;

const span = (at: number, length: number) => ({ at: `${at}s`, for: `${length}s` });

function single(description: string, fault: object, length: number): Plan {
  const faults = [{ ...fault, ...span(START, length) }];
  return { description: `${description} for ${length} seconds.`, faults, end: START + length };
}

/** The leader of the weakest topic's first partition. */
const leaderOf = ({ scenario }: System) => `leader(${scenario.topics[0]?.name}-0)`;

const PLANS: { readonly [title: string]: (system: System) => Plan } = {
  "broker crash": (system) =>
    single(
      "A leader's process is killed, and stays down",
      { kill: leaderOf(system) },
      MACHINE_AWAY,
    ),
  "power loss": (system) =>
    single(
      "A leader's machine loses power, with what it had not synced to disk, and stays off",
      { "power-off": leaderOf(system), unsynced: "lost" },
      MACHINE_AWAY,
    ),
  "lost disk": (system) =>
    single(
      "A leader's machine is replaced by one with an empty disk, and is away",
      { "wipe-disk": leaderOf(system) },
      MACHINE_AWAY,
    ),
  "lost zone": ({ scenario }) => {
    const [zone] = scenario.zones.names;
    const fault = { "power-off": `except(zone(${zone}), clients)` };
    return single(`The servers in zone ${zone} lose power`, fault, LONG_OUTAGE);
  },
  "network partition": (system) => {
    const { brokers, combined } = system.scenario.cluster;
    if (brokers === 1 && combined === true) {
      return { description: "There is only one server.", faults: [], end: 0 };
    }
    const description = "A leader is cut off from the other servers, but not from its clients,";
    return single(description, { partition: leaderOf(system), peers: "servers" }, LONG_OUTAGE);
  },
  "lost quorum": ({ scenario: { cluster } }) => {
    const [group, noun] =
      cluster.zookeeper > 0 ? ["zookeeper", "ZooKeeper servers"] : ["controllers", "controllers"];
    const also = cluster.combined === true ? ", which are brokers too," : "";
    return single(
      `A majority of the ${noun}${also} is down`,
      { kill: `majority(${group})` },
      LONG_OUTAGE,
    );
  },
  "double failure": (system) => {
    const leader = leaderOf(system);
    if (system.scenario.topics.every(({ replicationFactor }) => replicationFactor === 1)) {
      return { description: "No topic has followers.", faults: [], end: 0 };
    }
    return {
      description: `A leader's followers cannot replicate for ${ISR_SHRINKS} seconds. Then it loses power for ${MACHINE_AWAY} seconds.`,
      faults: [
        {
          "drop-messages": leader,
          peers: "brokers",
          type: "Fetch.request",
          ...span(START, ISR_SHRINKS + 1),
        },
        { "power-off": leader, ...span(START + ISR_SHRINKS, MACHINE_AWAY) },
      ],
      end: START + ISR_SHRINKS + MACHINE_AWAY,
    };
  },
  "rolling restart": rollingRestart,
  "consumer deployment": ({ scenario }) => {
    const count = scenario.consumers.reduce((sum, one) => sum + one.count, 0);
    const faults = Array.from({ length: count }, (_, i) => {
      return { stop: `c${i + 1}`, ...span(START + i * (MEMBER_AWAY + BETWEEN_PODS), MEMBER_AWAY) };
    });
    const description = `Each member of the group shuts down gracefully, and is back after ${MEMBER_AWAY} seconds.`;
    return { description, faults, end: START + count * (MEMBER_AWAY + BETWEEN_PODS) };
  },
};

/** A StatefulSet replaces its pods from the highest ordinal down. */
function rollingRestart({ scenario, deployment }: System): Plan {
  const { graceSeconds = GRACE, isEphemeral = false } = deployment;
  const grace = Math.min(graceSeconds, GRACE);
  const brokers = brokerIds(scenario.cluster).map(brokerName).reverse();
  const faults = brokers.flatMap((node, i) => {
    const at = START + i * (GRACE + BETWEEN_PODS);
    // A stop that is still in progress when it ends is cut short with SIGKILL.
    return [
      { stop: node, ...span(at, GRACE) },
      ...(grace < GRACE ? [{ kill: node, ...span(at + grace, GRACE - grace) }] : []),
      ...(isEphemeral ? [{ "wipe-disk": node, ...span(at + GRACE - 1, 1) }] : []),
    ];
  });
  const disk = isEphemeral ? " with an empty disk" : "";
  return {
    description: `Each broker in turn gets SIGTERM, and SIGKILL if it still runs after ${grace} seconds. It is back${disk} ${GRACE} seconds after SIGTERM, and the next follows ${BETWEEN_PODS} seconds later.`,
    faults,
    end: START + brokers.length * (GRACE + BETWEEN_PODS) - BETWEEN_PODS,
  };
}

export function incidentsOf(system: System): Incident[] {
  const comments = [
    ...(system.assumptions.length > 0 ? [`Assumed: ${system.assumptions.join("; ")}`] : []),
    ...settingWarnings(system.notes).map((warning) => `Warning: ${warning}`),
  ].map((line) => `# ${line.replace(/\s+/g, " ")}\n`);
  return Object.entries(PLANS).map(([title, planOf]) => {
    const { description, faults, end } = planOf(system);
    const name = title.replaceAll(" ", "-");
    const fields = {
      name,
      description,
      duration: `${end + RECOVERY}s`,
      ...fieldsOf(system),
      faults,
    };
    const yaml = stringify(fields, withoutEmptyMaps, {
      aliasDuplicateObjects: false,
      lineWidth: 0,
    });
    return {
      name,
      title,
      description,
      text: faults.length === 0 ? null : comments.join("") + yaml,
    };
  });
}

function withoutEmptyMaps(_key: unknown, value: unknown): unknown {
  return JSON.stringify(value) === "{}" ? undefined : value;
}
