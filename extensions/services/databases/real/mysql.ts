/**
 * Real MySQL and MariaDB. Unless the scenario sets `password`, an unknown user is created on first use
 * and can log in with any password. Unless it sets `database`, so is an unknown database.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { ServiceSpec } from "../../../../src/scenario/applications/services-schema.ts";
import type { Flow } from "../../../../src/sim/index.ts";
import { type NativeProgram, OWN_FOLDER } from "../../../runtime/native/native-process.ts";
import { REJECTED } from "../../host/neighbors/rejections.ts";
import type { Row } from "../../host/neighbors/service-host.ts";
import { allRows, MYSQL_QUERIES } from "../all-rows.ts";
import { advanceSequences, MYSQL_SEQUENCES } from "../sequences.ts";
import { Admissions } from "./admission.ts";
import type { Channel } from "./channel.ts";
import { runInitScripts } from "./init-scripts.ts";
import {
  batchesOfScript,
  COM_QUERY,
  ERROR,
  HEADER,
  identifier,
  LOGIN_PREFIX,
  literal,
  MysqlSession,
  mysqlPacket,
  OK,
  packetOf,
  parseOk,
} from "./mysql-session.ts";
import {
  type Gateway,
  type RunningServer,
  type ServerKind,
  type ServerSetup,
  SetupError,
  settingsOf,
} from "./server-kind.ts";

/** Small buffers and logs make a trial cheaper. Native asynchronous I/O would complete in real time. */
const COMMON = `--datadir=${OWN_FOLDER} --socket= --bind-address=0.0.0.0 --innodb-use-native-aio=0 --innodb-buffer-pool-size=32M`;
const MARIADB_OPTIONS = `${COMMON} --innodb-log-file-size=4M --character-set-server=utf8mb4`;
const MYSQL_OPTIONS = `${COMMON} --innodb-redo-log-capacity=8M --loose-mysqlx=OFF --performance-schema=OFF --tls-version= --auto-generate-certs=OFF`;

function programOf(
  { executable }: ServerSetup,
  options: string,
  more: readonly string[],
): NativeProgram {
  // Both seed their random numbers from the cycle counter, and calibrate it at startup.
  return {
    command: [executable, "--no-defaults", ...options.split(" "), ...more],
    cyclesTakeTime: true,
  };
}

function scenarioOptions({ spec, port }: ServerSetup): string[] {
  const settings = settingsOf(spec, "ON", "OFF").map(([name, value]) => `--${name}=${value}`);
  return [`--port=${port}`, ...settings];
}

export const MYSQL: ServerKind = {
  title: "MySQL",
  executables: ["mysqld"],
  folders: () => ["/usr/sbin"],
  versionPattern: /^(?!.*MariaDB).* Ver (\d[\d.]*)/,
  installHint:
    "mysql-server from conda-forge or from your distribution. For MariaDB, write mariadb instead",
  dependsOnAddresses: true,
  buildTemplate(setup, builder) {
    builder.simulate(programOf(setup, MYSQL_OPTIONS, ["--initialize-insecure"]));
  },
  program: (setup) => programOf(setup, MYSQL_OPTIONS, scenarioOptions(setup)),
  gateway: ({ spec }, server) => new MysqlGateway(spec, server),
};

export const MARIADB: ServerKind = {
  title: "MariaDB",
  executables: ["mariadbd"],
  folders: () => ["/usr/sbin"],
  versionPattern: / Ver (\d[\d.]*)-MariaDB/,
  installHint: "apt install mariadb-server-core",
  dependsOnAddresses: true,
  buildTemplate(setup, builder) {
    const input = join(builder.folder, "../bootstrap.sql");
    writeFileSync(input, bootstrapScript(setup.executable));
    builder.simulate({ ...programOf(setup, MARIADB_OPTIONS, ["--bootstrap"]), input });
  },
  program: (setup) => programOf(setup, MARIADB_OPTIONS, scenarioOptions(setup)),
  gateway: ({ spec }, server) => new MysqlGateway(spec, server),
};

/** The input that mariadb-install-db gives the server, without the help texts and the sys schema. */
function bootstrapScript(executable: string): string {
  const prefixes = [
    "mariadb/mariadb",
    "mysql/mariadb",
    "mysql/mysql",
    "mariadb/mysql",
    "mariadb",
    "mysql",
  ];
  const share = join(dirname(executable), "../share");
  const prefix = prefixes.find((one) => existsSync(join(share, `${one}_system_tables.sql`)));
  if (prefix === undefined) throw new SetupError(`MariaDB's system tables are not in ${share}`);
  const parts = ["system_tables", "performance_tables", "system_tables_data"].map((name) =>
    readFileSync(join(share, `${prefix}_${name}.sql`), "utf8"),
  );
  const start = [
    "create database if not exists mysql;",
    "use mysql;",
    "SET @auth_root_socket=NULL;",
  ];
  return [...start, ...parts].join("\n");
}

