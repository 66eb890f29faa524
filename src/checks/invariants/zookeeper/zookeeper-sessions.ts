/**
 * EphemeralLifetime and SessionLifetime: an ephemeral znode lives exactly as long as its session
 * [SES-3, SES-8], and a session lives at least one timeout after its last touch [SES-2].
 *
 * Ephemerals are tracked from committed transactions.
 */
import type { Txn } from "../../../model/zookeeper/txn.ts";
import { eachZnodeWrite } from "../../../observe/state/znodes.ts";
import type { Micros } from "../../../sim/index.ts";
import { failure } from "../../problem.ts";
import type { Check, CheckContext, Invariants } from "../invariant.ts";
import { ALWAYS } from "../premises.ts";

export const ZOOKEEPER_SESSIONS = {
  guarantees: {
    EphemeralLifetime: {
      description: "An ephemeral znode is deleted with its session, neither earlier nor later.",
      source: "[SES-3], ZOOKEEPER-3144",
      promisedWhen: ALWAYS,
      clauses: ["C-63", "C-64"],
    },
    SessionLifetime: {
      description: "A session expires only when its timeout has passed since the last touch.",
      source: "[SES-2]",
      promisedWhen: ALWAYS,
      clauses: ["C-64"],
    },
  },
  watch: watchZooKeeperSessions,
} satisfies Invariants;

function watchZooKeeperSessions(context: CheckContext): void {
  const lifetime = context.check("SessionLifetime");
  context.observers.on("ZkSessionExpiring", (o, _node, at) => {
    if (lifetime.holds(o.sinceTouchMs >= o.timeoutMs)) return;
    const observed =
      `server ${o.server} expires session ${sessionText(o.session)} ${o.sinceTouchMs} ms after ` +
      `its last touch; its timeout is ${o.timeoutMs} ms`;
    lifetime.fail(at, observed, { brokers: [o.server] });
  });
  new Ephemerals(context);
}

class Ephemerals {
  readonly #check: Check;
  readonly #closed = new Set<number>();
  /** The owner of each ephemeral, and the ephemerals of each session. */
  readonly #owners = new Map<string, number>();
  readonly #owned = new Map<number, Set<string>>();
  /** Ephemerals that were deleted with their session, until the path is used again. */
  readonly #vanished = new Map<string, number>();

  constructor({ zooKeeper, check }: CheckContext) {
    this.#check = check("EphemeralLifetime");
    zooKeeper.onCommitted((txn, _zxid, at) => {
      if (txn.type === "closeSession") this.#checkClose(txn.session, txn.paths, at);
      if (txn.type === "createSession") this.#closed.delete(txn.session);
      this.#follow(txn, at);
    });
    zooKeeper.onForgotten(({ txns, restored }) => {
      for (const txn of txns) if (txn.type === "closeSession") this.#closed.delete(txn.session);
      for (const { path, znode } of restored) {
        this.#vanished.delete(path);
        this.#forget(path);
        if (znode !== null && znode.ephemeralOwner !== 0) this.#own(path, znode.ephemeralOwner);
      }
    });
  }

  #checkClose(session: number, paths: readonly string[], at: Micros): void {
    this.#check.evaluated++;
    this.#closed.add(session);
    for (const path of this.#owned.get(session) ?? []) {
      if (paths.includes(path)) continue;
      const observed = `session ${sessionText(session)} was closed and ${path}, which it owns, was kept`;
      this.#check.fail(at, failure("kept", observed));
    }
    for (const path of paths) {
      if (this.#owners.get(path) === session) continue;
      const observed = `closing session ${sessionText(session)} deleted ${path}, which it does not own`;
      this.#check.fail(at, failure("not-owned", observed));
    }
  }

  #follow(txn: Txn, at: Micros): void {
    eachZnodeWrite(txn, (write) => {
      const { path } = write;
      if (write.op === "setData") {
        this.#outlived(path, at);
        return;
      }
      if (write.op === "delete") {
        if (write.session === null) this.#outlived(path, at);
        else if (this.#owners.has(path)) this.#vanished.set(path, write.session);
        this.#forget(path);
        return;
      }
      this.#vanished.delete(path);
      if (write.ephemeralOwner === 0) return;
      this.#check.evaluated++;
      const owner = write.ephemeralOwner;
      if (this.#closed.has(owner)) {
        const observed = `${path} was created for session ${sessionText(owner)}, which was already closed`;
        this.#check.fail(at, failure("created-late", observed));
      }
      this.#own(path, owner);
    });
  }

  #own(path: string, owner: number): void {
    this.#owners.set(path, owner);
    const paths = this.#owned.get(owner) ?? new Set();
    this.#owned.set(owner, paths.add(path));
  }

  /** A write to a znode proves that it was not deleted with its session. */
  #outlived(path: string, at: Micros): void {
    const session = this.#vanished.get(path);
    if (session === undefined) return;
    this.#vanished.delete(path);
    this.#check.fail(at, `${path} was written after the end of session ${sessionText(session)}`);
  }

  #forget(path: string): void {
    const owner = this.#owners.get(path);
    if (owner === undefined) return;
    this.#owners.delete(path);
    this.#owned.get(owner)?.delete(path);
  }
}

function sessionText(session: number): string {
  return `0x${session.toString(16)}`;
}
