/** A copy of a server's file that remembers why its settings were changed. */
import type { Properties } from "../../../src/scenario/rollout/files.ts";
import type { NodeMode } from "../../../src/scenario/rollout/schema.ts";
import { mapWith, PROTOCOL_MAP, protocolOf } from "./listeners.ts";

export const MIGRATION_ENABLE = "zookeeper.metadata.migration.enable";
export const ZOOKEEPER_CONNECT = "zookeeper.connect";

/** The mode that a file is written for, or null if it has only some of a server's settings. */
export function writtenMode(file: Properties): NodeMode | null {
  const roles = file["process.roles"] ?? "";
  if (roles.includes("broker")) return "kraft";
  if (file[MIGRATION_ENABLE]?.toLowerCase() === "true") return "migration";
  if (roles !== "") return "kraft";
  return ZOOKEEPER_CONNECT in file ? "zookeeper" : null;
}

export class EditedFile {
  readonly properties: { [name: string]: string };
  /** By setting. An edit without a reason is one that every cluster makes. */
  readonly reasons = new Map<string, string>();
  readonly #defaultReason: string | undefined;

  /** `isReady` says that the file is written for the stage already, so that no edit is routine. */
  constructor(original: Properties, isReady: boolean) {
    this.properties = { ...original };
    this.#defaultReason = isReady ? "the server needs that in this mode" : undefined;
  }

  set(name: string, value: string, reason = this.#defaultReason): void {
    if (this.properties[name] === value) return;
    this.properties[name] = value;
    if (reason !== undefined) this.reasons.set(name, reason);
  }

  setIfAbsent(name: string, value: string): void {
    if (!(name in this.properties)) this.set(name, value);
  }

  remove(names: RegExp, reason = this.#defaultReason): void {
    for (const name of Object.keys(this.properties).filter((key) => names.test(key))) {
      delete this.properties[name];
      if (reason !== undefined) this.reasons.set(name, reason);
    }
  }

  mapListener(listener: string, protocol: string, reason = this.#defaultReason): void {
    const written = protocolOf(this.properties, listener);
    if (written === protocol) return;
    const conflict = written && `the other servers use ${protocol} on ${listener}`;
    this.set(PROTOCOL_MAP, mapWith(this.properties, listener, protocol), conflict ?? reason);
  }
}
