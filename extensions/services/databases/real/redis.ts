/** Real Redis. Unless the scenario sets `password`, it accepts any credentials. */

import type { ServiceSpec } from "../../../../src/scenario/applications/services-schema.ts";
import { type Flow, MILLISECOND } from "../../../../src/sim/index.ts";
import { OWN_FOLDER } from "../../../runtime/native/native-process.ts";
import { REJECTED } from "../../host/neighbors/rejections.ts";
import type { ServiceHost, StoredKey } from "../../host/neighbors/service-host.ts";
import { allKeys } from "../all-keys.ts";
import { commandOf, written } from "../redis-protocol.ts";
import { SCRIPTS, writesDespiteEmptyReply } from "../redis-writes.ts";
import type { Channel, Framing } from "./channel.ts";
import {
  type Gateway,
  type RunningServer,
  type ServerKind,
  type ServerSetup,
  SetupError,
  settingsOf,
} from "./server-kind.ts";

export const REDIS: ServerKind = {
  title: "Redis",
  executables: ["redis-server"],
  versionPattern: /Redis server v=(\d[\d.]*)/,
  installHint: "apt install redis-server, or redis-server from conda-forge",
  files: (setup) => ({ "redis.conf": configurationOf(setup) }),
  program: ({ executable }) => ({ command: [executable, `${OWN_FOLDER}/redis.conf`] }),
  gateway: ({ spec }, server) => new RedisGateway(spec, server),
};

function configurationOf({ spec, port }: ServerSetup): string {
  const { user, password } = spec;
  const lines = [
    `port ${port}`,
    "bind 0.0.0.0",
    "protected-mode no",
    // jemalloc starts this thread in a way that bypasses the scheduler.
    "jemalloc-bg-thread no",
    // On arm64, Redis would exit because it cannot read /proc to test the host for a bug of old kernels.
    ...(process.arch === "arm64" ? ["ignore-warnings ARM64-COW-BUG"] : []),
    ...settingsOf(spec, "yes", "no").map(([name, value]) => `${name} ${value || '""'}`),
  ];
  if (password !== undefined) {
    lines.push(`requirepass ${JSON.stringify(password)}`);
    if (user !== undefined && user !== "default") {
      lines.push(`user ${JSON.stringify(user)} on ${JSON.stringify(`>${password}`)} ~* &* +@all`);
    }
  }
  return `${lines.join("\n")}\n`;
}

/** Returns where the RESP value that starts at `from` ends. An inline command is one line. */
function endOfValue(bytes: Buffer, from: number): number {
  const lineEnd = from < bytes.length ? bytes.indexOf("\n", from) : -1;
  if (lineEnd < 0) return Number.POSITIVE_INFINITY;
  const type = String.fromCharCode(bytes[from] as number);
  const count = Number(bytes.toString("latin1", from + 1, lineEnd));
  let end = lineEnd + 1;
  if (!(count >= 0)) return end;
  if ("$=!".includes(type)) return end + count + 2;
  const parts = "*~>".includes(type) ? count : type === "%" ? 2 * count : 0;
  for (let i = 0; i < parts && Number.isFinite(end); i++) end = endOfValue(bytes, end);
  return end;
}

export const redisValue: Framing = (bytes) => endOfValue(bytes, 0);

const encode = (args: readonly string[]) => Buffer.from(written(args, 2), "latin1");
/** Nil and zero. */
const EMPTY_REPLY = /^(_|\$-1|:0\r)/;
/** An error, or a transaction that was aborted or a wait that timed out. */
const REFUSAL = /^(-|\*-1)/;
/** It replaces a rejected command, so that replies stay in order and the server aborts a MULTI. */
const UNKNOWN_COMMAND = "KAFKA-TRIAL-REJECTED";

class RedisGateway implements Gateway {
  readonly #spec: ServiceSpec;
  readonly #server: RunningServer;
  #writeCommands: ReadonlySet<string> | null = null;

  constructor(spec: ServiceSpec, server: RunningServer) {
    this.#spec = spec;
    this.#server = server;
  }

  *initialize(): Flow<void> {
    while ((yield* this.#request("PING")).startsWith("-LOADING")) {
      yield* this.#server.context.sleep(10 * MILLISECOND);
    }
  }

  *keys(): Flow<StoredKey[]> {
    const channel = yield* this.#connect();
    function* request(...command: string[]): Flow<string> {
      channel.write(encode(command));
      const reply = (yield* channel.read(redisValue)).toString("latin1");
      if (reply.startsWith("-")) throw new SetupError(`it rejected ${command[0]}`);
      return reply;
    }
    const databases: StoredKey[][] = [];
    for (const [index] of (yield* request("INFO", "keyspace")).matchAll(/(?<=^db)\d+/gm)) {
      yield* request("SELECT", index);
      databases.push(yield* allKeys(request));
    }
    channel.close();
    return databases.flat();
  }

  *#connect(): Flow<Channel> {
    const channel = this.#server.connectLocally();
    const { password } = this.#spec;
    if (password !== undefined) {
      channel.write(encode(["AUTH", Buffer.from(password).toString("latin1")]));
      yield* channel.read(redisValue);
    }
    return channel;
  }

