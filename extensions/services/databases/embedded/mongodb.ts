/**
 * A simulated MongoDB server. It speaks the drivers' wire protocol and uses mingo, a JavaScript
 * implementation of MongoDB's queries, updates and aggregations.
 *
 * Writes survive a kill, as they do with MongoDB's journal. Change streams, text search and
 * geospatial queries are not supported.
 */

import type { SocketHandler, VirtualSocket } from "../../../../src/cluster/sockets.ts";
import type { Login } from "../../../../src/cluster/wire/wire-login.ts";
import { type Flow, MILLISECOND, type Process } from "../../../../src/sim/index.ts";
import { REJECTED } from "../../host/neighbors/rejections.ts";
import type { Row, ServiceData, ServiceHost } from "../../host/neighbors/service-host.ts";
import { MongoChanges } from "../mongodb-changes.ts";
import { mongoLogin } from "../mongodb-login.ts";
import { Catalog, MongoError } from "./mongodb-collections.ts";
import { HANDLERS, OK } from "./mongodb-commands.ts";
import {
  type Document,
  dated,
  mongoEngines,
  plain,
  type Request,
  requestOf,
  typed,
} from "./mongodb-documents.ts";
import { checkRequest, Unsupported } from "./mongodb-gaps.ts";
import { NumberTypes } from "./mongodb-numbers.ts";
import { Sessions } from "./mongodb-sessions.ts";

const STARTS_IN = 200 * MILLISECOND;
const RESPONSE_TIME = 200;
const DATA = "mongodb/WiredTiger";
const LARGEST = 48_000_000;
const WRITES = new Set(["insert", "update", "delete", "findAndModify", "findandmodify"]);

export class MongoData implements ServiceData {
  readonly #catalog = new Catalog((count) => this.#digits(count));
  #sessions = new Sessions(this.#catalog);
  readonly #numbers = new NumberTypes();
  #digits: (count: number) => string = () => "";

  constructor() {
    mongoEngines();
  }

  launch(host: ServiceHost): Process {
    const { context } = host;
    const { disk } = context;
    if (disk.cell<string>(DATA).read() === null) {
      this.#catalog.collections.clear();
      this.#sessions = new Sessions(this.#catalog);
    }
    disk.cell<string>(DATA).write("7");
    // Discard transactions that were still open when the previous process ended.
    this.#sessions.abortAll();
    this.#digits = (count) =>
      Array.from({ length: count }, () => context.random.below(16).toString(16)).join("");
    context.after(STARTS_IN, () => host.listen((socket, from) => this.#accept(host, socket, from)));
    host.offerRows(() => this.#rows(host));
    return {};
  }

  *#rows({ context }: ServiceHost): Flow<Row[]> {
    yield* context.sleep(RESPONSE_TIME);
    return [...this.#catalog.collections].flatMap(([name, { documents }]) =>
      documents.map((one) => ({
        table: name.replace(/^[^.]*\./, ""),
        columns: JSON.stringify(one),
      })),
    );
  }

  #accept(host: ServiceHost, socket: VirtualSocket, client: string): SocketHandler {
    const { context } = host;
    let rest: Buffer = Buffer.alloc(0);
    let login: Login = () => null;
    const changes = new MongoChanges(host);
    const isJava = host.encrypts(client);
    const replyTo = (name: string, request: Request): Document => {
      const { command } = request;
      if (/^(hello|ismaster)$/i.test(name)) return hello(`${context.name}:${host.port}`);
      if (host.rejects(`${name} ${command[name]}`)) {
        const { commitTransaction, ...session } = command;
        const abort = { ...request, command: { abortTransaction: 1, ...session } };
        if (commitTransaction !== undefined) this.#run(host, "abortTransaction", abort, isJava);
        return { ok: 0, code: 1, errmsg: REJECTED };
      }
      if (name === "saslStart") login = mongoLogin(String(command["mechanism"]), host, client);
      return name.startsWith("sasl")
        ? saslStep(login, command)
        : this.#run(host, name, request, isJava);
    };
    return {
      opened: () => undefined,
      finished: () => socket.end(),
      ended: () => socket.end(),
      received: (bytes) => {
        rest = Buffer.concat([rest, bytes]);
        while (rest.length >= 16 && rest.length >= rest.readInt32LE(0)) {
          const request = requestOf(rest.subarray(0, rest.readInt32LE(0)));
          const { command, answer: response } = request;
          rest = rest.subarray(rest.readInt32LE(0));
          const name = Object.keys(command)[0] as string;
          const reply = replyTo(name, request);
          changes.replied(command, reply);
          const commits =
            command["autocommit"] === false ? name === "commitTransaction" : WRITES.has(name);
          const isWritten = commits && reply["ok"] === 1;
          if (isWritten) host.committed(client, `${name} ${command[name]}`);
          const time = isWritten ? context.disk.syncDelay(context.now()) : 0;
          if (response !== null)
            context.after(RESPONSE_TIME + time, () => socket.write(response(reply)));
        }
      },
    };
  }

  #run(host: ServiceHost, name: string, request: Request, isJava: boolean): Document {
    const { context } = host;
    const { command } = request;
    const { random } = Math;
    // mingo uses Math.random for `$sample` and `$rand`.
    Math.random = () => (context.random.bits() >>> 0) / 2 ** 32;
    try {
      const now = context.wallMillis();
      const target = `${command["$db"]}.${command[name]}`;
      checkRequest(command);
      if (WRITES.has(name)) this.#numbers.learn(target, request.withNumberTypes());
      const reply = this.#sessions.run(command, now, WRITES.has(name), (catalog) => {
        // Drivers send this one during their handshake, and current servers reject it too.
        if (/^getlasterror$/i.test(name)) throw new MongoError(59, `no such command: '${name}'`);
        const handler = HANDLERS[name];
        if (handler === undefined) throw new Unsupported(`has no command ${name}`);
        catalog.collections.get(target)?.checkExpiry(now);
        return handler(catalog, dated(command, new Date(now)) as Document, target);
      });
      // JavaScript clients have only one type of number.
      return isJava ? this.#numbers.restore(target, command, reply) : reply;
    } catch (error) {
      const { code = 2, message, details } = error as MongoError;
      if (error instanceof Unsupported) host.unsupported(message);
      // mingo rejects both invalid requests and those that it does not implement.
      else if (!(error instanceof MongoError)) host.unsupported(`failed with: ${message}`);
      return { ok: 0, code, errmsg: message, codeName: "BadValue", ...details };
    } finally {
      Math.random = random;
    }
  }
}

function saslStep(login: Login, command: Document): Document {
  const { Binary } = mongoEngines().bson;
  const message = typed(command["payload"]);
  const response = message instanceof Binary ? login(message.value()) : null;
  if (response === null) return { ok: 0, code: 18, errmsg: "Authentication failed." };
  const done = "saslContinue" in command || response.length === 0;
  return { ...OK, conversationId: 1, done, payload: plain(new Binary(response)) };
}

const hello = (address: string): Document => ({
  ...OK,
  ismaster: true,
  isWritablePrimary: true,
  setName: "rs0",
  setVersion: 1,
  hosts: [address],
  me: address,
  primary: address,
  maxBsonObjectSize: 16_777_216,
  maxMessageSizeBytes: LARGEST,
  maxWriteBatchSize: 100_000,
  logicalSessionTimeoutMinutes: 30,
  minWireVersion: 0,
  maxWireVersion: 21,
  readOnly: false,
});
