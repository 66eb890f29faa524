/**
 * A test checker that tracks the committed history and whether every server agrees with it.
 *
 * It uses only observations and collects violations as strings.
 */
import type { World } from "../../../sim/index.ts";
import type { ZooKeeperObservation } from "../observations.ts";
import { formatZxid } from "../txn.ts";

interface Committed {
  readonly zxid: number;
  readonly prefixHash: number;
}

export class HistoryChecker {
  readonly violations: string[] = [];
  /** The committed history, by index - 1. */
  readonly committed: Committed[] = [];
  /** The last index that each server reported. */
  readonly #reached = new Map<number, number>();
  /** By server: the hash of its whole log. */
  readonly #logged = new Map<number, number>();
  /** A new leader takes a snapshot of its whole log, which may never be committed. */
  readonly #ledWith = new Set<string>();
  readonly #leaderOfEpoch = new Map<number, number>();
  readonly #zxidOfSession = new Map<number, number>();

  constructor(world: World) {
    world.observers.onAny((fact, _node, _at) => this.#evaluate(fact as ZooKeeperObservation));
  }

  #evaluate(fact: ZooKeeperObservation): void {
    switch (fact.kind) {
      case "ZkApplied": {
        const { server, zxid, index, prefixHash } = fact;
        const expected = (this.#reached.get(server) ?? 0) + 1;
        if (index !== expected)
          this.#violated(`order: ${server} applied ${index}, not ${expected}`);
        this.#reached.set(server, index);
        const known = this.committed[index - 1];
        if (known === undefined) {
          if (index !== this.committed.length + 1) this.#violated(`gap before ${index}`);
          this.committed[index - 1] = { zxid, prefixHash };
        } else if (known.zxid !== zxid || known.prefixHash !== prefixHash) {
          this.#violated(`prefix: ${server} has ${formatZxid(zxid)} at ${index}`);
        }
        return;
      }
      case "ZkLogged":
      case "ZkLogLoaded":
        this.#logged.set(fact.server, fact.prefixHash);
        return;
      case "ZkStateChanged":
        if (fact.state === "LEADING")
          this.#ledWith.add(`${fact.server} ${this.#logged.get(fact.server)}`);
        return;
      case "ZkSnapshotInstalled": {
        this.#reached.set(fact.server, fact.index);
        const known = this.committed[fact.index - 1];
        // The snapshot can be ahead of the committed history if its leader is not serving yet.
        const isOwn =
          fact.source === "disk" && this.#ledWith.has(`${fact.server} ${fact.prefixHash}`);
        if (known !== undefined && known.prefixHash !== fact.prefixHash && !isOwn) {
          this.#violated(`snapshot of ${fact.server} from ${fact.source} is another history`);
        }
        return;
      }
      case "ZkTruncated":
        if (this.committed.some(({ zxid }) => zxid > fact.to)) {
          const lost = this.committed.filter(({ zxid }) => zxid > fact.to).at(-1);
          const index = this.committed.indexOf(lost as Committed) + 1;
          if ((this.#reached.get(fact.server) ?? 0) >= index) this.#violated("truncated committed");
        }
        return;
      case "ZkEpochEstablished": {
        const former = this.#leaderOfEpoch.get(fact.epoch);
        if (former !== undefined)
          this.#violated(`epoch ${fact.epoch} has leaders ${former}, ${fact.server}`);
        this.#leaderOfEpoch.set(fact.epoch, fact.server);
        return;
      }
      case "ZkLeaderServing": {
        const last = this.committed.at(-1);
        if (last !== undefined && last.zxid > fact.lastZxid) {
          this.#violated(`leader ${fact.server} lacks ${formatZxid(last.zxid)}`);
        }
        return;
      }
      case "ZkClientAnswer": {
        const seen = this.#zxidOfSession.get(fact.session) ?? 0;
        if (fact.zxid < seen) this.#violated(`session ${fact.session} went back`);
        else this.#zxidOfSession.set(fact.session, fact.zxid);
        return;
      }
      case "ZkSessionExpiring":
        if (fact.sinceTouchMs < fact.timeoutMs) this.#violated("expired early");
        return;
      default:
        return;
    }
  }

  /** Forgets a server's progress when it restarts. */
  restarted(server: number): void {
    this.#reached.delete(server);
  }

  #violated(what: string): void {
    this.violations.push(what);
  }
}
