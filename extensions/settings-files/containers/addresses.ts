/** Tells whether the address that a setup job gives to Kafka's tools leads to the audited cluster. */

import { withoutClusterDomain } from "./namespaces.ts";

export type Destination = "own" | "other" | "unknown";

export interface Addresses {
  readonly own: readonly string[];
  /** The names of the cluster's Services in Kubernetes. */
  readonly services: readonly string[];
  /** The hosts of the other clusters in the same files. */
  readonly foreign: readonly string[];
}

const LOCAL = ["", "localhost", "127.0.0.1", "0.0.0.0", "host.docker.internal"];
/** A Service's name may have a pod before it, and a namespace after it. */
const IN_KUBERNETES = /^([\w-]+)(?:\.[\w-]+(?:\.svc(?:\..*)?)?)?$/;

/** If the job's files have no cluster, there is nothing to compare, and the job belongs to the audited one. */
export function destinationOf(address: string, { own, services, foreign }: Addresses): Destination {
  const host = address.replace(/^\w+:\/\//, "").replace(/[:,/].*/, "");
  const names = [host, host.replace(/^[\w-]+-\d+\./, "")];
  if (names.some((name) => foreign.includes(withoutClusterDomain(name)))) return "other";
  const isService = names.some((name) => services.includes(IN_KUBERNETES.exec(name)?.[1] ?? ""));
  const isOwn = isService || own.includes(host) || LOCAL.includes(host);
  return isOwn || own.length + services.length === 0 ? "own" : "unknown";
}

export function hostsIn(list: string | undefined): string[] {
  return [...(list ?? "").matchAll(/([\w.-]+):\d+(?::\d+)*(?:;\d+)?/g)].map(
    ([, host = ""]) => host,
  );
}
