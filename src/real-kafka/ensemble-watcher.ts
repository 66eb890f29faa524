/**
 * States what Apache ZooKeeper's servers do in the words of the model: roles from their log lines,
 * transactions from their files. What a majority has synced under a serving leader is committed.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { ZooKeeperObservation } from "../model/zookeeper/observations.ts";
import { counterOf, type Txn } from "../model/zookeeper/txn.ts";
import type { Ensemble } from "../observe/state/ensemble.ts";
import { finish, mix, mixLong, type World } from "../sim/index.ts";
import type { Watcher } from "./real-machine.ts";
import { decodeTxn, type LoggedTxn, readTxnLog } from "./zookeeper-log.ts";

interface Entry extends LoggedTxn {
  /** Of all up to here. */
  readonly hash: number;
}

interface Server {
  readonly id: number;
  /** With its logs and snapshots. */
  readonly folder: string;
  node: number;
  /** All transactions that it has, from the first on. */
  history: readonly Entry[];
  /** Its newest one, and what is in that. */
  snapshot: { readonly zxid: number; readonly history: readonly Entry[] };
  /** How many of them have been stated as applied in this life. */
  applied: number;
}

/** Called when a transaction is committed: before anybody hears of it, and when all have. */
interface Hooks {
  before(): void;
  after(txn: Txn, zxid: number): void;
}

const STATE = /Peer state changed: (looking|following|leading)(?: - (\w+))?/;

export class EnsembleWatcher {
  readonly #world: World;
  readonly #ensemble: Ensemble;
  readonly #hooks: Hooks;
  readonly #servers: Server[] = [];

  constructor(world: World, ensemble: Ensemble, hooks: Hooks) {
    this.#world = world;
    this.#ensemble = ensemble;
    this.#hooks = hooks;
  }

  /** `data`: its `dataDir`. */
  watcher(id: number, data: string): Watcher {
    const folder = join(data, "version-2");
    const snapshot = { zxid: 0, history: [] };
    const server: Server = { id, folder, node: -1, history: [], snapshot, applied: 0 };
    this.#servers.push(server);
    return {
      began: ({ node }) => {
        server.node = node;
        server.applied = 0;
        this.#read(server, true);
      },
      said: (line) => this.#said(server, line),
      turned: () => {},
      synced: () => {
        this.#read(server);
        this.#commit();
      },
    };
  }

  #state({ node }: Server, observation: ZooKeeperObservation): void {
    this.#world.observe(observation, node);
  }

  #said(server: Server, line: string): void {
    const [, role, phase] = STATE.exec(line) ?? [];
    if (role === undefined) return;
    const state = role.toUpperCase() as "LOOKING" | "FOLLOWING" | "LEADING";
    if (state !== this.#ensemble.server(server.id).state) {
      this.#state(server, { kind: "ZkStateChanged", server: server.id, state });
    }
    if (phase !== "broadcast") return;
    this.#read(server);
    if (state === "LEADING") {
      const epoch = Number(readFileSync(join(server.folder, "currentEpoch"), "utf8"));
      const term = { server: server.id, epoch, ...endOf(server.history) };
      this.#state(server, { kind: "ZkEpochEstablished", ...term });
      this.#state(server, { kind: "ZkLeaderServing", ...term });
    }
    this.#commit();
  }

  #read(server: Server, isStart = false): void {
    const { id, history: before } = server;
    const history = this.#stored(server);
    server.history = history;
    const same = history.filter(({ hash }, i) => before[i]?.hash === hash);
    const { lastZxid, prefixHash } = endOf(same);
    if (isStart) this.#state(server, { kind: "ZkLogLoaded", server: id, lastZxid, prefixHash });
    else if (same.length < before.length) {
      server.applied = Math.min(server.applied, same.length);
      this.#state(server, { kind: "ZkTruncated", server: id, to: lastZxid, prefixHash });
    }
    for (const { zxid, hash } of history.slice(same.length)) {
      this.#state(server, { kind: "ZkLogged", server: id, zxid, prefixHash: hash });
    }
  }

  /** Its newest snapshot, and what its logs have behind that. */
  #stored(server: Server): Entry[] {
    const zxid = zxidsOf(server.folder, "snapshot.").at(-1) ?? 0;
    if (zxid !== server.snapshot.zxid)
      server.snapshot = { zxid, history: this.#upTo(zxid, server) };
    const history = [...server.snapshot.history];
    for (const first of zxidsOf(server.folder, "log.")) {
      const file = readFileSync(join(server.folder, `log.${first.toString(16)}`));
      for (const txn of readTxnLog(file)) {
        const { lastZxid, prefixHash } = endOf(history);
        if (txn.zxid <= Math.max(zxid, lastZxid)) continue;
        history.push({ ...txn, hash: finish(mix(mixLong(prefixHash, txn.zxid), txn.checksum)) });
      }
    }
    return history;
  }

  /** What a snapshot holds: the server's own past, or that of who sent it. */
  #upTo(zxid: number, own: Server): Entry[] {
    const has = ({ history }: Server) => history.some((one) => one.zxid === zxid);
    const leads = ({ id }: Server) => this.#ensemble.server(id).state === "LEADING";
    // No transaction has the zxid with which an epoch begins.
    const source = [own, ...this.#servers].find(counterOf(zxid) === 0 ? leads : has) ?? own;
    return source.history.filter((one) => one.zxid <= zxid);
  }

  #commit(): void {
    const { hashes, leader: serving } = this.#ensemble;
    const leader = this.#servers.find(({ id }) => id === serving?.id);
    if (leader === undefined) return;
    for (const server of [leader, ...this.#servers]) {
      if (this.#ensemble.server(server.id).state === "LOOKING") continue;
      for (const entry of server.history.slice(server.applied)) {
        const place = server.applied;
        const holders = this.#servers.filter(({ history }) => history[place]?.hash === entry.hash);
        const isNew = place === hashes.length && holders.length > this.#servers.length / 2;
        if (!isNew && hashes[place] !== entry.hash) break;
        this.#apply(server, entry, isNew);
      }
    }
  }

  #apply(server: Server, entry: Entry, isNew: boolean): void {
    const { zxid, hash: prefixHash } = entry;
    const [txn, index] = [decodeTxn(entry), ++server.applied];
    if (isNew) this.#hooks.before();
    this.#state(server, { kind: "ZkApplied", server: server.id, zxid, txn, index, prefixHash });
    if (isNew) this.#hooks.after(txn, zxid);
  }
}

function endOf(history: readonly Entry[]): { lastZxid: number; prefixHash: number } {
  const { zxid = 0, hash = 0 } = history.at(-1) ?? {};
  return { lastZxid: zxid, prefixHash: hash };
}

/** In the names of files such as `log.100000001`, ascending. */
function zxidsOf(folder: string, prefix: string): number[] {
  const names = existsSync(folder) ? readdirSync(folder) : [];
  return names
    .filter((name) => name.startsWith(prefix) && !name.endsWith(".tmp"))
    .map((name) => Number.parseInt(name.slice(prefix.length), 16))
    .sort((a, b) => a - b);
}