  *#request(...command: string[]): Flow<string> {
    const channel = yield* this.#connect();
    channel.write(encode(command));
    const reply = yield* channel.read(redisValue);
    channel.close();
    return reply.toString("latin1");
  }

  *serve(client: Channel, from: string): Flow<void> {
    this.#writeCommands ??= new Set([
      ...(commandOf(yield* this.#request("ACL", "CAT", "write"))?.args ?? []),
      ...SCRIPTS,
    ]);
    const commits = new Commits(this.#writeCommands, this.#server.host, from);
    const server = this.#server.connectAsClient();
    const { password, config = {} } = this.#spec;
    const isOpen = password === undefined && !("requirepass" in config || "user" in config);
    client.pipe(server, redisValue, (request) => {
      const args = commandOf(request.toString("latin1"))?.args ?? [];
      const [name = ""] = args;
      if (
        this.#server.host.rejects(SCRIPTS.includes(name.toLowerCase()) ? null : name.toUpperCase())
      ) {
        commits.request([UNKNOWN_COMMAND]);
        return encode([UNKNOWN_COMMAND]);
      }
      commits.request(args);
      return (isOpen ? asDefaultUser(args) : null) ?? request;
    });
    server.pipe(client, redisValue, (reply) => commits.reply(reply));
  }
}

/** Rewrites a login for the default user, who accepts any password. Returns null for other commands. */
function asDefaultUser(args: readonly string[]): Buffer | null {
  const [name = "", version = "", option = "", , ...rest] = args;
  if (/^auth$/i.test(name) && args.length > 1)
    return encode([name, "default", args.at(-1) as string]);
  if (!/^hello$/i.test(name) || !/^auth$/i.test(option)) return null;
  return encode([name, version, option, "default", ...rest]);
}

type Command = readonly string[];

function describeWrite([name = "", key = ""]: Command): string {
  return name.toUpperCase() + (SCRIPTS.includes(name.toLowerCase()) ? "" : ` ${key}`);
}

interface PendingWrite {
  readonly what: string;
  /** True if it has written even if the reply is zero or nil. */
  readonly ignoresReply: boolean;
  readonly retract: () => void;
}

/** Pairs one connection's replies with its commands, and reports the writes. */
class Commits {
  readonly #writeCommands: ReadonlySet<string>;
  readonly #host: ServiceHost;
  readonly #client: string;
  /** For each command that awaits its reply, the writes that it makes. */
  readonly #pending: (readonly PendingWrite[])[] = [];
  /** The writes since MULTI, or null outside a transaction. */
  #queued: Command[] | null = null;
  /** False once replies no longer correspond to commands, as after SUBSCRIBE. */
  #isPaired = true;

  constructor(writeCommands: ReadonlySet<string>, host: ServiceHost, client: string) {
    this.#writeCommands = writeCommands;
    this.#host = host;
    this.#client = client;
  }

  request(command: Command): void {
    const [name = "", key = ""] = command.slice(0, 2).map((word) => word.toLowerCase());
    if (/subscribe$|^monitor$/.test(name) || `${name} ${key}` === "client reply") {
      this.#isPaired = false;
    }
    if (!this.#isPaired || name === "") return;
    let writes = this.#writeCommands.has(name) ? [command] : [];
    if (name === "multi") this.#queued = [];
    else if (name === "exec" || name === "discard") {
      if (name === "exec") writes = this.#queued ?? [];
      this.#queued = null;
    } else if (this.#queued !== null) this.#queued.push(...writes.splice(0));
    // A write takes effect even if its client dies before the reply.
    this.#pending.push(
      writes.map((one) => ({
        what: describeWrite(one),
        // In RESP3, nil is also the reply to an EXEC that was aborted.
        ignoresReply: name !== "exec" && writesDespiteEmptyReply(one),
        retract: this.#host.wroteKey(this.#client, one),
      })),
    );
  }

  reply(bytes: Buffer): Buffer {
    const start = bytes.toString("latin1", 0, 3);
    const writes = start.startsWith(">") ? [] : (this.#pending.shift() ?? []);
    if (REFUSAL.test(start)) for (const { retract } of writes) retract();
    else if (writes.some(({ ignoresReply }) => ignoresReply || !EMPTY_REPLY.test(start)))
      this.#host.committed(this.#client, writes.map(({ what }) => what).join("; "));
    const isRejection = start.startsWith("-") && bytes.includes(UNKNOWN_COMMAND);
    return isRejection ? Buffer.from(`-ERR ${REJECTED}\r\n`) : bytes;
  }
}
