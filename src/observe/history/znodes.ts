/** What the clients of a ZooKeeper workload saw, session by session. */
import type { MultiOp, Stat, WatchEvent } from "../../model/zookeeper/client-api.ts";
import { ZkCode } from "../../model/zookeeper/txn.ts";
import type { Micros } from "../../sim/index.ts";

/** The workload has this znode and everything below it to itself. */
export const ZNODE_ROOT = "/trial";

/** No two writes have the same data, a multi writes some data, and its parts have different paths. */
export type ZnodeUpdate =
  | Exclude<MultiOp, { op: "check" }>
  | { readonly op: "multi"; readonly ops: readonly MultiOp[] };

export interface ZnodeRead {
  readonly op: "getData" | "exists" | "getChildren";
  readonly path: string;
  readonly watch: boolean;
}

export type ZnodeRequest = ZnodeUpdate | ZnodeRead | { readonly op: "sync"; readonly path: string };

export const COMPARED_STAT = ["czxid", "mzxid", "pzxid", "version", "ephemeralOwner"] as const;
export type ZnodeStat = Pick<Stat, (typeof COMPARED_STAT)[number]>;

export interface ZnodeReply {
  readonly code: number;
  readonly data?: string | null;
  readonly stat?: ZnodeStat | null;
  readonly children?: readonly string[] | null;
  /** The paths of the znodes that a write has created. */
  readonly created?: readonly string[];
}

export interface ZnodeCall {
  readonly request: ZnodeRequest;
  readonly sentAt: Micros;
  /** Null while the client does not know the result. */
  reply: (ZnodeReply & { readonly at: Micros }) | null;
  /** When the client gave up on it, if it did. */
  failedAt?: Micros;
}

export type SessionEvent =
  | { readonly type: "reply"; readonly call: ZnodeCall }
  | {
      readonly type: "watch";
      readonly call: ZnodeCall;
      readonly event: WatchEvent;
      readonly at: Micros;
    }
  | { readonly type: "disconnected" }
  /** The reply to SetWatches. It may be recorded before the events that the server sent ahead of it. */
  | { readonly type: "watchesRestored"; readonly zxid: number };

export interface SessionHistory {
  readonly client: string;
  /** It is 0 until a server has granted the session. */
  id: number;
  /** In the order in which they were sent. */
  readonly calls: ZnodeCall[];
  /** In the order in which the client saw them. */
  readonly events: SessionEvent[];
}

/** After these, a write may or may not take effect. */
export const UNKNOWN_RESULTS: readonly number[] = [
  ZkCode.CONNECTIONLOSS,
  ZkCode.OPERATIONTIMEOUT,
  ZkCode.SESSIONEXPIRED,
  ZkCode.SESSIONMOVED,
];

export function isUpdate(request: ZnodeRequest): request is ZnodeUpdate {
  return request.op !== "sync" && !("watch" in request);
}

export function partsOf(update: ZnodeUpdate): readonly MultiOp[] {
  return update.op === "multi" ? update.ops : [update];
}

export function formatRequest(request: ZnodeRequest | MultiOp): string {
  if (request.op === "multi") return `multi(${request.ops.map(formatRequest).join(", ")})`;
  const data = "data" in request ? ` "${request.data}"` : "";
  const version =
    "version" in request && request.version >= 0 ? ` at version ${request.version}` : "";
  return `${request.op} ${request.path}${data}${version}`;
}

export function formatCode(code: number): string {
  return Object.entries(ZkCode).find(([, value]) => value === code)?.[0] ?? `error ${code}`;
}
