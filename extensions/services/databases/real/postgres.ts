/**
 * Real Postgres. Unless the scenario sets `password`, any user can log in, and is created on first use.
 * Unless it sets `database`, any database can be opened, and starts with what the init scripts created.
 */
import { existsSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import type { ServiceSpec } from "../../../../src/scenario/applications/services-schema.ts";
import { type Flow, MILLISECOND } from "../../../../src/sim/index.ts";
import { OWN_FOLDER } from "../../../runtime/native/native-process.ts";
import type { Row } from "../../host/neighbors/service-host.ts";
import { allRows, POSTGRES_QUERIES } from "../all-rows.ts";
import {
  CANCEL_REQUEST,
  GSS_REQUEST,
  parametersOf,
  SSL_REQUEST,
  startupOf,
} from "../postgres-messages.ts";
import { advanceSequences, POSTGRES_SEQUENCES } from "../sequences.ts";
import { Admissions } from "./admission.ts";
import type { Channel, Framing } from "./channel.ts";
import { runInitScripts } from "./init-scripts.ts";
import { PostgresCommits, WITH_DEBUG_NOTICES } from "./postgres-commits.ts";
import {
  identifier,
  literal,
  PostgresError,
  PostgresSession,
  typedMessage,
} from "./postgres-session.ts";
import { stepsOfScript } from "./psql-script.ts";
import { type Gateway, type RunningServer, type ServerKind, settingsOf } from "./server-kind.ts";

const DEBIAN_FOLDER = "/usr/lib/postgresql";
const ADMIN = "postgres";
/** The database in which init scripts start if the scenario names none. */
const INITIAL = "trial_initial";
const STARTING_UP = "57P03";

const INITDB = `-D ${OWN_FOLDER} -U ${ADMIN} -A trust -E UTF8 --locale=C.UTF-8 --no-sync --wal-segsize=1`;
const SETTINGS = {
  listen_addresses: "0.0.0.0",
  unix_socket_directories: "",
  // Parallel trials of one seed would pick the same names in /dev/shm.
  dynamic_shared_memory_type: "mmap",
  // The rest only make a trial cheaper.
  shared_buffers: "16MB",
  max_files_per_process: "200",
  wal_init_zero: "off",
  jit: "off",
};

export const POSTGRES: ServerKind = {
  title: "Postgres",
  executables: ["postgres"],
  folders: () =>
    (existsSync(DEBIAN_FOLDER) ? readdirSync(DEBIAN_FOLDER) : [])
      .sort((a, b) => Number(b) - Number(a))
      .map((version) => join(DEBIAN_FOLDER, version, "bin")),
  versionPattern: /\(PostgreSQL\) (\d[\d.]*)/,
  installHint: "apt install postgresql, or postgresql from conda-forge",
  stopSignal: "SIGINT",
  buildTemplate({ executable }, builder) {
    builder.runInstaller([join(dirname(executable), "initdb"), ...INITDB.split(" ")]);
  },
  files({ spec }) {
    const method = spec.password === undefined ? "trust" : "scram-sha-256";
    const rules = ["all", "replication"].map((database) => `host ${database} all all ${method}\n`);
    return { "pg_hba.conf": `host all all 127.0.0.1/32 trust\n${rules.join("")}` };
  },
  program({ executable, spec, port }) {
    const settings = [...Object.entries({ ...SETTINGS, port }), ...settingsOf(spec, "on", "off")];
    const options = settings.flatMap(([name, value]) => ["-c", `${name}=${value}`]);
    return { command: [executable, "-D", OWN_FOLDER, ...options] };
  },
  gateway: ({ spec }, server, opened) => new PostgresGateway(spec, server, opened),
};

const startupMessage: Framing = (bytes) =>
  bytes.length < 4 ? Number.POSITIVE_INFINITY : bytes.readInt32BE(0);

class PostgresGateway implements Gateway {
  readonly #spec: ServiceSpec;
  readonly #server: RunningServer;
  readonly #opened: string[];
  readonly #admissions = new Admissions<string>();

  constructor(spec: ServiceSpec, server: RunningServer, opened: string[]) {
    this.#spec = spec;
    this.#server = server;
    this.#opened = opened;
  }

  *initialize(): Flow<void> {
    const { user = ADMIN, password, database = INITIAL } = this.#spec;
    const admin = yield* this.#awaitStartup();
    // Renaming the default database is much cheaper than creating one.
    if (database !== "postgres") {
      yield* admin.query(`alter database postgres rename to ${identifier(database)}`);
    }
    if (user !== ADMIN) yield* admin.query(`create role ${identifier(user)} superuser login`);
    if (password !== undefined) {
      yield* admin.query("set password_encryption = 'scram-sha-256'");
      yield* admin.query(`alter role ${identifier(user)} password ${literal(password)}`);
    }
    admin.close();
    yield* runInitScripts(this.#spec, (text) => this.#runScript(text, user, database));
  }

  *rows(): Flow<Row[]> {
    const rows: Row[][] = [];
    for (const database of this.#opened) {
      const session = yield* PostgresSession.open(this.#server, ADMIN, database);
      rows.push(yield* allRows(POSTGRES_QUERIES, (sql) => session.query(sql)));
      session.close();
    }
    return rows.flat();
  }

  /** A database that an application opens later starts as a copy of the initial one. */
  *advanceSequences(): Flow<void> {
    const admin = yield* PostgresSession.open(this.#server, ADMIN, "template1");
    const databases = yield* admin.query("select datname from pg_database where not datistemplate");
    admin.close();
    for (const database of databases) {
      const session = yield* PostgresSession.open(this.#server, ADMIN, database);
      yield* advanceSequences(POSTGRES_SEQUENCES, (sql) => session.query(sql));
      session.close();
    }
  }

  *#awaitStartup(): Flow<PostgresSession> {
    for (;;) {
      yield* this.#server.context.sleep(20 * MILLISECOND);
      try {
        return yield* PostgresSession.open(this.#server, ADMIN, "template1");
      } catch (error) {
        if (!(error instanceof PostgresError && error.code === STARTING_UP)) throw error;
      }
    }
  }

  *#runScript(text: string, firstUser: string, firstDatabase: string): Flow<void> {
    let user = firstUser;
    let session = yield* PostgresSession.open(this.#server, user, firstDatabase);
    for (const step of stepsOfScript(text)) {
      if (step.kind === "sql") yield* session.query(step.sql, step.data);
      else if (step.kind === "generate") {
        for (const sql of yield* session.query(step.sql)) yield* session.query(sql);
      } else {
        session.close();
        user = step.user ?? user;
        yield* this.#provide(user, step.database, false);
        session = yield* PostgresSession.open(this.#server, user, step.database);
      }
    }
    session.close();
  }

  *serve(client: Channel, from: string): Flow<void> {
    let startup = yield* this.#readStartup(client, from);
    try {
      if (startup.length > 8 && startup.readInt32BE(4) !== CANCEL_REQUEST) {
        startup = yield* this.#admit(startup, from);
      }
    } catch (error) {
      // For example, the server is still recovering. The client would get the same response.
      if (!(error instanceof PostgresError)) throw error;
      client.write(error.response);
      client.close();
      return;
    }
    const server = this.#server.connectAsClient();
    const commits = new PostgresCommits(this.#server.host, from);
    server.write(startup);
    client.pipe(server, typedMessage, (request) => commits.request(request));
    server.pipe(
      client,
      typedMessage,
      (response) => commits.response(response),
      () => commits.hasFlushedEarly,
    );
  }

  /** The server has no TLS. JavaScript clients in a trial only pretend to encrypt, so they may continue. */
  *#readStartup(client: Channel, from: string): Flow<Buffer> {
    for (;;) {
      const first = yield* client.read(startupMessage);
      const code = first.length === 8 ? first.readInt32BE(4) : 0;
      if (code !== SSL_REQUEST && code !== GSS_REQUEST) return first;
      const pretends = code === SSL_REQUEST && !this.#server.host.encrypts(from);
      client.write(Buffer.from(pretends ? "S" : "N"));
    }
  }

  /** Returns the startup message to pass on. */
  *#admit(startup: Buffer, from: string): Flow<Buffer> {
    const parameters = parametersOf(startup.subarray(8));
    const { user = "", database: wanted = user } = parameters;
    if (user === "") return startup;
    const isCheck = this.#server.host.applicationOf(from) === undefined;
    const database = yield* this.#admissions.admit([user, wanted, isCheck], () =>
      this.#provide(user, wanted || user, isCheck),
    );
    if (!isCheck && !this.#opened.includes(database)) this.#opened.push(database);
    return startupOf({ ...parameters, ...WITH_DEBUG_NOTICES, database });
  }

  /**
   * Creates the user and the database where the scenario allows it, and returns the database to open. A
   * check that names none gets the first one that an application opened.
   */
  *#provide(user: string, wanted: string, isCheck: boolean): Flow<string> {
    const { password, database: declared, init = [] } = this.#spec;
    const admin = yield* PostgresSession.open(this.#server, ADMIN, "template1");
    const roles = yield* admin.query("select rolname from pg_roles");
    const databases = yield* admin.query("select datname from pg_database");
    if (password === undefined && !roles.includes(user)) {
      yield* admin.query(`create role ${identifier(user)} superuser login`);
    }
    const isDefault = (wanted === user || wanted === "postgres") && !databases.includes(wanted);
    const database = isCheck && isDefault ? (declared ?? this.#opened[0] ?? wanted) : wanted;
    const name = identifier(database);
    if (!databases.includes(database) && (declared === undefined || database === "postgres")) {
      if (!databases.includes(INITIAL)) yield* admin.query(`create database ${name}`);
      else if (init.length > 0) yield* admin.query(`create database ${name} template ${INITIAL}`);
      else yield* admin.query(`alter database ${INITIAL} rename to ${name}`);
    }
    admin.close();
    return database;
  }
}
