/** Runs the scenario's `zookeeperClients`, and checks their history. */
import { NOT_EXERCISED } from "../../checks/catalogue-entry.ts";
import { AFTER_METADATA_LOSS } from "../../checks/invariants/lost-metadata.ts";
import type { ZnodeCounts } from "../../checks/znodes/counts.ts";
import type { ZnodeChecks } from "../../checks/znodes/guarantees.ts";
import { checkZnodeHistory, znodeChecks } from "../../checks/znodes/history.ts";
import type { Commit } from "../../checks/znodes/states.ts";
import { zooKeeperConfigOf } from "../../cluster/backend.ts";
import { every, notConverged } from "../../cluster/convergence.ts";
import { ZkCode } from "../../model/zookeeper/txn.ts";
import { isUpdate, type SessionHistory } from "../../observe/history/znodes.ts";
import { zooKeeperClientNames } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { MILLISECOND, type Micros, parseDuration, type SimNode } from "../../sim/index.ts";
import { getOrCreate } from "../../util/maps.ts";
import { ZnodeClient, type ZnodeLoad } from "../../workloads/znodes/client.ts";
import { modelZnodeClients } from "../../workloads/znodes/library.ts";
import { isSetup } from "../../workloads/znodes/requests.ts";
import type { TrialParts } from "../extension.ts";
import type { Contribution, Participant } from "../participant.ts";

export const NO_ZNODE_WRITE = "nothing happened: ZooKeeper acknowledged no write of the load";

export class ZnodeClients implements Participant {
  readonly targets: readonly SimNode[];
  readonly sessions: SessionHistory[] = [];
  readonly #parts: TrialParts;
  readonly #load: ZnodeLoad;
  readonly #checks: ZnodeChecks;
  readonly #commits: Commit[] = [];
  #counts: ZnodeCounts | null = null;
  #hasLoadWritten = false;

  constructor(
    parts: TrialParts,
    { rate, sessionTimeout }: NonNullable<Scenario["zookeeperClients"]>,
  ) {
    const { cluster, scenario, report } = parts;
    const { world, view } = cluster;
    this.#parts = parts;
    this.#checks = znodeChecks(report);
    this.#load = {
      rate,
      sessionTimeoutMs:
        sessionTimeout === undefined
          ? cluster.config["zookeeper.session.timeout.ms"]
          : Math.ceil((parseDuration(sessionTimeout) as Micros) / MILLISECOND),
      sessions: this.sessions,
      now: () => world.now,
      isStopped: false,
      owingReads: new Set(),
    };
    const add = cluster.ensemble?.addClient ?? modelZnodeClients(world, cluster.zooKeepers);
    this.targets = zooKeeperClientNames(scenario).map((name) =>
      add(name, (context, library) =>
        context.spawn("use ZooKeeper", new ZnodeClient(context, library, this.#load).run()),
      ),
    );
    // A later leader can bring back what an earlier one had lost.
    const firstCommits = new Map<string, Micros>();
    view.ensemble.onCommitted((txn, zxid, now) => {
      const at = getOrCreate(firstCommits, `${zxid} ${JSON.stringify(txn)}`, () => now);
      this.#commits.push({ txn, zxid, at: Math.max(at, this.#commits.at(-1)?.at ?? 0) });
    });
    view.ensemble.onForgotten(({ from }) => this.#commits.splice(from));
  }

  startLoad(): void {
    for (const node of this.targets) this.#parts.cluster.world.start(node);
  }

  stopLoad(): void {
    this.#load.isStopped = true;
    this.#hasLoadWritten = !this.owesWrite();
  }

  owesWrite(): boolean {
    return !this.#load.sessions.some(({ calls }) =>
      calls.some(
        ({ request, reply }) => isUpdate(request) && !isSetup(request) && reply?.code === ZkCode.OK,
      ),
    );
  }

  /** The first reads show the watches that never fired, and the second ones the ephemerals that stayed. */
  settle(isStopped: () => boolean): [] {
    if (!this.#readEverything(isStopped)) return [];
    const { cluster, scenario } = this.#parts;
    this.#runUntil(() => isStopped() || this.#openSessions().length === 0);
    if (isStopped()) return [];
    const check = this.#checks.AbandonedSessionsEnd;
    check.evaluated++;
    for (const { client, id } of this.#openSessions())
      check.fail(
        cluster.world.now,
        `session 0x${id.toString(16)} of ${client} is still open, more than ${scenario.converge} after its last use`,
      );
    this.#readEverything(isStopped);
    return [];
  }

  #readEverything(isStopped: () => boolean): boolean {
    const { cluster, scenario, report } = this.#parts;
    const { owingReads } = this.#load;
    for (const { name } of this.targets) if (!cluster.view.lost.has(name)) owingReads.add(name);
    this.#runUntil(() => isStopped() || owingReads.size === 0);
    if (isStopped()) return false;
    if (owingReads.size === 0) return true;
    const reason = `${[...owingReads].join(", ")} cannot write to ZooKeeper`;
    report(
      notConverged({ detail: "zookeeper-client", reason }, cluster.world.now, scenario.converge),
    );
    return false;
  }

  #openSessions(): SessionHistory[] {
    const open = new Set<number>();
    for (const { txn } of this.#commits) {
      if (txn.type === "createSession") open.add(txn.session);
      if (txn.type === "closeSession") open.delete(txn.session);
    }
    return this.#load.sessions.filter(({ id }) => open.has(id));
  }

  /** A client may need a whole session to leave a dead server, and so does a session to expire. */
  #runUntil(condition: () => boolean): void {
    const {
      cluster: { world },
      scenario,
    } = this.#parts;
    const limit = (parseDuration(scenario.converge) as Micros) + this.#maxStaleness;
    world.runUntilCondition(every(10, condition), world.now + limit);
  }

