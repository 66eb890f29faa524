/**
 * Notices that an application takes the trial's one cluster for two. Any unknown host name leads to the
 * brokers, so two such names must be bootstrap servers of the same cluster.
 */
import { isLoopback } from "./neighbors/addresses.ts";

const ADDRESS = String.raw`[\w.-]+:\d+`;
/** Addresses with only commas, spaces, quotes and protocols between them. */
const ADDRESS_LIST = new RegExp(
  String.raw`(?<![\w.-])${ADDRESS}(?:["'\x60]?\s*,\s*["'\x60]?(?:\w+://)?${ADDRESS})*`,
  "g",
);
const BROKER_NUMBER = /(?<=kafka|broker|node)[-_]?\d+/g;

const canonical = (host: string): string => (isLoopback(host) ? "localhost" : host.toLowerCase());

export class UnknownClusters {
  /** The first unknown address that each machine has used. */
  readonly #first = new Map<string, { readonly host: string; readonly port: number }>();
  readonly #accepted = new Set<string>();

  /**
   * Returns why the trial is inconclusive if this address seems to belong to a second cluster, or null.
   * `texts` returns the application's settings and source, which may list its bootstrap servers.
   */
  connect(machine: string, host: string, port: number, texts: () => string[]): string | null {
    const first = this.#first.get(machine) ?? { host, port };
    this.#first.set(machine, first);
    const [one, other] = [canonical(first.host), canonical(host)];
    if (one === other || this.#accepted.has(`${machine} ${other}`)) return null;
    if (areOfOneCluster(one, other, texts())) {
      this.#accepted.add(`${machine} ${other}`);
      return null;
    }
    return `${machine} connects to Kafka at both ${first.host}:${first.port} and ${host}:${port}, but a trial has only one cluster. If they are the same cluster, give the application the value of KAFKA_BROKERS for both`;
  }
}

/** Names that are written nowhere are of one cluster only if they differ in just a broker's number. */
export function areOfOneCluster(one: string, other: string, texts: readonly string[]): boolean {
  const lists = texts
    .flatMap((text) => text.match(ADDRESS_LIST) ?? [])
    .map((list) => (list.match(/[\w.-]+(?=:\d)/g) ?? []).map(canonical));
  if (lists.some((hosts) => hosts.includes(one) && hosts.includes(other))) return true;
  if ([one, other].every((host) => lists.some((hosts) => hosts.includes(host)))) return false;
  return one.replace(BROKER_NUMBER, "") === other.replace(BROKER_NUMBER, "");
}
