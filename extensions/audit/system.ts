/** The system that an audit tests, at its full size: its nodes, topics and clients. */

import {
  type Config,
  MIN_ISR,
  OFFSETS_FACTOR,
  settingOf,
  TRANSACTIONS_FACTOR,
  TRANSACTIONS_MIN_ISR,
} from "../../src/advice/settings.ts";
import { BROKER_DEFAULTS } from "../../src/model/kafka/config.ts";
import type { Override } from "../../src/scenario/overrides.ts";
import type { Scenario } from "../../src/scenario/scenario.ts";
import type { SettingNote } from "../../src/scenario/settings/read-settings.ts";
import type { Deployment } from "../settings-files/deployment.ts";
import type { DescribedClient } from "../settings-files/system/clients.ts";
import type { Guess } from "../settings-files/system/guess.ts";
import type { Defined } from "../settings-files/system/readings.ts";
import type { PartitionState } from "../settings-files/topics/partition-state.ts";

export interface Broker {
  readonly zone: string;
  /** True if its process is also a KRaft controller. */
  readonly isController: boolean;
  /** Present if a running cluster has described its partitions. */
  readonly id?: number | undefined;
  readonly isDown?: boolean;
  /** True if it votes in a quorum that also has dedicated controllers. */
  readonly isVoter?: boolean;
  /** Its own `min.insync.replicas`, if that is higher than another broker's. */
  readonly minIsr?: number | undefined;
  /** True if a change added it only to give each zone the same number of brokers. */
  readonly isFiller?: boolean;
  /** Its machine, if another server runs there too. */
  readonly machine?: string | undefined;
  /** The settings that only this broker has. */
  readonly config?: Config | undefined;
}

export interface Quorum {
  readonly kind: "zookeeper" | "controllers";
  readonly size: number;
  /** True if the controllers run in brokers' processes. */
  readonly isCombined: boolean;
  /** The zones of the dedicated members that have a rack. */
  readonly zones?: readonly string[];
  /** The machine of each dedicated member, if another server runs there too. */
  readonly machines?: readonly (string | undefined)[];
}

export interface Topic extends Defined {
  readonly name: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly config: Config;
  /** Each partition's replicas as positions in `brokers`, if they and their zones are known. */
  readonly assignment: readonly (readonly number[])[] | null;
  /** Its partitions, if a running cluster has described them and no change has moved them. */
  readonly states?: readonly PartitionState[] | undefined;
}

export interface Client<Fields> extends DescribedClient {
  readonly fields: Fields;
}

export type Producer = Client<Scenario["producers"][number]>;
export type Consumer = Client<Scenario["consumers"][number]>;

/** A file, or a part of one, that configures some of the nodes. */
export interface NodeFile extends Defined {
  readonly file: string;
  readonly hasBrokers: boolean;
  /** The node's own lines, which include its roles and the addresses of its quorum. */
  readonly written: readonly Override[];
}

export interface System extends Defined, Pick<Scenario, "kafka" | "timeouts" | "clients"> {
  readonly brokers: readonly Broker[];
  /** True if Kafka knows the brokers' zones as racks. */
  readonly isRackAware: boolean;
  /** All zones, including any that has only members of the quorum. */
  readonly zones: readonly string[];
  readonly quorum: Quorum;
  readonly config: Config;
  readonly zookeeperConfig: Config;
  /** Includes the coordinators' topics if their partitions are described. */
  readonly topics: readonly Topic[];
  readonly producers: readonly Producer[];
  readonly consumers: readonly Consumer[];
  readonly deployment: Deployment;
  /** True if each broker is configured separately, so that a change has to be repeated. */
  readonly isPerBroker: boolean;
  readonly nodeFiles: readonly NodeFile[];
  /** The values that were taken where the files have none. */
  readonly assumptions: readonly string[];
  readonly guesses: readonly Guess[];
  readonly notes: readonly SettingNote[];
}

export function minIsrOf(topic: Pick<Topic, "config">, system: Pick<System, "config">): number {
  return Number(settingOf(topic, MIN_ISR, system));
}

export function offsetsFactorOf({ config }: Pick<System, "config">): number {
  return Number(config[OFFSETS_FACTOR] ?? BROKER_DEFAULTS[OFFSETS_FACTOR]);
}

/** Returns the replication of `__transaction_state`, or null if the files say nothing about it. */
export function transactionLogOf({
  config,
  origins,
}: Pick<System, "config" | "origins">): { factor: number; minIsr: number } | null {
  if (!origins.some(({ key, isDefault }) => key.includes(".transaction.state.log.") && !isDefault))
    return null;
  const settings = { ...BROKER_DEFAULTS, ...config };
  return { factor: settings[TRANSACTIONS_FACTOR], minIsr: settings[TRANSACTIONS_MIN_ISR] };
}

/** True if the files configure `__transaction_state`, and it can be created and written. */
export function hasTransactions(system: Pick<System, "config" | "origins" | "brokers">): boolean {
  const log = transactionLogOf(system);
  return (
    log !== null &&
    log.factor <= system.brokers.length &&
    (log.minIsr <= log.factor || system.config["feature.effectiveMinIsrCapped"] !== false)
  );
}

/** Returns the zones, those with the most controllers and brokers first, so that names decide nothing. */
export function zonesBySize({ zones, brokers }: Pick<System, "zones" | "brokers">): string[] {
  const count = (zone: string, test: (broker: Broker) => boolean): number =>
    brokers.filter((one) => one.zone === zone && test(one)).length;
  const more = (a: string, b: string, test: (broker: Broker) => boolean): number =>
    count(b, test) - count(a, test);
  return zones.toSorted((a, b) => more(a, b, (one) => one.isController) || more(a, b, () => true));
}

/** Returns the zone of each member of the quorum. Those that nothing places are spread evenly. */
export function quorumZonesOf(system: Pick<System, "quorum" | "brokers" | "zones">): string[] {
  const { quorum, brokers } = system;
  if (quorum.isCombined) return brokers.flatMap((one) => (one.isController ? one.zone : []));
  const zones = zonesBySize(system);
  const { zones: stated = [], machines = [] } = quorum;
  const members = Array.from({ length: quorum.size }, (_, i) => {
    const beside = brokers.find(({ machine }) => machine !== undefined && machine === machines[i]);
    return stated[i] ?? beside?.zone;
  });
  const load = (zone: string): number => members.filter((one) => one === zone).length;
  for (const [i, machine] of members.map((_, position) => machines[position]).entries()) {
    const shared = machine === undefined ? undefined : members[machines.indexOf(machine)];
    members[i] ??= shared ?? zones.toSorted((a, b) => load(a) - load(b))[0];
  }
  return members as string[];
}

/** Returns the file that leaves a value open, with the line if that is known. */
export function placeOf({ from, line }: Guess): string {
  return `${from}${line ? `:${line}` : ""}`;
}