  /** A deposed leader, its follower and the client each take their timeout to notice. */
  get #maxStaleness(): Micros {
    const { tickTime, initLimit, syncLimit, minSessionTimeoutTicks, maxSessionTimeoutTicks } =
      zooKeeperConfigOf(this.#parts.scenario);
    const capped = Math.min(this.#load.sessionTimeoutMs, maxSessionTimeoutTicks * tickTime);
    const session = Math.max(capped, minSessionTimeoutTicks * tickTime);
    return (session + (initLimit + 2 * syncLimit) * tickTime) * MILLISECOND;
  }

  checkHistory(): void {
    this.#counts = this.#evaluate(this.#checks, this.#parts.cluster.view.ensemble.leader === null);
  }

  #evaluate(checks: ZnodeChecks, isDown = false): ZnodeCounts {
    const rollbacks = this.#parts.cluster.view.ensemble.forgotten.map(({ at }) => at);
    const { sessions } = this.#load;
    return checkZnodeHistory(
      { sessions, commits: this.#commits, rollbacks, maxStaleness: this.#maxStaleness, isDown },
      checks,
    );
  }

  contribution(): Contribution {
    const { forgotten } = this.#parts.cluster.view.ensemble;
    let reason =
      forgotten.length > 0 ? `it cannot be judged ${AFTER_METADATA_LOSS}` : NOT_EXERCISED;
    if (this.#counts?.unreadable) reason = "the ensemble did not recover";
    if (this.#counts === null) reason = "the trial ended early";
    const znodes = this.#counts ?? this.#evaluate(znodeChecks(() => {}));
    return {
      coverage: new Map(
        Object.values(this.#checks).map(({ name, evaluated }) => [
          name,
          evaluated > 0 ? null : reason,
        ]),
      ),
      doubt: this.#counts !== null && !this.#hasLoadWritten ? NO_ZNODE_WRITE : null,
      activity: { znodes },
    };
  }
}
