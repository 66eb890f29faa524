/** A minimal Postgres client, with which the trial sets up a server. */
import type { Flow } from "../../../../src/sim/index.ts";
import { brief } from "../../host/neighbors/statements.ts";
import { message, startupOf, valuesOf } from "../postgres-messages.ts";
import type { Channel, Framing } from "./channel.ts";
import { type LocalServer, SetupError } from "./server-kind.ts";

export const typedMessage: Framing = (bytes) =>
  bytes.length < 5 ? Number.POSITIVE_INFINITY : 1 + bytes.readInt32BE(1);

export const typeOf = (bytes: Buffer): string => String.fromCharCode(bytes[0] as number);

export const identifier = (name: string): string => `"${name.replaceAll('"', '""')}"`;
export const literal = (text: string): string => `'${text.replaceAll("'", "''")}'`;

/** The server's ErrorResponse. */
export class PostgresError extends SetupError {
  readonly response: Buffer;
  readonly code: string;

  constructor(response: Buffer, sql?: string) {
    const fields = response.toString("utf8", 5).split("\0");
    const field = (tag: string) => fields.find((one) => one[0] === tag)?.slice(1) ?? "";
    super(sql === undefined ? field("M") : `${field("M")}, in "${brief(sql)}"`);
    this.response = response;
    this.code = field("C");
  }
}

export class PostgresSession {
  readonly #channel: Channel;

  private constructor(channel: Channel) {
    this.#channel = channel;
  }

  /** Its commits are durable whatever the scenario configures. Throws PostgresError. */
  static *open(server: LocalServer, user: string, database: string): Flow<PostgresSession> {
    const session = new PostgresSession(server.connectLocally());
    session.#channel.write(startupOf({ user, database, synchronous_commit: "on" }));
    yield* session.#results();
    return session;
  }

  /** Returns the values of all rows in one list. `data` is the input of a COPY. Throws PostgresError. */
  *query(sql: string, data = ""): Flow<string[]> {
    this.#channel.write(message("Q", sql));
    return yield* this.#results(sql, data);
  }

  close(): void {
    this.#channel.write(message("X"));
    this.#channel.close();
  }

  *#results(sql?: string, data = ""): Flow<string[]> {
    const values: string[] = [];
    for (;;) {
      const response = yield* this.#channel.read(typedMessage);
      const type = typeOf(response);
      if (type === "Z") return values;
      if (type === "D") values.push(...valuesOf(response));
      if (type === "G") this.#channel.write(Buffer.concat([copyData(data), message("c")]));
      if (type !== "E") continue;
      this.#channel.close();
      throw new PostgresError(response, sql);
    }
  }
}

function copyData(data: string): Buffer {
  const bytes = Buffer.concat([message("d"), Buffer.from(data)]);
  bytes.writeInt32BE(bytes.length - 1, 1);
  return bytes;
}
