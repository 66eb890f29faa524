/** Reads a real client's requests to ZooKeeper, and their outcomes, from its connection. It changes no byte. */
import type { SocketHandler, VirtualSocket } from "../../../src/cluster/sockets.ts";
import { makeZxid, ZkCode } from "../../../src/model/zookeeper/txn.ts";
import { FrameSplitter } from "../../../src/protocol/frame.ts";
import { Reader } from "../../../src/protocol/reader.ts";
import { OP } from "../decode/zookeeper-log.ts";

export type ZooKeeperRequest =
  | { readonly op: "getData"; readonly path: string }
  | {
      readonly op: "setData";
      readonly path: string;
      readonly data: string;
      readonly version: number;
    }
  /** A controller's create, which follows a check of its epoch in a multi. */
  | { readonly op: "fencedCreate"; readonly path: string }
  /** A controller's write in such a multi. */
  | { readonly op: "fencedSetData"; readonly path: string; readonly version: number };

export interface ZooKeeperListener {
  sent(request: ZooKeeperRequest): void;
  /** `code` is a `ZkCode`. `data` is empty unless a read has succeeded. */
  completed(request: ZooKeeperRequest, code: number, data: string): void;
  /** A connection with a session has ended, from either side. */
  disconnected(): void;
  /** A server has handled SetWatches, and `zxid` was its last transaction at that time. */
  watchesRestored?(zxid: number): void;
}

const LARGEST = 1 << 30;
const ZXID = 8;
/** The flag for the end of a multi, and an error code. */
const REST_OF_MULTI_HEADER = 5;

/** `open` opens the connection with the handler that it is given. */
export function tapZooKeeper(
  handler: SocketHandler,
  open: (handler: SocketHandler) => VirtualSocket | null,
  listener: Partial<ZooKeeperListener>,
): VirtualSocket | null {
  const [requests, replies] = [new FrameSplitter(LARGEST), new FrameSplitter(LARGEST)];
  const inFlight = new Map<number, ZooKeeperRequest>();
  // The first frame in each direction is the handshake, which has no header.
  let hasGreeted = false;
  let isConnected = false;
  let setWatchesXid: number | null = null;
  const ended = (): void => {
    if (isConnected) listener.disconnected?.();
    isConnected = false;
  };
  const socket = open({
    ...handler,
    received(bytes) {
      for (const frame of replies.push(bytes)) {
        const reader = new Reader(frame);
        const xid = reader.int32();
        const request = isConnected ? inFlight.get(xid) : undefined;
        isConnected = true;
        inFlight.delete(xid);
        if (request !== undefined) listener.completed?.(request, ...readReply(reader, request));
        else if (xid === setWatchesXid) {
          const zxid = makeZxid(reader.int32(), reader.int32());
          if (reader.int32() === ZkCode.OK) listener.watchesRestored?.(zxid);
        }
      }
      handler.received(bytes);
    },
    ended(reason) {
      ended();
      handler.ended(reason);
    },
  });
  if (socket === null) return null;
  return {
    write(bytes) {
      for (const frame of requests.push(bytes)) {
        const reader = new Reader(frame);
        const xid = reader.int32();
        const type = hasGreeted ? reader.int32() : null;
        hasGreeted = true;
        if (type === OP.setWatches || type === OP.setWatches2) setWatchesXid = xid;
        const request = type === null ? null : readRequest(reader, type);
        if (request === null) continue;
        inFlight.set(xid, request);
        listener.sent?.(request);
      }
      socket.write(bytes);
    },
    finish: () => socket.finish(),
    end() {
      ended();
      socket.end();
    },
  };
}

function readRequest(reader: Reader, type: number): ZooKeeperRequest | null {
  if (type === OP.getData) return { op: "getData", path: textOf(reader) };
  if (type === OP.setData) {
    return { op: "setData", path: textOf(reader), data: textOf(reader), version: reader.int32() };
  }
  if (type !== OP.multi || nextPart(reader) !== OP.check) return null;
  // Skip the path and the version of the check.
  textOf(reader);
  reader.int32();
  const second = nextPart(reader);
  if (second === OP.setData) {
    const [path] = [textOf(reader), textOf(reader)];
    return { op: "fencedSetData", path, version: reader.int32() };
  }
  if (second !== OP.create && second !== OP.create2) return null;
  return { op: "fencedCreate", path: textOf(reader) };
}

function readReply(reader: Reader, { op }: ZooKeeperRequest): [code: number, data: string] {
  reader.skip(ZXID);
  const code = reader.int32();
  if (op === "getData") return [code, code === 0 ? textOf(reader) : ""];
  if (op === "setData" || code !== 0 || nextPart(reader) !== OP.error) return [code, ""];
  // A multi that fails has an error code for each of its parts.
  reader.int32();
  nextPart(reader);
  return [reader.int32(), ""];
}

/** Reads the header of a multi's next part, and returns its type. */
function nextPart(reader: Reader): number {
  const type = reader.int32();
  reader.skip(REST_OF_MULTI_HEADER);
  return type;
}

function textOf(reader: Reader): string {
  return reader.text(Math.max(0, reader.int32()));
}
