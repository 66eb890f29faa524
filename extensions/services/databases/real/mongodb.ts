/**
 * Real MongoDB, as a replica set with one member, because transactions and change streams need one.
 * Unless the scenario sets `password`, the server has no users, and the gateway accepts any login.
 */
import type { Login } from "../../../../src/cluster/wire/wire-login.ts";
import type { ServiceSpec } from "../../../../src/scenario/applications/services-schema.ts";
import { type Flow, MILLISECOND } from "../../../../src/sim/index.ts";
import { type NativeProgram, OWN_FOLDER } from "../../../runtime/native/native-process.ts";
import { REJECTED } from "../../host/neighbors/rejections.ts";
import type { Row } from "../../host/neighbors/service-host.ts";
import { MongoChanges } from "../mongodb-changes.ts";
import { mongoLogin } from "../mongodb-login.ts";
import { type BsonDocument, decodeBson, encodeBson, int32 } from "./bson.ts";
import type { Channel, Framing } from "./channel.ts";
import {
  type Gateway,
  type LocalServer,
  type RunningServer,
  type ServerKind,
  type ServerSetup,
  SetupError,
  settingsOf,
} from "./server-kind.ts";

const OPTIONS = [
  `--dbpath ${OWN_FOLDER} --bind_ip 127.0.0.1 --nounixsocket --replSet rs0`,
  // Compression would hide the commands from the gateway.
  "--networkMessageCompressors disabled",
  // The rest only make a trial cheaper.
  "--oplogSize 50 --wiredTigerCacheSizeGB 0.25 --wiredTigerEngineConfigString log=(file_max=2MB,prealloc=false)",
  "--setParameter diagnosticDataCollectionEnabled=false --setParameter shutdownTimeoutMillisForSignaledShutdown=0",
].flatMap((line) => line.split(" "));

function programOf({ executable, port }: ServerSetup, more: readonly string[]): NativeProgram {
  return { command: [executable, ...OPTIONS, "--port", String(port), ...more] };
}

/** Drivers connect to the address under which the replica set lists its member. */
const addressOf = ({ machine, port }: ServerSetup) => `${machine}:${port}`;

export const MONGODB: ServerKind = {
  title: "MongoDB",
  executables: ["mongod"],
  versionPattern: /db version v(\d[\d.]*)/,
  installHint: "mongodb from conda-forge",
  dependsOnAddresses: true,
  templateKey: addressOf,
  buildTemplate(setup, builder) {
    builder.simulate(programOf(setup, []), function* (server) {
      const admin = server.connectLocally();
      const members = [{ _id: 0, host: addressOf(setup) }];
      yield* run(admin, { replSetInitiate: { _id: "rs0", members } });
      yield* awaitPrimary(server, admin);
      admin.close();
    });
  },
  // A replica set with access control requires a key for its members, even if it has only one.
  files: () => ({ "members.key": "kafkatrial" }),
  program(setup) {
    const { spec } = setup;
    const access = spec.password === undefined ? [] : ["--keyFile", "members.key"];
    const settings = settingsOf(spec, "true", "false").map(
      ([name, value]) => `--setParameter=${name}=${value}`,
    );
    return programOf(setup, [...access, ...settings]);
  },
  gateway: ({ spec }, server) => new MongoGateway(spec, server),
};

const OP_MSG = 2013;
/** An OP_MSG has a 16-byte header and 4 bytes of flags before its sections. */
const SECTIONS = 20;
const WRITES = /^(insert|update|delete|findAndModify|bulkWrite)$/i;

const mongoMessage: Framing = (bytes) =>
  bytes.length < 4 ? Number.POSITIVE_INFINITY : bytes.readInt32LE(0);

function messageOf(responseTo: number, body: BsonDocument): Buffer {
  const bson = encodeBson(body);
  const header = [SECTIONS + 1 + bson.length, 0, responseTo, OP_MSG, 0].map(int32);
  return Buffer.concat([...header, Buffer.of(0), bson]);
}

/** Returns the body of an OP_MSG. Any other message, or a malformed one, is left to the server. */
function bodyOf(message: Buffer, isDeep = false): BsonDocument {
  try {
    if (message.readInt32LE(12) !== OP_MSG) return {};
    let at = SECTIONS;
    while (message[at] === 1) at += 1 + message.readUInt32LE(at + 1);
    return decodeBson(message.subarray(at + 1), isDeep);
  } catch (error) {
    if (error instanceof RangeError) return {};
    throw error;
  }
}

