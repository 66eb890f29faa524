/** Reads the listeners in a server's file, with Kafka's defaults. */
import type { Properties } from "../../../src/scenario/rollout/files.ts";

export const PROTOCOL_MAP = "listener.security.protocol.map";
export const CONTROLLER_LISTENERS = "controller.listener.names";
export const INTER_BROKER_LISTENER = "inter.broker.listener.name";
export const INTER_BROKER_SECURITY = "security.inter.broker.protocol";

const PROTOCOLS = ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"];

export function itemsOf(list = "", separator = ","): string[] {
  return list.split(separator).flatMap((item) => item.trim() || []);
}

/** The name in `DATA://:9092` or `DATA:SSL`. */
function nameIn(item: string): string {
  return item.replace(/\s*:.*/, "").toUpperCase();
}

export function listenerNames(file: Properties): string[] {
  return itemsOf(file["listeners"] ?? "PLAINTEXT").map(nameIn);
}

export function interBrokerListener(file: Properties): string {
  return (file[INTER_BROKER_LISTENER] ?? file[INTER_BROKER_SECURITY] ?? "PLAINTEXT").toUpperCase();
}

/** Returns undefined if the file does not map this listener. */
export function protocolOf(file: Properties, listener: string): string | undefined {
  const name = listener.toUpperCase();
  if (!(PROTOCOL_MAP in file)) return PROTOCOLS.find((protocol) => protocol === name);
  const mapping = itemsOf(file[PROTOCOL_MAP]).findLast((item) => nameIn(item) === name);
  return mapping?.replace(/.*:\s*/, "").toUpperCase();
}

/** An explicit map replaces Kafka's default one, so a new map also gets the defaults that are in use. */
export function mapWith(file: Properties, listener: string, protocol: string): string {
  const inUse = [...listenerNames(file), interBrokerListener(file)];
  const defaults = PROTOCOLS.filter((name) => inUse.includes(name)).map(
    (name) => `${name}:${name}`,
  );
  const mappings = PROTOCOL_MAP in file ? itemsOf(file[PROTOCOL_MAP]) : defaults;
  const others = mappings.filter((item) => nameIn(item) !== listener.toUpperCase());
  return [...others, `${listener}:${protocol}`].join();
}

export interface Endpoint {
  /** A listener's name or a voter's ID. Empty for a bootstrap server. */
  readonly label: string;
  /** Null if it depends on the machine: it is left out, or is a reference. */
  readonly host: string | null;
  readonly port: string;
}

/** Reads a list of listeners, voters or bootstrap servers. Items without a literal port are left out. */
export function endpointsIn(list: string | undefined): Endpoint[] {
  return itemsOf(list).flatMap((item) => {
    const [, label = "", host = "", port] = /^(?:(.*?)(?::\/\/|@))?(.*):(\d+)$/.exec(item) ?? [];
    if (port === undefined) return [];
    return { label: label.toUpperCase(), host: /^[\w.:[\]-]+$/.test(host) ? host : null, port };
  });
}

/** The endpoints that a broker registers. */
export function advertisedEndpoints(file: Properties): Endpoint[] {
  const ofControllers = itemsOf(file[CONTROLLER_LISTENERS]).map(nameIn);
  return endpointsIn(file["advertised.listeners"] ?? file["listeners"]).filter(
    ({ label }) => !ofControllers.includes(label),
  );
}

/** The endpoints on which a controller listens, followed by those that it advertises. */
export function controllerEndpoints(file: Properties): Endpoint[] {
  if (!file["process.roles"]?.includes("controller")) return [];
  const names = itemsOf(file[CONTROLLER_LISTENERS] ?? file["listeners"]).map(nameIn);
  return [file["listeners"], file["advertised.listeners"]]
    .flatMap(endpointsIn)
    .filter(({ label }) => names.includes(label));
}