/** The database in which init scripts start if the scenario names none. */
const INITIAL = "trial_initial";
const [CLIENT_CONNECT_WITH_DB, CLIENT_COMPRESS, CLIENT_ZSTD] = [0x8, 0x20, 1 << 26];

/** ER_UNKNOWN_ERROR, whose number is 1105. It fails the statement, and leaves its transaction open. */
const REJECTION = packetOf(1, Buffer.of(ERROR, 0x51, 0x04), Buffer.from(`#HY000${REJECTED}`));

class MysqlGateway implements Gateway {
  readonly #spec: ServiceSpec;
  readonly #server: RunningServer;
  /** True for a user whose account has no password. */
  readonly #admissions = new Admissions<boolean>();

  constructor(spec: ServiceSpec, server: RunningServer) {
    this.#spec = spec;
    this.#server = server;
  }

  *initialize(): Flow<void> {
    const { user = "root", password, database = INITIAL } = this.#spec;
    const admin = yield* MysqlSession.open(this.#server);
    yield* admin.query(`create database ${identifier(database)}; use ${identifier(database)}`);
    // Without any account for other hosts, the server rejects them before the handshake.
    for (const name of new Set(["root", user])) yield* createUser(admin, name, password ?? "");
    yield* runInitScripts(this.#spec, function* (text) {
      yield* admin.query(`use ${identifier(database)}`);
      for (const batch of batchesOfScript(text)) yield* admin.query(batch);
    });
    if (database === INITIAL) {
      if ((yield* admin.query(`show tables from ${INITIAL}`)).length > 0) {
        throw new SetupError(
          "the init scripts create tables without selecting a database: set database, or start them with USE",
        );
      }
      yield* admin.query(`drop database ${INITIAL}`);
    }
    // The setup must survive a power loss whatever the scenario configures.
    yield* admin.query("flush engine logs");
    admin.close();
  }

