/** Notices a change that may help only because the scenario's faults do not name what it adds. */
import { namesIn, parseTarget } from "../../faults/targets.ts";
import { brokerIds } from "../../scenario/cluster/broker-ids.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { copiesOf } from "./counts.ts";

export interface Escape {
  /** What the change adds beyond the reach of the faults. */
  readonly added: "voters" | "brokers" | "replicas";
  /** The servers of that kind that the faults name. */
  readonly named: readonly string[];
}

function brokersOf({ cluster }: Scenario): string[] {
  return brokerIds(cluster).map((id) => `b${id}`);
}

function votersOf(scenario: Scenario): string[] {
  const { zookeeper, controllers, voters, combined } = scenario.cluster;
  const length = voters ?? controllers ?? zookeeper;
  if (combined) return brokersOf(scenario).slice(0, length);
  return Array.from({ length }, (_, i) => `${controllers === undefined ? "zk" : "ctl"}${i + 1}`);
}

/** `hit` has the nodes that any fault hit in any rerun of `changed`. */
export function escapesOf(original: Scenario, changed: Scenario, hit: readonly string[]): Escape[] {
  const inFaults = changed.faults.flatMap(({ target }) => namesIn(parseTarget(target)));
  const namedAmong = (servers: readonly string[]): string[] =>
    servers.filter((name) => inFaults.includes(name));
  const ofServers = (added: Escape["added"], serversOf: typeof votersOf): Escape[] => {
    const [old, all] = [serversOf(original), serversOf(changed)];
    const isSpared = all.length > old.length && !all.slice(old.length).some((n) => hit.includes(n));
    return isSpared ? [{ added, named: namedAmong(old) }] : [];
  };
  const brokers = ofServers("brokers", brokersOf);
  const hitBrokers = brokersOf(changed).filter((name) => hit.includes(name));
  const outnumbersFaults = changed.topics.some((topic, i) => {
    const before = original.topics[i] ?? topic;
    return copiesOf(topic) > Math.max(copiesOf(before), hitBrokers.length);
  });
  const replicas: Escape[] = outnumbersFaults
    ? [{ added: "replicas", named: namedAmong(brokersOf(changed)) }]
    : [];
  return [...ofServers("voters", votersOf), ...(brokers.length > 0 ? brokers : replicas)].filter(
    ({ named }) => named.length > 0,
  );
}
