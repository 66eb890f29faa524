/**
 * A simulated Redis server with the commands that clients and typical services need, in virtual
 * time.
 *
 * Redis by default saves to disk on graceful shutdown and rarely otherwise, so here a kill or a
 * power loss discards everything since the last shutdown. Stream consumer groups, clustering,
 * replicas and modules are not supported.
 */

import type { SocketHandler, VirtualSocket } from "../../../../src/cluster/sockets.ts";
import { bytesToText, textToBytes } from "../../../../src/protocol/bytes.ts";
import { type Flow, MILLISECOND, type Process } from "../../../../src/sim/index.ts";
import { REJECTED } from "../../host/neighbors/rejections.ts";
import type { ServiceData, ServiceHost, StoredKey } from "../../host/neighbors/service-host.ts";
import { allKeys } from "../all-keys.ts";
import {
  commandOf,
  LATER,
  OK,
  Push,
  RedisError,
  type Reply,
  Status,
  Table,
  written,
} from "../redis-protocol.ts";
import { writesDespiteEmptyReply } from "../redis-writes.ts";
import { COMMANDS, integer, matcher } from "./redis-commands.ts";
import { evaluate, Scripts } from "./redis-scripts.ts";
import { checkSignature, Unsupported } from "./redis-signatures.ts";
import { Store } from "./redis-store.ts";
import { streamReader } from "./redis-streams.ts";

const DATABASES = 16;
const STARTS_IN = 50 * MILLISECOND;
const RESPONSE_TIME = 50;
/** Read-only commands. */
const READS = new RegExp(
  "^(GET|MGET|H(GET|MGET|GETALL|LEN|KEYS|VALS|EXISTS)|L(LEN|RANGE|INDEX)|" +
    "S(MEMBERS|M?ISMEMBER|CARD|RANDMEMBER|INTER|DIFF|UNION)|" +
    "Z(SCORE|CARD|COUNT|RANGE|REVRANGE|RANK).*|EXISTS|TYPE|KEYS|SCAN|P?TTL|DBSIZE|STRLEN|LPOS|X(LEN|RANGE|REVRANGE))$",
);

interface Session {
  readonly client: string;
  readonly socket: VirtualSocket;
  readonly id: number;
  /** The selected database. */
  store: Store;
  /** Commands queued since MULTI, or null outside a transaction. */
  queue: string[][] | null;
  /** True if a command was rejected since MULTI. */
  isAborted: boolean;
  /** For each watched key, a function that returns whether it has changed. */
  readonly watched: (() => boolean)[];
  readonly channels: Set<string>;
  readonly patterns: Set<string>;
  open: boolean;
  /** The protocol version. */
  version: number;
  /** True while blocked on a reply. Later commands from the session wait too. */
  waits: boolean;
  /** Resumes processing buffered input. */
  proceed: () => void;
}

/** A session blocked on a command such as BLPOP. */
interface Blocked {
  readonly session: Session;
  readonly attempt: () => Reply;
}

export class RedisData implements ServiceData {
  /** The data saved by the last graceful shutdown. */
  #saved: readonly Store[] | null = null;

  launch(host: ServiceHost): Process {
    const { context } = host;
    const newStore = () =>
      new Store(
        () => context.wallMillis(),
        () => context.random,
      );
    const stores = this.#saved ?? Array.from({ length: DATABASES }, newStore);
    this.#saved = null;
    const server = new Server(host, stores);
    context.after(STARTS_IN, () => server.begin());
    return {
      shutdown: () => {
        this.#saved = stores;
        context.exit();
      },
    };
  }
}

/** A blocked client keeps waiting if its key gets a value of another type. */
function unlessWrongType(attempt: () => Reply): Reply {
  try {
    return attempt();
  } catch (error) {
    if (error instanceof RedisError) return null;
    throw error;
  }
}

class Server {
  readonly #host: ServiceHost;
  readonly #stores: readonly Store[];
  readonly #sessions = new Set<Session>();
  readonly #scripts = new Scripts();
  #blocked: Blocked[] = [];
  #next = 1;

  constructor(host: ServiceHost, stores: readonly Store[]) {
    this.#host = host;
    this.#stores = stores;
  }

  begin(): void {
    this.#host.listen((socket, from) => this.#accept(socket, from));
    this.#host.offerKeys(() => this.#keys());
  }

