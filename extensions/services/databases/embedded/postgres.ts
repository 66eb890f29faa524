/**
 * A simulated Postgres server that multiplexes many connections onto one engine session.
 *
 * The engine runs one transaction at a time, so other transactions wait even where real Postgres
 * would block only on conflicting rows. A trial with such a wait cannot pass. A transaction that has
 * only read is suspended instead, because restarting it is harmless under READ COMMITTED.
 *
 * Committed data is synced and survives a kill or a power loss. Everything else is rolled back.
 */
import { readFileSync } from "node:fs";
import {
  type Flow,
  formatDuration,
  MILLISECOND,
  type Process,
  SECOND,
} from "../../../../src/sim/index.ts";
import type { SocketHandler, VirtualSocket } from "../../host/application-runtime.ts";
import type { Row, ServiceHost } from "../../host/neighbors/service-host.ts";
import { brief } from "../../host/neighbors/statements.ts";
import { allRows, POSTGRES_QUERIES } from "../all-rows.ts";
import {
  allValuesOf,
  CANCEL_REQUEST,
  type ClientMessage,
  exchangesOf,
  failingRequest,
  GSS_REQUEST,
  message,
  parametersOf,
  responseIn,
  SSL_REQUEST,
  type Status,
  sqlOf,
  startupOf,
  WRITE_TAG,
  withOwnNames,
  withoutIdleWrites,
} from "../postgres-messages.ts";
import { advanceSequences, POSTGRES_SEQUENCES } from "../sequences.ts";
import { type PostgresEngine, postgresEngine } from "./postgres-engine.ts";
import { MISSING_FEATURE, SessionFeatures } from "./postgres-gaps.ts";

/** Statement latency, excluding disk time. */
const RESPONSE_TIME = 300;
/** Time from process start until connections are accepted. Recovery after a crash takes longer. */
const STARTS_IN = 100 * MILLISECOND;
const RECOVERS_IN = 900 * MILLISECOND;
/** A wait this long for another transaction is reported as a possible deadlock. */
const LONG_WAIT = 10 * SECOND;
const STATEMENTS_SHOWN = 3;
const MARK = "postgres/PG_VERSION";

/**
 * Statements that change session settings. They are replayed when the engine switches back to the
 * session.
 */
const SETTING = /^\s*(set|reset)\s+(?!local\b|transaction\b|constraints\b)/i;
/**
 * Stripped from SQL files: creating or selecting a database (there is only one), and pg_dump's
 * guards.
 */
const NOT_FOR_THE_ENGINE =
  /^\s*(\\(c|connect|restrict|unrestrict)\b.*|create\s+database\b[^;]*;)/gim;
const BEGINS = /^\s*(begin|start transaction)( isolation level read committed)?\s*;?\s*$/i;
/** Statements that may be read-only. The engine confirms whether they were. */
const READS = /^\s*(select|show)\b(?![\s\S]*(set_config|pg_notify|;\s*\S))/i;
const COMMENT = /^\s*\/\*.*?\*\//s;
const IF_UNTOUCHED = `select where pg_current_xact_id_if_assigned() is null
  and current_setting('transaction_isolation') = 'read committed'
  and not exists (select from pg_cursors where name <> '')`;
/** The project's own routines that a statement can call, and that are allowed to write. */
const WRITING_ROUTINES = `select proname from pg_proc p
  where provolatile = 'v' and prorettype <> 'trigger'::regtype and oid >= 16384
  and not exists (select from pg_depend where objid = p.oid and deptype = 'e') order by 1`;