  *rows(): Flow<Row[]> {
    const admin = yield* MysqlSession.open(this.#server);
    const rows = yield* allRows(MYSQL_QUERIES, (sql) => admin.query(sql));
    admin.close();
    return rows;
  }

  *advanceSequences(): Flow<void> {
    const admin = yield* MysqlSession.open(this.#server);
    yield* advanceSequences(MYSQL_SEQUENCES, (sql) => admin.query(sql));
    admin.close();
  }

  *serve(client: Channel, from: string): Flow<void> {
    const server = this.#server.connectAsClient();
    try {
      client.write(withoutCompression(yield* server.read(mysqlPacket)));
      const response = yield* client.read(mysqlPacket);
      const { user, database, withoutPassword } = parseLogin(response);
      const isOpen = yield* this.#admissions.admit([user, database], () =>
        this.#provide(user, database),
      );
      server.write(isOpen ? withoutPassword : response);
      const commits = new Commits((statements) => {
        this.#server.host.committed(from, statements);
        this.#server.host.changed(statements);
      });
      let isLoggingIn = true;
      client.pipe(server, mysqlPacket, (packet) => {
        const sequence = packet[3] as number;
        isLoggingIn &&= sequence > 0;
        // The server may ask for the password again, for another plugin.
        if (isLoggingIn && isOpen) return packetOf(sequence);
        const sql = commits.statementOf(packet);
        if (sql === null || !this.#server.host.rejects(sql)) return commits.request(packet);
        client.write(REJECTION);
        return null;
      });
      server.pipe(client, mysqlPacket, (packet) => commits.response(packet));
    } catch (error) {
      server.close();
      throw error;
    }
  }

  /** Creates the user and the database where the scenario allows it. Returns true if any password will do. */
  *#provide(user: string, database: string): Flow<boolean> {
    const admin = yield* MysqlSession.open(this.#server);
    if (database !== "" && this.#spec.database === undefined) {
      const databases = yield* admin.query("show databases");
      if (!databases.includes(database))
        yield* admin.query(`create database ${identifier(database)}`);
    }
    const lengths = yield* admin.query(
      `select length(authentication_string) from mysql.user where user = ${literal(user)} and host = '%'`,
    );
    const isLenient = this.#spec.password === undefined && user !== "";
    if (isLenient && lengths.length === 0) yield* createUser(admin, user, "");
    admin.close();
    return isLenient && lengths.every((length) => length === "0");
  }
}

function* createUser(admin: MysqlSession, user: string, password: string): Flow<void> {
  const account = `${literal(user)}@'%'`;
  yield* admin.query(`create user ${account} identified by ${literal(password)}`);
  yield* admin.query(`grant all on *.* to ${account} with grant option`);
}

/** Removes compression from the server's greeting, because it would hide the packets from the gateway. */
function withoutCompression(greeting: Buffer): Buffer {
  // The flags follow the version, the connection ID and the start of the challenge, in two halves.
  const lower = greeting.indexOf(0, HEADER + 1) + 14;
  const upper = lower + 5;
  if (greeting[HEADER] !== 10 || upper + 2 > greeting.length) return greeting;
  greeting.writeUInt16LE(greeting.readUInt16LE(lower) & ~CLIENT_COMPRESS, lower);
  greeting.writeUInt16LE(greeting.readUInt16LE(upper) & ~(CLIENT_ZSTD >>> 16), upper);
  return greeting;
}

function parseLogin(packet: Buffer): { user: string; database: string; withoutPassword: Buffer } {
  const userEnd = packet.indexOf(0, HEADER + LOGIN_PREFIX);
  if (userEnd < 0) throw new SetupError("its login is incomplete, or uses TLS");
  const rest = packet.subarray(userEnd + 2 + (packet[userEnd + 1] ?? 0));
  const hasDatabase = (packet.readUInt32LE(HEADER) & CLIENT_CONNECT_WITH_DB) !== 0;
  return {
    user: packet.toString("utf8", HEADER + LOGIN_PREFIX, userEnd),
    database: hasDatabase ? rest.toString("utf8", 0, Math.max(0, rest.indexOf(0))) : "",
    withoutPassword: packetOf(
      packet[3] as number,
      packet.subarray(HEADER, userEnd + 1),
      Buffer.of(0),
      rest,
    ),
  };
}

const [COM_PREPARE, COM_EXECUTE, COM_SEND_DATA, COM_CLOSE, COM_RESET] = [
  0x16, 0x17, 0x18, 0x19, 0x1f,
];
const IN_TRANSACTION = 0x1;

/** MySQL 8 puts a count of attributes, 0 and 1, before the text of a query. */
function textOf(request: Buffer): string {
  return request.toString("utf8", HEADER + 1).replace("\0\x01", "");
}

/** Watches one connection for transactions that write and commit. */
class Commits {
  readonly #report: (statements: readonly string[]) => void;
  readonly #prepared = new Map<number, string>();
  /** The commands that await the first packet of their response. */
  readonly #pending: Buffer[] = [];
  #writes: string[] = [];

  constructor(report: (statements: readonly string[]) => void) {
    this.#report = report;
  }

  /** Returns null unless the packet executes a statement. */
  statementOf(packet: Buffer): string | null {
    const command = packet[3] === 0 ? packet[HEADER] : null;
    if (command === COM_QUERY) return textOf(packet);
    if (command !== COM_EXECUTE) return null;
    return this.#prepared.get(packet.readUInt32LE(HEADER + 1)) ?? "a statement";
  }

  request(packet: Buffer): Buffer {
    const command = packet[HEADER];
    if (packet[3] === 0 && command !== COM_SEND_DATA && command !== COM_CLOSE)
      this.#pending.push(packet);
    return packet;
  }

  response(packet: Buffer): Buffer {
    const request = packet[3] === 1 ? this.#pending.shift() : undefined;
    if (request === undefined || packet[HEADER] !== OK) return packet;
    const command = request[HEADER];
    const sql = this.statementOf(request);
    if (sql !== null) this.#completed(sql, packet);
    else if (command === COM_PREPARE)
      this.#prepared.set(packet.readUInt32LE(HEADER + 1), textOf(request));
    else if (command === COM_RESET) this.#writes = [];
    return packet;
  }

  #completed(sql: string, ok: Buffer): void {
    const { affectedRows, status } = parseOk(ok);
    if (affectedRows > 0) this.#writes.push(sql);
    if (status & IN_TRANSACTION) return;
    if (this.#writes.length > 0 && !/^\s*rollback\b/i.test(sql)) this.#report(this.#writes);
    this.#writes = [];
  }
}
