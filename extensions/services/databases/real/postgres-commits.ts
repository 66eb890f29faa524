/**
 * Watches one connection for transactions that write and commit. A command's tag does not show what a
 * function wrote, so the server is asked to report the state of each transaction in a debug notice.
 */
import type { ServiceHost } from "../../host/neighbors/service-host.ts";
import {
  asRejection,
  failingRequest,
  message,
  ROUTINE_TAG,
  sqlOf,
  WRITE_TAG,
  withoutIdleWrites,
} from "../postgres-messages.ts";
import { typeOf } from "./postgres-session.ts";

/** The startup parameter that turns those notices on. The client never gets them. */
export const WITH_DEBUG_NOTICES = { client_min_messages: "debug5" };

const DEBUG_NOTICE = /\0V(DEBUG|LOG)\0/;
/** A transaction gets an ID and uses a command ID only when it changes or locks a row. */
const COMMITS_WRITE = /\0MCommitTransaction.*xid\/subid\/cid: [1-9]\d*\/\d+\/([1-9]|0 \(used\))/;
/** Sequelize and Rails would turn the notices off when they connect. */
const SETS_LEVEL = /(?<=(?:^|;)\s*set client_min_messages\s*(?:to|=)\s*)'?\w+'?/gi;

export class PostgresCommits {
  readonly #host: ServiceHost;
  readonly #client: string;
  readonly #prepared = new Map<string, string>();
  #statements: string[] = [];
  #tags: string[] = [];
  #hasCommittedWrite = false;
  /** True if the last command failed or rolled back. */
  #isAborted = false;
  #lastType = "Z";
  /** True if a debug notice has made the server send a part of a response ahead of the rest. */
  hasFlushedEarly = false;

  constructor(host: ServiceHost, client: string) {
    this.#host = host;
    this.#client = client;
  }

  request(bytes: Buffer): Buffer {
    const type = typeOf(bytes);
    const sql = "QPB".includes(type) ? sqlOf({ type, bytes }, this.#prepared) : null;
    if (sql === null) return bytes;
    if (this.#host.rejects(sql)) return failingRequest(type);
    this.#statements.push(sql);
    if (type !== "Q" || !/client_min_messages/i.test(sql)) return bytes;
    return message("Q", sql.replace(SETS_LEVEL, WITH_DEBUG_NOTICES.client_min_messages));
  }

  /** Returns null for a debug notice. */
  response(bytes: Buffer): Buffer | null {
    const type = typeOf(bytes);
    const text = "NCZ".includes(type) ? bytes.toString("latin1", 5) : "";
    if (type === "N" && DEBUG_NOTICE.test(text)) {
      this.#hasCommittedWrite ||= COMMITS_WRITE.test(text);
      this.hasFlushedEarly = !"ZAERG".includes(this.#lastType);
      return null;
    }
    this.hasFlushedEarly = false;
    this.#lastType = type;
    if (type === "E") this.#isAborted = true;
    else if (type === "C") {
      this.#tags.push(text);
      this.#isAborted = text.startsWith("ROLLBACK");
    } else if (type === "Z" && text === "I") this.#ended();
    return asRejection(bytes);
  }

  #ended(): void {
    const hasWritten = this.#tags.some(
      (tag) => WRITE_TAG.test(tag) || (this.#hasCommittedWrite && ROUTINE_TAG.test(tag)),
    );
    if (hasWritten && !this.#isAborted) {
      this.#host.committed(this.#client, this.#statements);
      this.#host.changed(withoutIdleWrites(this.#statements, this.#tags));
    }
    this.#hasCommittedWrite = false;
    this.#statements = [];
    this.#tags = [];
  }
}
