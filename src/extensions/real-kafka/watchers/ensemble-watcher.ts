/**
 * Emits the model's observations for real ZooKeeper servers. Roles come from the probe, and
 * transactions from their files. A transaction is committed once a majority has synced it under a
 * serving leader.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { ZooKeeperObservation } from "../../../model/zookeeper/observations.ts";
import { counterOf, type Txn } from "../../../model/zookeeper/txn.ts";
import type { Ensemble } from "../../../observe/state/ensemble.ts";
import { finish, mix, mixLong, type World } from "../../../sim/index.ts";
import { getOrCreate } from "../../../util/maps.ts";
import type { Report } from "../decode/probe-reports.ts";
import { decodeTxn, isSameFailure, type LoggedTxn, readTxnLog } from "../decode/zookeeper-log.ts";
import type { Watcher } from "../nodes/real-machine.ts";

interface Entry extends LoggedTxn {
  /** The hash of all transactions up to and including this one. */
  readonly hash: number;
}

interface Server {
  readonly id: number;
  /** The folder of its transaction logs and snapshots. */
  readonly folder: string;
  node: number;
  /** All its transactions, starting with the first one. */
  history: readonly Entry[];
  /** Its newest snapshot, and the transactions that it covers. */
  snapshot: { readonly zxid: number; readonly history: readonly Entry[] };
  /** How many transactions have been reported as applied in this incarnation. */
  applied: number;
  /** True if this incarnation may have applied committed transactions without logging them. */
  skipsWrites: boolean;
}

/** The thread drops the proposals in its queue, but the server goes on, and keeps them in memory. */
const SYNC_THREAD_DIED = "Severe unrecoverable error, from thread : SyncThread";

/** Called for each commit, before and after the observers see it. */
interface Hooks {
  before(): void;
  after(txn: Txn, zxid: number): void;
}

export class EnsembleWatcher {
  readonly #world: World;
  readonly #ensemble: Ensemble;
  readonly #hooks: Hooks;
  readonly #servers: Server[] = [];
  /** By zxid: the first copy that any server logged. */
  readonly #originals = new Map<number, LoggedTxn>();

  constructor(world: World, ensemble: Ensemble, hooks: Hooks) {
    this.#world = world;
    this.#ensemble = ensemble;
    this.#hooks = hooks;
  }

  /** `data` is the server's `dataDir`. */
  watcher(id: number, data: string): Watcher {
    const folder = join(data, "version-2");
    const snapshot = { zxid: 0, history: [] };
    const server: Server = {
      id,
      folder,
      node: -1,
      history: [],
      snapshot,
      applied: 0,
      skipsWrites: false,
    };
    this.#servers.push(server);
    return {
      started: ({ node }) => {
        server.node = node;
        server.applied = 0;
        server.skipsWrites = false;
        this.#read(server, true);
      },
      logged: (line) => {
        server.skipsWrites ||= line.includes(SYNC_THREAD_DIED);
      },
      reported: (report) => {
        if (report.kind === "peer") this.#changed(server, report);
      },
      turnEnded: () => {},
      synced: () => {
        this.#read(server);
        this.#commit();
      },
    };
  }

  #state({ node }: Server, observation: ZooKeeperObservation): void {
    this.#world.observe(observation, node);
  }

  #changed(server: Server, { state, isBroadcasting }: Extract<Report, { kind: "peer" }>): void {
    if (state !== this.#ensemble.server(server.id).state) {
      this.#state(server, { kind: "ZkStateChanged", server: server.id, state });
    }
    // The phase is reset only after the state has changed.
    if (!isBroadcasting || state === "LOOKING") return;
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

  /** The transactions in the server's newest snapshot and in the logs after it. */
  #stored(server: Server): Entry[] {
    const zxid = zxidsOf(server.folder, "snapshot.").at(-1) ?? 0;
    if (zxid !== server.snapshot.zxid)
      server.snapshot = { zxid, history: this.#upTo(zxid, server) };
    const history = [...server.snapshot.history];
    for (const first of zxidsOf(server.folder, "log.")) {
      const file = readFileSync(join(server.folder, `log.${first.toString(16)}`));
      for (const copy of readTxnLog(file)) {
        if (server.skipsWrites) history.push(...this.#committedBetween(history, copy.zxid));
        const { lastZxid, prefixHash } = endOf(history);
        if (copy.zxid <= Math.max(zxid, lastZxid)) continue;
        const original = getOrCreate(this.#originals, copy.zxid, () => copy);
        const txn =
          original.checksum !== copy.checksum && isSameFailure(original, copy) ? original : copy;
        history.push({ ...txn, hash: finish(mix(mixLong(prefixHash, txn.zxid), txn.checksum)) });
      }
    }
    return history;
  }

  /** The committed transactions that continue `history` and precede `zxid`. */
  #committedBetween(history: readonly Entry[], zxid: number): Entry[] {
    const { hashes } = this.#ensemble;
    if (history.at(-1)?.hash !== hashes[history.length - 1]) return [];
    const entries: Entry[] = [];
    for (let place = history.length; place < hashes.length; place++) {
      const copies = this.#servers.map((server) => server.history[place]);
      const entry = copies.find((one) => one?.hash === hashes[place]);
      if (entry === undefined || entry.zxid >= zxid) break;
      entries.push(entry);
    }
    return entries;
  }

  /** The transactions in a snapshot, from the server's own history or from that of the sender. */
  #upTo(zxid: number, own: Server): Entry[] {
    const has = ({ history }: Server) => history.some((one) => one.zxid === zxid);
    const leads = ({ id }: Server) => this.#ensemble.server(id).state === "LEADING";
    // The zxid that starts an epoch belongs to no transaction.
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

/** The zxids in file names such as `log.100000001`, in ascending order. */
function zxidsOf(folder: string, prefix: string): number[] {
  const names = existsSync(folder) ? readdirSync(folder) : [];
  return names
    .filter((name) => name.startsWith(prefix) && !name.endsWith(".tmp"))
    .map((name) => Number.parseInt(name.slice(prefix.length), 16))
    .sort((a, b) => a - b);
}
