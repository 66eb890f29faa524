/** Decodes the transaction logs of real ZooKeeper servers into the model's types. */
import { makeZxid, type Txn, type ZkCode } from "../../../src/model/zookeeper/txn.ts";
import { Reader } from "../../../src/protocol/reader.ts";

export interface LoggedTxn {
  readonly zxid: number;
  readonly checksum: number;
  /** Header and body. */
  readonly bytes: Uint8Array;
  /** The position after it in its file. */
  readonly end: number;
}

export const FILE_HEADER = 16;
/** A checksum and a length. */
const ENTRY_HEADER = 12;
const END_OF_ENTRY = 0x42;
/** The zxid follows the session id and the client's request number. */
const ZXID_AT = 12;
const TYPE_AT = 28;

/** `ZooDefs.OpCode` */
export const OP = {
  create: 1,
  delete: 2,
  getData: 4,
  setData: 5,
  check: 13,
  multi: 14,
  create2: 15,
  setWatches: 101,
  setWatches2: 105,
  error: -1,
  createSession: -10,
  closeSession: -11,
};

/** Returns the complete entries of a file. */
export function readTxnLog(file: Buffer, from = FILE_HEADER): LoggedTxn[] {
  const entries: LoggedTxn[] = [];
  for (let at = from; at + ENTRY_HEADER < file.length; ) {
    const end = at + ENTRY_HEADER + file.readUInt32BE(at + 8);
    const bytes = file.subarray(at + ENTRY_HEADER, end);
    if (file[end] !== END_OF_ENTRY || bytes.length < TYPE_AT) break;
    const zxid = makeZxid(bytes.readUInt32BE(ZXID_AT), bytes.readUInt32BE(ZXID_AT + 4));
    entries.push({
      zxid,
      checksum: file.readInt32BE(at + 4),
      bytes: Buffer.from(bytes),
      end: end + 1,
    });
    at = end + 1;
  }
  return entries;
}

/**
 * True for two copies of one failed multi. A server that applies it marks each part as an error, so a
 * follower that catches up later logs other bytes than the rest.
 */
export function isSameFailure(one: LoggedTxn, other: LoggedTxn): boolean {
  const [header, otherHeader] = [one, other].map(({ bytes }) =>
    bytes.subarray(0, TYPE_AT + 4).join(),
  );
  return header === otherHeader && [one, other].every((txn) => decodeTxn(txn).type === "error");
}

/** ZooKeeper 3.5 logs the end of a session without the ephemeral znodes that it deletes. */
export function lacksClosedPaths({ bytes }: LoggedTxn): boolean {
  return bytes.length === TYPE_AT + 4;
}

export function decodeTxn({ bytes }: LoggedTxn): Txn {
  // A session id has 64 bits: the server id, its start time and a counter. The top bits of the time
  // are dropped, so that the id is an exact JavaScript number.
  const session = (bytes[0] as number) * 2 ** 48 + Buffer.from(bytes).readUIntBE(2, 6);
  const reader = new Reader(bytes, TYPE_AT);
  return readBody(reader.int32(), reader, session);
}

function readBody(type: number, reader: Reader, session: number): Txn {
  const text = () => reader.text(Math.max(0, reader.int32()));
  const list = <T>(read: () => T) => Array.from({ length: Math.max(0, reader.int32()) }, read);
  switch (type) {
    case OP.createSession:
      return { type: "createSession", session, timeoutMs: reader.int32() };
    case OP.closeSession:
      return { type: "closeSession", session, paths: reader.remaining > 0 ? list(text) : [] };
    case OP.create:
    case OP.create2: {
      const [path, data] = [text(), text()];
      // Skip the ACL.
      list(() => [reader.int32(), text(), text()]);
      const ephemeralOwner = reader.int8() === 0 ? 0 : session;
      return { type: "create", path, data, ephemeralOwner, parentCversion: reader.int32() };
    }
    case OP.delete:
      return { type: "delete", path: text() };
    case OP.setData:
      return { type: "setData", path: text(), data: text(), version: reader.int32() };
    case OP.check:
      // The log stores the version that a write would have produced.
      return { type: "check", path: text(), version: reader.int32() - 1 };
    case OP.multi: {
      const part = () => readBody(reader.int32(), new Reader(reader.take(reader.int32())), session);
      const txns = list(part);
      return txns.find((txn) => txn.type === "error") ?? { type: "multi", txns };
    }
    case OP.error:
      return { type: "error", code: reader.int32() as ZkCode };
    default:
      // Other transactions, such as ACL changes, do not change any znode's data.
      return { type: "multi", txns: [] };
  }
}