  *#keys(): Flow<StoredKey[]> {
    const { context } = this.#host;
    const databases: StoredKey[][] = [];
    for (const store of this.#stores) {
      const keys = yield* allKeys(function* (name, ...args) {
        yield* context.sleep(RESPONSE_TIME);
        return written(COMMANDS[name]?.(store, ...args) ?? null, 2);
      });
      databases.push(keys);
    }
    return databases.flat();
  }

  #accept(socket: VirtualSocket, client: string): SocketHandler {
    const session: Session = {
      client,
      socket,
      id: this.#next++,
      store: this.#stores[0] as Store,
      queue: null,
      isAborted: false,
      watched: [],
      channels: new Set(),
      patterns: new Set(),
      open: true,
      version: 2,
      waits: false,
      proceed: () => {
        for (let next = commandOf(text); next !== null && !session.waits; next = commandOf(text)) {
          text = next.rest;
          if (next.args.length > 0) this.#received(session, next.args);
        }
      },
    };
    this.#sessions.add(session);
    let text = "";
    const ended = () => {
      session.open = false;
      this.#sessions.delete(session);
      socket.end();
    };
    return {
      opened: () => undefined,
      finished: ended,
      ended,
      received: (bytes) => {
        text += bytesToText(bytes);
        session.proceed();
      },
    };
  }

  #send(session: Session, reply: Reply): void {
    this.#host.context.after(RESPONSE_TIME, () => {
      if (session.open) session.socket.write(textToBytes(written(reply, session.version)));
    });
  }

  #received(session: Session, args: string[]): void {
    const name = (args[0] as string).toUpperCase();
    const isSubscribed = session.channels.size + session.patterns.size > 0 && session.version < 3;
    if (isSubscribed && name === "PING") {
      this.#send(session, ["pong", args[1] ?? ""]);
      return;
    }
    if (this.#host.rejects(name.startsWith("EVAL") ? null : name)) {
      session.isAborted = true;
      this.#send(session, new RedisError(`ERR ${REJECTED}`));
      return;
    }
    if (session.queue !== null && !["EXEC", "DISCARD", "MULTI", "WATCH"].includes(name)) {
      session.queue.push(args);
      this.#send(session, new Status("QUEUED"));
      return;
    }
    const reply = this.#run(session, args);
    if (reply !== LATER) this.#send(session, reply as Reply);
    this.#wake();
  }

  /** Runs a command for a script: it never blocks, and errors are thrown. */
  #atOnce(session: Session, args: readonly string[]): Reply {
    if (/^(EVAL|SCRIPT|MULTI|EXEC|P?(UN)?SUBSCRIBE)/.test(args[0] ?? "")) {
      throw new RedisError("ERR This Redis command is not allowed from script");
    }
    const reply = this.#run({ ...session, version: 2, open: false }, args);
    if (reply instanceof RedisError) throw reply;
    return reply as Reply;
  }

  /** Runs a command and returns errors as replies. */
  #run(session: Session, args: readonly string[]): Reply | typeof LATER {
    const [first = "", ...rest] = args;
    const name = first.toUpperCase();
    try {
      checkSignature(name, rest);
      const own = this.#own(session, name, rest);
      return own === undefined ? this.#command(session, name, rest) : own;
    } catch (error) {
      if (error instanceof Unsupported) this.#host.unsupported(error.message);
      if (error instanceof RedisError) return error;
      throw error;
    }
  }

  #command({ client, store }: Session, name: string, args: readonly string[]): Reply {
    const command = COMMANDS[name];
    if (command === undefined) throw new Unsupported(`has no command ${name}`);
    const reply = command(store, ...args);
    if (!READS.test(name)) this.#host.wroteKey(client, [name, ...args]);
    const isEmpty = reply === null || reply === 0;
    if (!READS.test(name) && (!isEmpty || writesDespiteEmptyReply([name, ...args])))
      this.#host.committed(client, `${name} ${args[0] ?? ""}`);
    return reply;
  }

  /** Handles connection commands. Returns undefined for data commands. */
  #own(session: Session, name: string, args: string[]): Reply | typeof LATER | undefined {
    switch (name) {
      case "PING":
        return args[0] ?? new Status("PONG");
      case "ECHO":
        return args[0] ?? "";
      case "HELLO":
        session.version = Number(args[0] ?? 2);
        return new Table([
          "server",
          "redis",
          "version",
          "7.4.0",
          "proto",
          session.version,
          "id",
          session.id,
        ]);
      case "INFO":
        return "# Server\r\nredis_version:7.4.0\r\nredis_mode:standalone\r\nloading:0\r\nrole:master\r\n";
      case "CLIENT":
        if (/^maint/i.test(args[0] ?? ""))
          throw new RedisError(`ERR unknown subcommand '${args[0]}'`);
        return /^id$/i.test(args[0] ?? "") ? session.id : OK;

      case "TIME":
        return [
          String(Math.floor(session.store.now / 1000)),
          String((session.store.now % 1000) * 1000),
        ];
      case "QUIT":
        this.#host.context.after(RESPONSE_TIME + 1, () => session.socket.finish());
        return OK;
      case "SELECT": {
        const store = this.#stores[integer(args[0])];
        if (store === undefined) throw new RedisError("ERR DB index is out of range");
        session.store = store;
        return OK;
      }
      case "FLUSHALL":
        for (const store of this.#stores) store.clear();
        return OK;
      case "AUTH":
      case "READONLY":
        return OK;
      case "EVAL":
      case "EVALSHA":
      case "SCRIPT":
        return evaluate(this.#scripts, name, args, (own, rest) =>
          this.#atOnce(session, [own, ...rest]),
        );
      default: {
        const inTransaction = this.#transaction(session, name, args);
        if (inTransaction !== undefined) return inTransaction;
        const toChannel = this.#channel(session, name, args);
        return toChannel === undefined ? this.#waits(session, name, args) : toChannel;
      }
    }
  }

  #transaction(session: Session, name: string, keys: readonly string[]): Reply | undefined {
    const { watched, queue } = session;
    switch (name) {
      case "WATCH":
        if (queue !== null) throw new RedisError("ERR WATCH inside MULTI is not allowed");
        watched.push(...keys.map((key) => session.store.watch(key)));
        return OK;
      case "UNWATCH":
        watched.length = 0;
        return OK;
      case "MULTI":
        if (queue !== null) throw new RedisError("ERR MULTI calls can not be nested");
        session.queue = [];
        session.isAborted = false;
        return OK;
      case "DISCARD":
      case "EXEC": {
        if (queue === null) throw new RedisError(`ERR ${name} without MULTI`);
        const changed = watched.splice(0).some((hasChanged) => hasChanged());
        session.queue = null;
        if (name === "DISCARD") return OK;
        if (session.isAborted)
          throw new RedisError("EXECABORT Transaction discarded because of previous errors.");
        if (queue.some(([first = ""]) => /^(select|hello)$|subscribe$/i.test(first))) {
          throw new Unsupported("cannot change the connection inside MULTI");
        }
        // A session that is not open never blocks.
        return changed
          ? null
          : queue.map((args) => this.#run({ ...session, open: false }, args) as Reply);
      }
      default:
        return undefined;
    }
  }

  #channel(
    session: Session,
    name: string,
    names: readonly string[],
  ): Reply | typeof LATER | undefined {
    if (name === "PUBLISH") {
      const [channel = "", text = ""] = names;
      let heard = 0;
      for (const one of this.#sessions) {
        if (one.channels.has(channel)) heard += this.#push(one, ["message", channel, text]);
        for (const pattern of one.patterns) {
          if (matcher(pattern).test(channel))
            heard += this.#push(one, ["pmessage", pattern, channel, text]);
        }
      }
      return heard;
    }
    const [, pattern, off] = /^(P?)(UN)?SUBSCRIBE$/.exec(name) ?? [];
    if (pattern === undefined) return undefined;
    const list = pattern === "P" ? session.patterns : session.channels;
    if (names.length + list.size === 0) {
      this.#push(session, [
        name.toLowerCase(),
        null,
        session.channels.size + session.patterns.size,
      ]);
    }
    for (const one of names.length > 0 ? names : [...list]) {
      if (off === undefined) list.add(one);
      else list.delete(one);
      this.#push(session, [name.toLowerCase(), one, session.channels.size + session.patterns.size]);
    }
    return LATER;
  }

  #push(session: Session, parts: readonly Reply[]): 1 {
    this.#send(session, new Push(parts));
    return 1;
  }

  /**
   * Handles blocking commands such as BLPOP, which reply immediately, when data arrives, or on
   * timeout.
   */
  #waits(session: Session, name: string, args: string[]): Reply | typeof LATER | undefined {
    if (name === "XREAD") {
      const { block, read } = streamReader(session.store, args);
      const attempt = (): Reply => {
        const news = read();
        if (news.length === 0) return null;
        return session.version >= 3 ? new Table(news.flat()) : news;
      };
      return block === undefined ? attempt() : this.#block(session, Number(block) / 1000, attempt);
    }
    const plain = /^B(ZPOPMIN|ZPOPMAX|LPOP|RPOP|LMOVE|RPOPLPUSH)$/.exec(name)?.[1];
    if (plain === undefined) return undefined;
    const seconds = Number(args.at(-1));
    const keys = args.slice(0, -1);
    const isMove = plain === "LMOVE" || plain === "RPOPLPUSH";
    const attempt = (): Reply => {
      if (isMove) return this.#command(session, plain, keys);
      for (const key of keys) {
        if (!session.store.has(key)) continue;
        const value = this.#command(session, plain, [key]);
        return Array.isArray(value) ? [key, ...value] : [key, value];
      }
      return null;
    };
    return this.#block(session, seconds, attempt);
  }

  #block(session: Session, seconds: number, attempt: () => Reply): Reply | typeof LATER {
    const now = attempt();
    if (now !== null || !session.open) return now;
    const blocked = { session, attempt };
    this.#blocked.push(blocked);
    session.waits = true;
    if (seconds > 0) {
      this.#host.context.after(Math.floor(seconds * 1000) * MILLISECOND, () => {
        if (!this.#blocked.includes(blocked)) return;
        this.#blocked = this.#blocked.filter((one) => one !== blocked);
        this.#release(session, null);
      });
    }
    return LATER;
  }

  /** Retries blocked commands after a change, oldest first. */
  #wake(): void {
    const released: [Session, Reply][] = [];
    this.#blocked = this.#blocked.filter(({ session, attempt }) => {
      if (!session.open) return false;
      const reply = unlessWrongType(attempt);
      if (reply !== null) released.push([session, reply]);
      return reply === null;
    });
    for (const [session, reply] of released) this.#release(session, reply);
  }

  #release(session: Session, reply: Reply): void {
    this.#send(session, reply);
    session.waits = false;
    session.proceed();
  }
}
