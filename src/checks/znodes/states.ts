/**
 * Every state that the workload's znodes have had. State `i` follows the first `i` committed transactions.
 *
 * Only the order of the writes comes from the servers. Versions, children and the ephemerals that end with a
 * session are derived here, so that the servers' own bookkeeping is under test.
 */
import type { MultiOp } from "../../model/zookeeper/client-api.ts";
import { type Txn, ZkCode } from "../../model/zookeeper/txn.ts";
import { ZNODE_ROOT, type ZnodeStat } from "../../observe/history/znodes.ts";
import { eachZnodeWrite, type ZnodeWrite } from "../../observe/state/znodes.ts";
import type { Micros } from "../../sim/index.ts";
import { listOf } from "../../util/maps.ts";

export interface Commit {
  readonly txn: Txn;
  readonly zxid: number;
  readonly at: Micros;
}

export interface Znode extends ZnodeStat {
  readonly data: string;
  readonly children: readonly string[];
}

/** What a path holds from one state on, until its next change. */
export interface Version {
  readonly from: number;
  readonly znode: Znode | null;
}

export function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/"));
}

/** The writes below the workload's root that a client has asked for. */
export function writesIn(txn: Txn): ZnodeWrite[] {
  const writes: ZnodeWrite[] = [];
  if (txn.type !== "closeSession") eachZnodeWrite(txn, (write) => writes.push(write));
  return writes.filter(({ path }) => `${path}/`.startsWith(`${ZNODE_ROOT}/`));
}

/** Returns the length of the prefix of a sorted list that passes a test. */
export function countWhile<T>(items: readonly T[], test: (item: T) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (test(items[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low;
}

export class ZnodeStates {
  readonly commits: readonly Commit[];
  readonly #versions = new Map<string, Version[]>();
  readonly #owners = new Map<string, number>();

  constructor(commits: readonly Commit[]) {
    this.commits = commits;
    for (const [i, { txn, zxid }] of commits.entries()) {
      for (const write of writesIn(txn)) this.#apply(write, i + 1, zxid);
      if (txn.type !== "closeSession") continue;
      for (const [path, session] of this.#owners) {
        if (session === txn.session) this.#apply({ op: "delete", path, session }, i + 1, zxid);
      }
    }
  }

  /** The newest state at the end of an instant. */
  currentAt(time: Micros): number {
    return countWhile(this.commits, ({ at }) => at <= time);
  }

  /** The state of a server whose last transaction has this zxid. */
  stateAfter(zxid: number): number {
    return countWhile(this.commits, (commit) => commit.zxid <= zxid);
  }

  beganAt(state: number): Micros {
    return this.commits[state - 1]?.at ?? 0;
  }

  /** Returns the first version of a path, in the states from `first` to `last`, that passes a test. */
  find(
    path: string,
    first: number,
    last: number,
    test: (znode: Znode | null) => boolean,
  ): Version | null {
    const versions = this.#versions.get(path) ?? [];
    const next = countWhile(versions, ({ from }) => from <= first);
    const znode = versions[next - 1]?.znode ?? null;
    if (first <= last && test(znode)) return { from: first, znode };
    for (let i = next; i < versions.length; i++) {
      const version = versions[i] as Version;
      if (version.from > last) break;
      if (test(version.znode)) return version;
    }
    return null;
  }

  znodeAt(path: string, state: number): Znode | null {
    return this.find(path, state, state, () => true)?.znode ?? null;
  }

  /** Returns the code with which a write must end in a state. */
  resultAt(parts: readonly MultiOp[], state: number): number {
    for (const part of parts) {
      const znode = this.znodeAt(part.path, state);
      if (part.op === "create") {
        if (part.path !== ZNODE_ROOT && this.znodeAt(parentOf(part.path), state) === null)
          return ZkCode.NONODE;
        if (znode !== null) return ZkCode.NODEEXISTS;
      } else if (znode === null) return ZkCode.NONODE;
      else if (part.version >= 0 && part.version !== znode.version) return ZkCode.BADVERSION;
    }
    return ZkCode.OK;
  }

  #apply(write: ZnodeWrite, state: number, zxid: number): void {
    const { path } = write;
    const before = this.znodeAt(path, state);
    if (write.op === "setData") {
      this.#set(
        path,
        state,
        before && { ...before, data: write.data, version: before.version + 1, mzxid: zxid },
      );
      return;
    }
    const parent = this.znodeAt(parentOf(path), state);
    const name = path.slice(parentOf(path).length + 1);
    const children = (parent?.children ?? []).filter((child) => child !== name);
    if (write.op === "delete") {
      this.#owners.delete(path);
      this.#set(path, state, null);
    } else {
      const { data, ephemeralOwner } = write;
      if (ephemeralOwner !== 0) this.#owners.set(path, ephemeralOwner);
      const zxids = { czxid: zxid, mzxid: zxid, pzxid: zxid };
      this.#set(path, state, { ...zxids, data, version: 0, ephemeralOwner, children: [] });
      children.push(name);
    }
    this.#set(
      parentOf(path),
      state,
      parent && { ...parent, pzxid: zxid, children: children.sort() },
    );
  }

  /** No state shows only a part of a transaction. */
  #set(path: string, from: number, znode: Znode | null): void {
    const versions = listOf(this.#versions, path);
    if (versions.at(-1)?.from === from) versions.pop();
    versions.push({ from, znode });
  }
}
