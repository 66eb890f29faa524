/** Requires that all ZooKeeper servers end up serving the same tree, also after a restart. */

import { INVARIANTS } from "../../checks/catalogue.ts";
import { Check } from "../../checks/invariants/invariant.ts";
import { failure } from "../../checks/problem.ts";
import { type BackendEnsemble, type ServerTree, zooKeeperConfigOf } from "../../cluster/backend.ts";
import { notConverged } from "../../cluster/convergence.ts";
import { formatZxid } from "../../model/zookeeper/txn.ts";
import { formatTime, MILLISECOND, type Micros, parseDuration } from "../../sim/index.ts";
import { listOf } from "../../util/maps.ts";
import type { TrialParts } from "../extension.ts";
import type { Contribution, Participant } from "../participant.ts";

/** Since 3.9.3, ZooKeeper repairs an empty log and then exits, so it needs a second start. */
const HOPELESS_STARTS = 2;

export class FinalTrees implements Participant {
  readonly #parts: TrialParts;
  readonly #ensemble: BackendEnsemble;
  readonly #check: Check;
  /** By server: why its starts have failed since it last ran and the last fault ended. */
  readonly #failures = new Map<number, string[]>();
  readonly #notes: string[] = [];

  constructor(parts: TrialParts, ensemble: BackendEnsemble) {
    this.#parts = parts;
    this.#ensemble = ensemble;
    this.#check = new Check(
      "ZabServersAgree",
      INVARIANTS["ZabServersAgree"]?.description ?? "",
      parts.report,
    );
    const { observers } = parts.cluster.world;
    observers.on("ZkLoadFailed", ({ server, reason }) =>
      listOf(this.#failures, server).push(reason),
    );
    observers.on("ZkStateChanged", ({ server }) => this.#failures.delete(server));
    observers.on("FaultEnded", () => this.#failures.clear());
  }

  inspect(isStopped: () => boolean): void {
    const { world, view, zooKeepers, brokers } = this.#parts.cluster;
    // A migration has retired the ensemble.
    const survivors = zooKeepers.filter(({ name }) => !view.lost.has(name));
    if (survivors.some(({ isHeld }) => isHeld)) return;
    if (view.lost.majority.length > 0) return;
    const endedAt = world.now;
    const before = this.#awaitAgreement("at the end", isStopped, ({ isServing }) => isServing);
    if (before === null || isStopped()) return;
    const { tickTime, initLimit } = zooKeeperConfigOf(this.#parts.scenario);
    if (world.now - endedAt > initLimit * tickTime * MILLISECOND)
      this.#notes.push(
        `the last ZooKeeper server rejoined only at ${formatTime(world.now)}, although the clients had finished at ${formatTime(endedAt)}`,
      );
    // If they restart together, none can repair another from its memory.
    for (const node of survivors) world.kill(node);
    for (const node of survivors) world.start(node);
    // Real brokers would make the election expensive.
    const isReady = ({ isServing, zxid }: ServerTree): boolean =>
      isServing || (brokers.length > 0 && zxid === before.zxid);
    const after = this.#awaitAgreement("after a restart", isStopped, isReady);
    if (
      after === null ||
      after.zxid > before.zxid ||
      this.#check.holds(after.zxid === before.zxid && after.digest === before.digest)
    )
      return;
    const observed = `after a restart, the servers no longer have the znodes that they had at ${formatZxid(before.zxid)}`;
    this.#check.fail(world.now, failure("restarted", observed));
  }

  /** Returns the tree that all servers have, or else reports why they do not. */
  #awaitAgreement(
    when: string,
    isStopped: () => boolean,
    isReady: (tree: ServerTree) => boolean,
  ): ServerTree | null {
    const {
      cluster: { world, view },
      scenario,
      facts,
      report,
    } = this.#parts;
    const servers = facts.zookeeperServers.filter((id) => !view.lost.has(`zk${id}`));
    const readyTree = (server: number): ServerTree | null => {
      const tree = this.#ensemble.treeOf(server);
      return tree !== null && isReady(tree) ? tree : null;
    };
    const isHopeless = (server: number): boolean =>
      (this.#failures.get(server)?.length ?? 0) >= HOPELESS_STARTS;
    const isSettled = (): boolean => {
      const others = servers.filter((server) => !isHopeless(server)).map(readyTree);
      return (
        2 * others.length <= facts.zookeeperServers.length ||
        others.every((tree) => tree !== null && tree.zxid === others[0]?.zxid)
      );
    };
    if (!isSettled())
      world.runUntilCondition(
        () => isStopped() || isSettled(),
        world.now + (parseDuration(scenario.converge) as Micros),
      );
    if (isStopped()) return null;
    const absent = servers.filter((server) => readyTree(server) === null);
    for (const server of absent) {
      const cause = this.#failures.get(server)?.at(-1);
      const pending = {
        detail: cause === undefined ? "not-serving" : "down",
        reason: `zk${server} does not serve ${when}`,
      };
      const finding = { ...notConverged(pending, world.now, scenario.converge), brokers: [server] };
      if (cause !== undefined)
        report({ ...finding, observed: `zk${server} cannot start: ${cause}` });
      else if (!isSettled()) report(finding);
    }
    const trees = servers.flatMap((server) =>
      absent.includes(server) ? [] : { ...(readyTree(server) as ServerTree), server },
    );
    return this.#areEqual(trees, when) && absent.length === 0 ? (trees[0] ?? null) : null;
  }

  #areEqual(trees: readonly (ServerTree & { readonly server: number })[], when: string): boolean {
    const [newest, ...others] = trees.toSorted((a, b) => b.zxid - a.zxid);
    if (newest === undefined) return false;
    const different = others.filter(
      ({ zxid, digest }) => !this.#check.holds(zxid === newest.zxid && digest === newest.digest),
    );
    for (const { server, zxid } of different) {
      const problem =
        zxid === newest.zxid
          ? failure(
              "other-znodes",
              `${when}, servers ${server} and ${newest.server} are both at ${formatZxid(zxid)}, but have different znodes`,
            )
          : failure(
              "behind",
              `${when}, server ${server} stays at ${formatZxid(zxid)}, while server ${newest.server} is at ${formatZxid(newest.zxid)}`,
            );
      this.#check.fail(this.#parts.cluster.world.now, problem, {
        brokers: [server, newest.server],
      });
    }
    return different.length === 0;
  }

  contribution(): Contribution {
    return this.#check.evaluated === 0
      ? {}
      : { notes: this.#notes, coverage: new Map([[this.#check.name, null]]) };
  }
}
