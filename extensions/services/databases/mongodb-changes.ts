/** Finds the writes of one MongoDB client that have changed a document and were committed. */
import type { ServiceHost } from "../host/neighbors/service-host.ts";

type Fields = { readonly [name: string]: unknown };

const WRITES = /^(insert|update|delete|findAndModify)$/i;

function hasChanged(name: string, reply: Fields): boolean {
  if (name === "update") return Number(reply["nModified"]) > 0 || "upserted" in reply;
  const { n } = (reply["lastErrorObject"] ?? reply) as Fields;
  return Number(n) !== 0;
}

export class MongoChanges {
  readonly #host: ServiceHost;
  /** Those of the open transaction. */
  #pending: string[] = [];

  constructor(host: ServiceHost) {
    this.#host = host;
  }

  replied(command: Fields, reply: Fields): void {
    const [name = ""] = Object.keys(command);
    if (command["startTransaction"] === true || name === "abortTransaction") this.#pending = [];
    if (reply["ok"] !== 1) return;
    if (name === "commitTransaction") this.#host.changed(this.#pending.splice(0));
    if (!WRITES.test(name) || !hasChanged(name, reply)) return;
    const write = `${name} ${command[name]}`;
    if (command["autocommit"] === false) this.#pending.push(write);
    else this.#host.changed([write]);
  }
}
