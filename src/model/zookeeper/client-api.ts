/**
 * The ZooKeeper client API: operations as flows, watches and session state.
 *
 * `client.ts` implements it. Kafka's brokers depend on this file and never on the servers.
 */
import type { Flow } from "../../sim/index.ts";
import type { ZkCode, Zxid } from "./txn.ts";

/** Times are milliseconds on the leader's wall clock [ZOP-1]. */
export interface Stat {
  readonly czxid: Zxid;
  readonly mzxid: Zxid;
  readonly pzxid: Zxid;
  readonly ctime: number;
  readonly mtime: number;
  readonly version: number;
  readonly cversion: number;
  readonly aversion: number;
  /** Session id, 0 for persistent znodes. */
  readonly ephemeralOwner: number;
  readonly dataLength: number;
  readonly numChildren: number;
}

export type CreateMode =
  | "persistent"
  | "ephemeral"
  | "persistentSequential"
  | "ephemeralSequential";

export type MultiOp =
  | {
      readonly op: "create";
      readonly path: string;
      readonly data: string;
      readonly mode: CreateMode;
    }
  | { readonly op: "delete"; readonly path: string; readonly version: number }
  | {
      readonly op: "setData";
      readonly path: string;
      readonly data: string;
      readonly version: number;
    }
  | { readonly op: "check"; readonly path: string; readonly version: number };

/**
 * The result of one operation. On success, creates have a `path`, and creates and setData have a
 * `stat`.
 */
export interface MultiResult {
  readonly code: ZkCode;
  readonly path: string | null;
  readonly stat: Stat | null;
}

export interface WatchEvent {
  readonly type: "NodeCreated" | "NodeDeleted" | "NodeDataChanged" | "NodeChildrenChanged";
  readonly path: string;
}

/** Fires once, before any response that reflects the change [WAT-1]. */
export type Watcher = (event: WatchEvent) => void;

export type SessionState = "connecting" | "connected" | "disconnected" | "expired" | "closed";

export type ZkResponse<T> = { readonly code: ZkCode; readonly zxid: Zxid } & T;

/**
 * Every operation returns a code and never throws. CONNECTIONLOSS means that the outcome is
 * unknown, and is not retried here. A client's operations execute in call order, and several may be
 * outstanding [ZOP-5]. Operations issued while disconnected wait [SES-7].
 */
export interface ZooKeeperClient {
  readonly state: SessionState;
  /** 0 before the first connection. */
  readonly sessionId: number;
  create(
    path: string,
    data: string,
    mode: CreateMode,
  ): Flow<ZkResponse<{ path: string | null; stat: Stat | null }>>;
  /** `version` -1 matches any. */
  delete(path: string, version: number): Flow<ZkResponse<object>>;
  setData(path: string, data: string, version: number): Flow<ZkResponse<{ stat: Stat | null }>>;
  getData(
    path: string,
    watcher?: Watcher,
  ): Flow<ZkResponse<{ data: string | null; stat: Stat | null }>>;
  exists(path: string, watcher?: Watcher): Flow<ZkResponse<{ stat: Stat | null }>>;
  /** Children sorted by name. */
  getChildren(path: string, watcher?: Watcher): Flow<ZkResponse<{ children: readonly string[] }>>;
  multi(ops: readonly MultiOp[]): Flow<ZkResponse<{ results: readonly MultiResult[] }>>;
  sync(path: string): Flow<ZkResponse<object>>;
  /** Waits until the client is connected or the session has ended, and returns the state. */
  whenConnected(): Flow<SessionState>;
  /** Closes the session gracefully, which deletes its ephemerals immediately. */
  close(): Flow<void>;
}

export interface ZooKeeperClientOptions {
  /** Node ids of the ensemble's servers. */
  readonly servers: readonly number[];
  readonly sessionTimeoutMs: number;
  /** Receives session events [WAT-6]. After `expired` the client is unusable and must be replaced. */
  readonly onStateChange: (state: SessionState) => void;
  /** Receives the zxid in the reply to SetWatches. */
  readonly onWatchesRestored?: ((zxid: number) => void) | undefined;
}
