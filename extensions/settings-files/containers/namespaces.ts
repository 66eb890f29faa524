/** Resolves the names of hosts in Kubernetes, where a short name means another server in each namespace. */

/** A container. Only a workload that states its namespace has one. */
export interface Namespaced {
  readonly namespace?: string | undefined;
  readonly hosts: readonly string[];
}

/** Whatever states no namespace may be installed in any. */
export function areApart(a: string | undefined, b: string | undefined): boolean {
  return a !== undefined && b !== undefined && a !== b;
}

export function namespacesOf(containers: readonly Namespaced[]): string[] {
  return [...new Set(containers.flatMap(({ namespace }) => namespace ?? []))];
}

export function withoutClusterDomain(host: string): string {
  return host.replace(/\.svc(\..*)?$/, "");
}

/** Returns a name that means the same server everywhere, for a host that a pod in `namespace` names. */
export function absoluteHost(host: string, namespace: string, all: readonly Namespaced[]): string {
  const name = withoutClusterDomain(host);
  // Only the end is known of a name that has a variable for the namespace.
  if (host.startsWith(".") || !host.includes(".")) return `${name}.${namespace}`;
  // Two labels are a pod and its Service, or a Service and its namespace.
  const [, workload, last = ""] = /^([\w-]+)-\d+\.([\w-]+)$/.exec(host) ?? [];
  if (workload === undefined) return name;
  const isPod =
    all.some((one) => !areApart(one.namespace, namespace) && one.hosts.includes(workload)) ||
    !namespacesOf(all).includes(last);
  return isPod ? `${name}.${namespace}` : name;
}