const TRANSACTION_LOCK = /pg_(try_)?advisory_xact_lock/i;
const BLOCKING_LOCK = /pg_advisory_xact_lock\s*\(\s*\d/i;
const FLYWAY_HISTORY = /"installed_rank"/;
const ENDS = /^\s*(commit|rollback)\b/i;
/** Shorter waits are not logged. */
const MIN_LOGGED_WAIT = 100 * MILLISECOND;

interface Exchange {
  readonly session: Session;
  readonly messages: readonly ClientMessage[];
  readonly statements: readonly string[];
  readonly since: number;
  /** Describes the transaction this exchange waited for, or null if it did not wait. */
  behind: string | null;
}

interface Session {
  readonly id: number;
  /** The client's machine. */
  readonly client: string;
  readonly socket: VirtualSocket;
  open: boolean;
  status: Status;
  /** The session's SET and RESET statements, in order. */
  readonly settings: string[];
  readonly channels: Set<string>;
  /** Statements of the current transaction. */
  statements: string[];
  /** Those that may have changed a row. */
  changes: string[];
  writes: number;
  /** SQL of each prepared statement, by name. */
  readonly prepared: Map<string, string>;
}

/** The data of one machine, kept across incarnations. */
export class PostgresData {
  readonly engine: PostgresEngine;
  #greeting: Buffer | null = null;
  readonly #init: readonly string[];
  /** Init files that have not run yet. */
  pending: string[] = [];
  /** The database name that the first client requested. */
  database: string | null = null;

  constructor(place: number, init: readonly string[]) {
    this.#init = init;
    this.engine = postgresEngine(place);
  }

  launch(host: ServiceHost): Process {
    const { disk } = host.context;
    // On a new disk, start from a fresh installation.
    if (disk.cell<string>(MARK).read() === null) {
      this.engine.leave(this);
      this.pending = [...this.#init];
    }
    disk.cell<string>(MARK).write("17");
    const server = new Server(host, this);
    host.context.after(host.context.incarnation > 1 ? RECOVERS_IN : STARTS_IN, () =>
      server.begin(),
    );
    return server;
  }

  ask(host: ServiceHost, bytes: Uint8Array): { readonly bytes: Buffer; readonly took: number } {
    this.engine.take(this);
    const { context } = host;
    return this.engine.answer(
      { now: context.wallMillis() * MILLISECOND, random: context.random },
      bytes,
    );
  }

  /** The server's response to a startup message. */
  greeting(host: ServiceHost): Buffer {
    this.#greeting ??= this.ask(host, startupOf({ user: "postgres", database: "postgres" })).bytes;
    return this.#greeting;
  }
}

class Server implements Process {
  readonly #host: ServiceHost;
  readonly #data: PostgresData;
  /** The session with an open transaction or an unfinished exchange. */
  #owner: Session | null = null;
  /** The session whose settings are loaded in the engine. */
  #present: Session | null = null;
  readonly #sessions = new Set<Session>();
  readonly #waiting: Exchange[] = [];
  readonly #features = new SessionFeatures();
  #next = 1;

  constructor(host: ServiceHost, data: PostgresData) {
    this.#host = host;
    this.#data = data;
  }

  begin(): void {
    // Roll back whatever the previous process left open and discard its session.
    this.#forgetSession();
    this.#data.greeting(this.#host);
    for (const file of this.#data.pending.splice(0)) {
      const error = this.#runFile(file);
      if (error === null) continue;
      this.#host.failed(`${file}: ${error}`);
      return;
    }
    this.#host.listen((socket, from) => this.#accept(socket, from));
    this.#host.offerRows(() => this.#rows());
    this.#host.offerSequences(() =>
      advanceSequences(POSTGRES_SEQUENCES, (sql) => this.#committedValues(sql)),
    );
  }

  /**
   * Sent separately, because statements sent together form a transaction, where DISCARD ALL is not
   * allowed.
   */
  #forgetSession(): void {
    this.#sql("rollback");
    this.#sql("discard all");
  }

  /** Returns an error message, or null on success. */
  #runFile(file: string): string | null {
    let text: string;
    try {
      text = readFileSync(file, "utf8");
    } catch (error) {
      return (error as Error).message;
    }
    const { error } = this.#sql(text.replace(NOT_FOR_THE_ENGINE, ""));
    this.#forgetSession();
    return error;
  }

  /** A second database would share its tables with the first, which could cause false findings. */
  #opens(
    client: string,
    { user = "", database = user }: { readonly [name: string]: string },
  ): void {
    // A check that configures no database means the applications' one.
    if (database === "postgres") return;
    if (database === user && this.#host.applicationOf(client) === undefined) return;
    this.#data.database ??= database;
    if (database === this.#data.database) return;
    this.#host.unsupported(
      `cannot keep the databases "${this.#data.database}" and "${database}" apart`,
    );
  }

  shutdown(): void {
    for (const { socket } of this.#sessions) socket.end();
    this.#host.context.exit();
  }

  #sql(text: string): ReturnType<typeof responseIn> {
    return responseIn(this.#data.ask(this.#host, message("Q", text)).bytes);
  }

  *#rows(): Flow<Row[]> {
    const rows = yield* allRows(POSTGRES_QUERIES, (sql) => this.#committedValues(sql));
    const routines = yield* this.#committedValues(WRITING_ROUTINES);
    if (routines.length > 0) this.#host.unseen(`what ${routines.join(", ")} may write`);
    return rows;
  }

  /** Waits until no transaction is open, because the engine would run the query inside it. */
  *#committedValues(sql: string): Flow<string[]> {
    while (this.#owner !== null) yield* this.#host.context.sleep(MILLISECOND);
    const { bytes, error } = this.#sql(sql);
    if (error !== null) throw new Error(error);
    return allValuesOf(bytes);
  }

  #accept(socket: VirtualSocket, client: string): SocketHandler {
    let rest: Buffer = Buffer.alloc(0);
    let session: Session | null = null;
    const ended = () => {
      if (session !== null) this.#close(session);
    };
    return {
      opened: () => undefined,
      finished: ended,
      ended,
      received: (bytes) => {
        rest = Buffer.concat([rest, bytes]);
        while (session === null && rest.length >= 8 && rest.length >= rest.readInt32BE(0)) {
          const first = rest.subarray(0, rest.readInt32BE(0));
          rest = rest.subarray(first.length);
          const code = first.readInt32BE(4);
          if (code === SSL_REQUEST && !this.#host.encrypts(client)) socket.write(Buffer.from("S"));
          else if (code === SSL_REQUEST || code === GSS_REQUEST) socket.write(Buffer.from("N"));
          else if (code === CANCEL_REQUEST) this.#host.unsupported("cannot cancel a statement");
          else session = this.#begin(socket, client, parametersOf(first.subarray(8)));
        }
        if (session === null) return;
        const { messages, rest: left } = exchangesOf(rest);
        rest = Buffer.from(left);
        if (messages.length > 0) this.#received(session, messages);
      },
    };
  }

  #begin(socket: VirtualSocket, client: string, parameters: { [name: string]: string }): Session {
    this.#opens(client, parameters);
    if (parameters["options"] || parameters["replication"]) {
      this.#host.unsupported('ignores the connection parameters "options" and "replication"');
    }
    const settings = Object.entries(parameters)
      .filter(([name]) => !["user", "database", "options", "replication"].includes(name))
      .map(([name, value]) => `set "${name}" to '${value.replaceAll("'", "''")}'`);
    const session: Session = {
      id: this.#next++,
      client,
      socket,
      open: true,
      status: "I",
      settings,
      channels: new Set(),
      statements: [],
      changes: [],
      writes: 0,
      prepared: new Map(),
    };
    this.#sessions.add(session);
    this.#send(session, this.#data.greeting(this.#host), RESPONSE_TIME);
    return session;
  }

  #send(session: Session, bytes: Buffer, after: number): void {
    if (bytes.length === 0) return;
    this.#host.context.after(after, () => {
      if (session.open) session.socket.write(bytes);
    });
  }

  #received(session: Session, messages: readonly ClientMessage[]): void {
    const ends = messages.some(({ type }) => type === "X");
    const since = this.#host.context.now();
    const statements: string[] = [];
    const requested = messages
      .filter(({ type }) => type !== "X")
      .map((request) => {
        const sql = sqlOf(request, session.prepared);
        if (sql === null) return request;
        statements.push(sql);
        return this.#host.rejects(sql)
          ? { ...request, bytes: failingRequest(request.type) }
          : request;
      });
    if (requested.length > 0)
      this.#waiting.push({ session, statements, messages: requested, since, behind: null });
    if (ends) this.#close(session);
    this.#work();
  }

  #close(session: Session): void {
    if (!session.open) return;
    session.open = false;
    this.#sessions.delete(session);
    session.socket.end();
    this.#features.closed(session.id);
    if (this.#owner === session) {
      if (session.status === "busy") this.#data.ask(this.#host, message("S"));
      this.#sql("rollback");
      this.#owner = null;
    }
    this.#work();
  }

  /** Processes the exchanges that are not blocked, in arrival order. */
  #work(): void {
    for (let i = 0; i < this.#waiting.length; ) {
      const exchange = this.#waiting[i] as Exchange;
      const blocker = exchange.session.open ? this.#blockerOf(exchange) : null;
      if (blocker === null) {
        this.#waiting.splice(i, 1);
        if (exchange.session.open) this.#respond(exchange);
        i = 0;
      } else {
        this.#waits(exchange, blocker);
        i++;
      }
    }
  }

  /** Returns the session whose transaction blocks this exchange, or null. */
  #blockerOf({ session, statements }: Exchange): Session | null {
    const owner = this.#owner;
    if (owner === session) return null;
    const locks = (all: readonly string[]) => all.some((sql) => TRANSACTION_LOCK.test(sql));
    if (locks(statements)) {
      // The engine no longer holds the locks of suspended transactions, so check them here.
      const holder = [...this.#sessions].find((one) => one !== session && locks(one.statements));
      if (holder !== undefined) return holder;
    }
    if (owner === null) return null;
    if (this.#isGuest(session, statements)) return null;
    if (owner.status !== "T" || !owner.statements.every(isPlain)) return owner;
    if (!this.#sql(IF_UNTOUCHED).tags.includes("SELECT 1")) return owner;
    this.#sql("rollback");
    this.#owner = null;
    return null;
  }

  /**
   * Flyway records a migration on a second connection while the migration's transaction is still
   * open, which would deadlock here. That write joins the open transaction instead.
   */
  #isGuest(session: Session, statements: readonly string[]): boolean {
    const owner = this.#owner;
    if (owner === session || owner?.client !== session.client || owner.status !== "T") return false;
    const hasSaid = (form: RegExp) => session.statements.some((sql) => form.test(sql));
    if (!hasSaid(TRANSACTION_LOCK) || !hasSaid(FLYWAY_HISTORY)) return false;
    return !owner.statements.every(isPlain) && !statements.some((sql) => ENDS.test(sql));
  }

  #waits(exchange: Exchange, owner: Session): void {
    if (exchange.behind !== null) return;
    const [first] = exchange.statements;
    const behind = owner.statements.slice(-STATEMENTS_SHOWN).map(brief).join("; ");
    const description = `"${brief(first ?? "a statement")}" of ${exchange.session.client} waited for the transaction of ${owner.client}, "${behind}"`;
    exchange.behind = description;
    const gap = `runs one transaction at a time: ${description}`;
    // Real Postgres also waits for an advisory lock that another transaction holds.
    const lock = exchange.statements.find((sql) => BLOCKING_LOCK.test(sql));
    if (lock === undefined || !owner.statements.includes(lock)) this.#host.delayed(gap);
    this.#host.context.after(LONG_WAIT, () => {
      if (this.#waiting.includes(exchange)) this.#host.unsupported(gap);
    });
  }

  /** Switches the engine to this session and restores its settings. */
  #become(session: Session): void {
    if (this.#present === session) return;
    const before = this.#present?.settings ?? [];
    this.#present = session;
    if (before.length + session.settings.length === 0) return;
    this.#sql(["reset all", ...session.settings].join("; "));
  }

  #respond({ session, messages, statements, since, behind }: Exchange): void {
    const { context } = this.#host;
    const waited = context.now() - since;
    if (behind !== null && waited >= MIN_LOGGED_WAIT) {
      this.#host.print(`${behind}, for ${formatDuration(waited)}`);
    }
    const isGuest = this.#isGuest(session, statements);
    if (!isGuest) this.#become(session);
    if (session.status === "T" && this.#owner === null) this.#sql("begin");
    (isGuest ? this.#owner : session)?.statements.push(...statements);
    const own = messages.map((one) => withOwnNames(one, `s${session.id}.`));
    const { bytes, took } = this.#data.ask(this.#host, Buffer.concat(own));
    const answered = responseIn(bytes);
    session.status = answered.status;
    if (!isGuest) this.#owner = answered.status === "I" ? null : session;
    session.changes.push(...withoutIdleWrites(statements, answered.tags));
    session.writes += answered.tags.filter((tag) => WRITE_TAG.test(tag)).length;
    for (const sql of statements) {
      if (SETTING.test(sql)) session.settings.push(sql.replace(/;\s*$/, ""));
      const gap = this.#features.gapOf(session.id, sql, this.#sessions.size > 1);
      if (gap !== null) this.#host.unsupported(gap);
      const [, channel] = /^\s*listen\s+"?([^";\s]+)/i.exec(sql) ?? [];
      if (channel !== undefined) session.channels.add(channel);
    }
    if (answered.error !== null && MISSING_FEATURE.test(answered.error)) {
      this.#host.unsupported(`failed with: ${answered.error}`);
    }
    let after = RESPONSE_TIME + took;
    if (answered.status === "I") {
      if (session.writes > 0) {
        after += context.disk.syncDelay(context.now());
        if (!answered.tags.includes("ROLLBACK"))
          this.#host.committed(session.client, session.statements);
      }
      if (!answered.tags.includes("ROLLBACK")) this.#host.changed(session.changes);
      session.writes = 0;
      session.statements = [];
      session.changes = [];
    }
    this.#send(session, answered.bytes, after);
    for (const { channel, bytes: reported } of answered.notifications) {
      for (const one of this.#sessions)
        if (one.channels.has(channel)) this.#send(one, reported, after);
    }
  }
}

/** Includes SET statements, because they are replayed when the session resumes. */
function isPlain(sql: string): boolean {
  return SETTING.test(sql) || BEGINS.test(sql) || READS.test(sql.replace(COMMENT, ""));
}
