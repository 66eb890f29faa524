/** Interfaces between a server, its current role and its client connections. */
import type { ProcessContext } from "../../sim/index.ts";
import type { ZooKeeperConfig } from "./config.ts";
import type { TxnResult } from "./data-tree.ts";
import type { Database } from "./database.ts";
import type { ZooKeeperDecisions } from "./decisions.ts";
import type { EnsembleMember } from "./election-peers.ts";
import type { WriteRequest } from "./quorum-messages.ts";
import type { TxnRecord } from "./txn-record.ts";
import type { Watches } from "./watches.ts";

/** A role's interface to the clients connected to this server. */
export interface LocalClients {
  readonly watches: Watches;
  /** A transaction was applied locally; responds to the client that requested it [ZAB-32]. */
  applied(record: TxnRecord, result: TxnResult): void;
  synced(session: number, cxid: number): void;
  revalidated(session: number, valid: boolean): void;
}

export interface QuorumPeer {
  readonly context: ProcessContext;
  readonly id: number;
  readonly ensemble: readonly EnsembleMember[];
  readonly config: ZooKeeperConfig;
  readonly decisions: ZooKeeperDecisions;
  readonly database: Database;
  readonly clients: LocalClients;
  /** The role starts serving clients in `epoch`. */
  serving(epoch: number): void;
  /** Ends the role, drops all client connections and returns to LOOKING. */
  look(): void;
  /** Exits the process, as real ZooKeeper does on a fatal error. */
  halt(): void;
  /** Exits the process on a disk error. Other errors are bugs and are rethrown. */
  failed(error: unknown): void;
}

export interface Role {
  readonly state: "FOLLOWING" | "LEADING";
  /** True while clients are served. */
  readonly isServing: boolean;
  /** The leader's epoch, or 0 until it is known. */
  readonly epoch: number;
  start(): void;
  /** Closes all connections and cancels all timers. */
  stop(): void;
  /** Submits a local client's write, in session order. */
  submit(request: WriteRequest): void;
  /** Submits a local client's sync. The result arrives through `LocalClients.synced`. */
  submitSync(session: number, cxid: number): void;
  /**
   * Asks the leader to validate the session and move it to this server. The result arrives through
   * `revalidated` [SES-5].
   */
  revalidate(session: number): void;
  /** Records activity on this session [SES-2]. */
  touch(session: number): void;
}
