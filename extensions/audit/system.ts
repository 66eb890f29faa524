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
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../src/model/protocol/internal-topics.ts";
import type { Override } from "../../src/scenario/overrides.ts";
import type { Scenario } from "../../src/scenario/scenario.ts";
import type { SettingNote, Unknown } from "../../src/scenario/settings/read-settings.ts";
import type { Deployment } from "../settings-files/deployment.ts";
import type { Syntax } from "../settings-files/text/syntax.ts";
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

/** A part of the system. `origins` has the lines of the user's files that define it. */
export interface Defined {
  readonly origins: readonly Override[];
  /** The way to add a setting to its file. */
  readonly syntax?: Syntax | undefined;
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

export interface Client<Fields> extends Defined {
  /** The file that configures it, if there is one. */
  readonly file: string | undefined;
  /** Its channel or binding in that file. */
  readonly channel?: string | undefined;
  /** True if its file has too little to show that it configures the library that it is taken for. */
  readonly isGuess?: boolean;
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

/** A value that matters, but was neither read nor supplied by a known source. */
export interface Guess extends Pick<Unknown, "onlyAdds" | "onlyIf" | "onlyRefers" | "remedy"> {
  /** Its path in a scenario, or null if what was not read could change anything. */
  readonly key: string | null;
  /** Why it is unknown, if a file gives a reason. */
  readonly reason?: string | undefined;
  /** The value that is audited, if there is a single one. */
  readonly value?: string | undefined;
  /** True if `value` is the unsafe reading, and not only a usual value. */
  readonly isUnsafe: boolean;
  /** The two values that are tried. Absent if none are known to bound its effect. */
  readonly readings?: { readonly safe: string; readonly unsafe: string } | undefined;
  /** The file that leaves it open. Absent if no file mentions it. */
  readonly from?: string;
  readonly line?: number | undefined;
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

/** True for the topics that coordinators write, and clients do not. */
export function isOfCoordinators({ name }: Pick<Topic, "name">): boolean {
  return name === OFFSETS_TOPIC || name === TRANSACTIONS_TOPIC;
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
