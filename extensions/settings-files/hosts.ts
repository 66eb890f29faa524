/** Finds the machines that the addresses in a node's own file name. */

import type { Consequence } from "../../src/scenario/settings/read-settings.ts";

export const LOCALHOST = "localhost";
/** The name of the note that only an audit applies shared machines. */
export const MACHINES_NOTE = "machines";
export const SHARED_MACHINES_WARNING =
  "some servers share a machine, but only an audit fails them together";
/** A machine's loss of power would take down more servers than the fault names. */
export const SHARED_MACHINES: Consequence = {
  onlyAfter: "power-loss",
  remedy: "Use trial audit, which fails whole machines, or use kill in place of the power loss",
};

export interface Address {
  readonly host: string;
  readonly port: string;
}

/** A member of a ZooKeeper ensemble. */
export interface Server {
  readonly id: string;
  /** Undefined if its address names no machine, as 0.0.0.0 does. */
  readonly host: string | undefined;
  readonly isObserver: boolean;
}

/** Returns one name for all spellings of a host, or undefined for a wildcard or an expression. */
export function hostOf(written: string): string | undefined {
  const host = written.toLowerCase().replace(/^\[|\]$|\.$/g, "");
  if (/^(0\.0\.0\.0|[0:]*)$/.test(host) || /[^\w.:-]/.test(host)) return undefined;
  return /^(127\.0\.0\.1|::1)$/.test(host) ? LOCALHOST : host;
}

/** True if two names are the same, or one is the other with a domain. */
export function isSameHost(a: string, b: string): boolean {
  const isShortFor = (short: string, long: string): boolean =>
    /^[a-z][\w-]*$/.test(short) && long.startsWith(`${short}.`);
  return a === b || isShortFor(a, b) || isShortFor(b, a);
}

/** Parses a list such as `a:2181,b/kafka`, `1@a:9093` or `SSL://a:9092`. `label` is the ID or the listener. */
export function addressesIn(list = ""): (Partial<Address> & { readonly label: string })[] {
  return list
    .split(",")
    .map((item) => item.trim())
    .filter(Boolean)
    .map((item) => {
      const [, label = "", written = "", port = ""] =
        /^(?:([\w-]+)(?:@|:\/\/))?(\[[^\]]*\]|[^:/]*)(?::(\d+))?/.exec(item) ?? [];
      const host = hostOf(written);
      return { label, port, ...(host !== undefined && { host }) };
    });
}

/**
 * Returns the address that identifies a node's machine. An address for clients may be a load balancer's, so the
 * one that it binds to, or that the other nodes use, comes first.
 */
export function addressOfNode(setting: (name: string) => string | undefined): Address | undefined {
  const internal =
    setting("inter.broker.listener.name") ?? setting("security.inter.broker.protocol");
  const advertised = addressesIn(setting("advertised.listeners"));
  const id = setting("node.id");
  const legacy = setting("advertised.host.name") ?? setting("host.name");
  const candidates = [
    ...addressesIn(setting("controller.quorum.voters")).filter(({ label }) => label === id),
    ...addressesIn(setting("listeners")),
    ...advertised.filter(
      ({ label }) => advertised.length === 1 || label === (internal ?? "PLAINTEXT"),
    ),
    ...addressesIn(legacy && `${legacy}:${setting("port") ?? 9092}`),
  ].flatMap(({ host, port = "" }) => (host === undefined ? [] : { host, port }));
  return candidates.find(({ host }) => host !== LOCALHOST) ?? candidates[0];
}