/** Throws SetupError if the command fails. */
function* run(
  channel: Channel,
  command: BsonDocument,
  database = "admin",
  isDeep = false,
): Flow<BsonDocument> {
  channel.write(messageOf(0, { ...command, $db: database }));
  const reply = bodyOf(yield* channel.read(mongoMessage), isDeep);
  if (reply["ok"] !== 1)
    throw new SetupError(`${Object.keys(command)[0]} failed: ${reply["errmsg"]}`);
  return reply;
}

/** Returns the first batch of a command's cursor. A batch holds 16 MB, which is more than a trial writes. */
function* documentsOf(
  channel: Channel,
  command: BsonDocument,
  database: string,
): Flow<BsonDocument[]> {
  const { cursor } = yield* run(channel, command, database, true);
  const { firstBatch, id } = cursor as BsonDocument;
  if (id !== 0) throw new SetupError(`a collection of ${database} is larger than 16 MB`);
  return firstBatch as BsonDocument[];
}

function* awaitPrimary({ context }: LocalServer, admin: Channel): Flow<void> {
  while ((yield* run(admin, { hello: 1 }))["isWritablePrimary"] !== true) {
    yield* context.sleep(50 * MILLISECOND);
  }
}

class MongoGateway implements Gateway {
  readonly #spec: ServiceSpec;
  readonly #server: RunningServer;

  constructor(spec: ServiceSpec, server: RunningServer) {
    this.#spec = spec;
    this.#server = server;
  }

  /** Without users, the server lets a local client create one. */
  *initialize(): Flow<void> {
    const { user = "root", password, database = "admin" } = this.#spec;
    const admin = this.#server.connectLocally();
    yield* awaitPrimary(this.#server, admin);
    if (password !== undefined) {
      const roles = [{ role: "root", db: "admin" }];
      yield* run(admin, { createUser: user, pwd: password, roles }, database);
    }
    admin.close();
  }

  *rows(): Flow<Row[]> {
    const admin = this.#server.connectLocally();
    yield* awaitPrimary(this.#server, admin);
    const rows: Row[] = [];
    const { databases } = yield* run(admin, { listDatabases: 1, nameOnly: true }, "admin", true);
    for (const { name } of databases as { name: string }[]) {
      if (/^(admin|config|local)$/.test(name)) continue;
      for (const collection of yield* documentsOf(
        admin,
        { listCollections: 1, nameOnly: true },
        name,
      )) {
        const table = String(collection["name"]);
        for (const columns of yield* documentsOf(admin, { find: table, batchSize: 1e9 }, name))
          rows.push({ table, columns });
      }
    }
    admin.close();
    return rows;
  }

  *serve(client: Channel, from: string): Flow<void> {
    const { host } = this.#server;
    const server = this.#server.connectAsClient();
    /** Descriptions of the requests that commit a write, by request ID. */
    const writes = new Map<number, string>();
    const commands = new Map<number, BsonDocument>();
    const changes = new MongoChanges(host);
    let login: Login = () => null;
    client.pipe(server, mongoMessage, (request) => {
      const command = bodyOf(request);
      const [name = ""] = Object.keys(command);
      if (name.startsWith("sasl") && this.#spec.password === undefined) {
        if (name === "saslStart") login = mongoLogin(String(command["mechanism"]), host, from);
        client.write(messageOf(request.readInt32LE(4), saslReply(login, command)));
        return null;
      }
      const commits =
        command["autocommit"] === false ? name === "commitTransaction" : WRITES.test(name);
      if (commits && host.rejects(`${name} ${command[name]}`)) {
        client.write(messageOf(request.readInt32LE(4), { ok: 0, code: 1, errmsg: REJECTED }));
        return null;
      }
      if (commits || command["autocommit"] === false) commands.set(request.readInt32LE(4), command);
      if (commits) writes.set(request.readInt32LE(4), `${name} ${command[name]}`);
      return request;
    });
    server.pipe(client, mongoMessage, (response) => {
      const command = commands.get(response.readInt32LE(8));
      if (command !== undefined) changes.replied(command, bodyOf(response));
      commands.delete(response.readInt32LE(8));
      const write = writes.get(response.readInt32LE(8));
      if (write === undefined) return response;
      writes.delete(response.readInt32LE(8));
      const reply = bodyOf(response);
      if (reply["ok"] === 1 && reply["n"] !== 0) host.committed(from, write);
      return response;
    });
  }
}

function saslReply(login: Login, command: BsonDocument): BsonDocument {
  const { payload: received } = command;
  const payload = received instanceof Uint8Array ? login(received) : null;
  if (payload === null) return { ok: 0, code: 18, errmsg: "Authentication failed." };
  return {
    ok: 1,
    conversationId: 1,
    done: "saslContinue" in command || payload.length === 0,
    payload,
  };
}
