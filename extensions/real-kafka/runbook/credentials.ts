/** Adds the credentials that a server needs on a listener. A trial has no TLS or SASL to show their lack. */
import type { Properties } from "../../../src/scenario/rollout/files.ts";
import type { EditedFile } from "./edited-file.ts";
import { interBrokerListener, protocolOf } from "./listeners.ts";

export const MECHANISM = "sasl.mechanism.controller.protocol";

const KEY_SOURCE = /^ssl\.(keystore\.|engine\.factory\.class$)/;

function prefixOf(listener: string): string {
  return `listener.name.${listener.toLowerCase()}.`;
}

function reasonFor(listener: string): string {
  return `the listener ${listener} needs its own credentials`;
}

/** A new listener does not inherit the credentials of the one whose protocol it takes. */
export function copyCredentials(file: EditedFile, listener: string, withSasl: boolean): void {
  const model = prefixOf(interBrokerListener(file.properties));
  for (const [name, value] of Object.entries(file.properties)) {
    const copy = name.replace(model, prefixOf(listener));
    if (!(copy in file.properties) && (withSasl || !name.includes("sasl.")))
      file.set(copy, value, reasonFor(listener));
  }
}

/** Controllers read SCRAM credentials from the metadata log, which needs these connections first. */
export function replaceScram(file: EditedFile, listener: string): void {
  const prefix = prefixOf(listener);
  const login = `${prefix}plain.sasl.jaas.config`;
  file.set(MECHANISM, "PLAIN", "new controllers have no SCRAM credentials yet (KAFKA-15513)");
  file.set(`${prefix}sasl.enabled.mechanisms`, "PLAIN", reasonFor(listener));
  if (!(login in file.properties)) file.set(login, "<login>", reasonFor(listener));
}

/** True if clients need a certificate. SASL_SSL ignores the setting without a prefix. */
export function requiresCertificate(server: Properties, listener: string): boolean {
  const protocol = protocolOf(server, listener) ?? "";
  const general = protocol === "SSL" ? server["ssl.client.auth"] : undefined;
  const demand = server[`${prefixOf(listener)}ssl.client.auth`] ?? general;
  return protocol.endsWith("SSL") && demand === "required";
}

export function requireKeyStore(file: EditedFile, listener: string): void {
  const prefix = prefixOf(listener);
  if (Object.keys(file.properties).some((name) => KEY_SOURCE.test(name.replace(prefix, ""))))
    return;
  file.set(`${prefix}ssl.keystore.location`, "<keystore>", reasonFor(listener));
  file.set(`${prefix}ssl.keystore.password`, "<password>", reasonFor(listener));
}
