/** The packets of the MySQL protocol, and a minimal client with which the trial sets up a server. */
import type { Flow } from "../../../../src/sim/index.ts";
import { brief } from "../../host/neighbors/statements.ts";
import type { Channel, Framing } from "./channel.ts";
import { type LocalServer, SetupError } from "./server-kind.ts";

/** A packet starts with a 3-byte length and a sequence number. */
export const HEADER = 4;
export const [OK, END, ERROR] = [0x00, 0xfe, 0xff];
export const COM_QUERY = 0x03;
const COM_QUIT = 0x01;
/** The handshake response has this many bytes before the user name. */
export const LOGIN_PREFIX = 32;
const LARGEST_PAYLOAD = 0xffffff;
/** Protocol 4.1 with its authentication, transactions, multiple statements and results, and plugins. */
const CAPABILITIES = 0x200 | 0x8000 | 0x2000 | 0x10000 | 0x20000 | 0x80000;
const UTF8MB4 = 45;
const MORE_RESULTS = 0x8;

export const mysqlPacket: Framing = (bytes) =>
  bytes.length < HEADER ? Number.POSITIVE_INFINITY : HEADER + bytes.readUIntLE(0, 3);

export function packetOf(sequence: number, ...parts: readonly Uint8Array[]): Buffer {
  const packet = Buffer.concat([Buffer.alloc(HEADER), ...parts]);
  packet.writeUIntLE(packet.length - HEADER, 0, 3);
  packet[3] = sequence;
  return packet;
}

export const identifier = (name: string): string => `\`${name.replaceAll("`", "``")}\``;
export const literal = (text: string): string => `'${text.replace(/['\\]/g, "$&$&")}'`;

/** Reads a length-encoded integer. */
function integerAt(bytes: Buffer, at: number): { readonly value: number; readonly end: number } {
  const first = bytes[at] as number;
  const size = first === 0xfc ? 2 : first === 0xfd ? 3 : first === 0xfe ? 8 : 0;
  const value = size === 0 ? first : bytes.readUIntLE(at + 1, Math.min(size, 6));
  return { value, end: at + 1 + size };
}

export function parseOk(packet: Buffer): {
  readonly affectedRows: number;
  readonly status: number;
} {
  const affected = integerAt(packet, HEADER + 1);
  const insertId = integerAt(packet, affected.end);
  return { affectedRows: affected.value, status: packet.readUInt16LE(insertId.end) };
}

export class MysqlSession {
  readonly #channel: Channel;

  private constructor(channel: Channel) {
    this.#channel = channel;
  }

  /** Logs in as root, who has no password on the server's own machine. Throws SetupError. */
  static *open(server: LocalServer): Flow<MysqlSession> {
    const session = new MysqlSession(server.connectLocally());
    yield* session.#read("login");
    const prefix = Buffer.alloc(LOGIN_PREFIX);
    prefix.writeUInt32LE(CAPABILITIES, 0);
    prefix.writeUInt32LE(1 << 30, 4);
    prefix[8] = UTF8MB4;
    session.#channel.write(packetOf(1, prefix, Buffer.from("root\0\0mysql_native_password\0")));
    // The server may switch to another plugin, which gets an empty password too.
    for (let reply = yield* session.#read("login"); reply[HEADER] !== OK; ) {
      session.#channel.write(packetOf((reply[3] as number) + 1));
      reply = yield* session.#read("login");
    }
    return session;
  }

  /** Runs one or more statements, and returns the first value of each row. Throws SetupError. */
  *query(sql: string): Flow<string[]> {
    const payload = Buffer.concat([Buffer.of(COM_QUERY), Buffer.from(sql)]);
    for (let at = 0, sequence = 0; at <= payload.length; at += LARGEST_PAYLOAD) {
      this.#channel.write(packetOf(sequence++, payload.subarray(at, at + LARGEST_PAYLOAD)));
    }
    const values: string[] = [];
    for (let status = MORE_RESULTS; status & MORE_RESULTS; ) {
      const first = yield* this.#read(sql);
      if (first[HEADER] === OK) status = parseOk(first).status;
      else {
        // The column definitions come before the rows.
        yield* this.#readUntilEnd(sql, []);
        status = yield* this.#readUntilEnd(sql, values);
      }
    }
    return values;
  }

  close(): void {
    this.#channel.write(packetOf(0, Buffer.of(COM_QUIT)));
    this.#channel.close();
  }

  /** Collects each packet's first value, and returns the status in the closing EOF packet. */
  *#readUntilEnd(sql: string, values: string[]): Flow<number> {
    for (;;) {
      const packet = yield* this.#read(sql);
      if (packet[HEADER] === END && packet.length < HEADER + 9)
        return packet.readUInt16LE(HEADER + 3);
      const { value: length, end } = integerAt(packet, HEADER);
      values.push(packet.toString("utf8", end, end + length));
    }
  }

  *#read(sql: string): Flow<Buffer> {
    const packet = yield* this.#channel.read(mysqlPacket);
    if (packet[HEADER] !== ERROR) return packet;
    this.#channel.close();
    const text = packet.toString("utf8", HEADER + 3).replace(/^#\w{5}/, "");
    throw new SetupError(`${text}, in "${brief(sql)}"`);
  }
}

/**
 * Splits a script into batches that the server can run. The server splits at semicolons itself, so only
 * the client's DELIMITER command needs handling.
 */
export function batchesOfScript(text: string): string[] {
  const [first = "", ...rest] = text.split(/^[ \t]*delimiter[ \t]+(\S+).*$/im);
  const batches = [first];
  for (let i = 0; i < rest.length; i += 2) {
    const [delimiter, part] = [rest[i] as string, rest[i + 1] as string];
    batches.push(...(delimiter === ";" ? [part] : part.split(delimiter)));
  }
  return batches.filter((batch) => batch.replace(/^\s*(--|#).*$/gm, "").trim() !== "");
}
