/** Decides what follows when an instance exits by itself: a restart, nothing, or the end of the trial. */
import type { Cluster } from "../../../src/cluster/cluster.ts";
import { missingProtocol } from "../../../src/cluster/wire/missing-protocols.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import type { SimNode } from "../../../src/sim/index.ts";
import type { InstanceAccount } from "./application-account.ts";
import { type Application, isBrief } from "./application-runtime.ts";
import type { Completion } from "./completion.ts";
import { withAdvice } from "./exit-reason.ts";
import type { Obstacle } from "./obstacle.ts";
import type { Supervisor } from "./supervisor.ts";

export interface Instance {
  readonly node: SimNode;
  readonly application: Application;
  readonly account: InstanceAccount;
}

interface Parts {
  readonly cluster: Cluster;
  readonly scenario: Scenario;
  readonly supervisor: Supervisor;
  readonly completion: Completion;
  /** The instances that must not be started again. */
  readonly done: Set<SimNode>;
  readonly giveUp: (why: Obstacle) => void;
}

export class Exits {
  /** The last exit of each consumer or server, and of whatever stays down after a failure, by instance. */
  readonly last = new Map<string, string>();
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** `isEnding` is true once the trial stops the applications. */
  exited(instance: Instance, code: number, reason: string | null, isEnding: boolean): void {
    const { supervisor, completion, done } = this.#parts;
    const { node, application, account } = instance;
    const restarts = supervisor.restartsAfter(node, application, code);
    const isService = !application.load && (account.joined || account.activity.ports.size > 0);
    const isLeftDown = restarts === false && code !== 0 && !done.has(node);
    const hasGivenUp = code === 0 && !account.worked && account.lastError !== null;
    if (!isEnding && (isService || isLeftDown || hasGivenUp))
      this.last.set(account.name, account.exited(code, reason));
    const hasFailed =
      code !== 0 || (!isEnding && restarts !== false && this.#wasCutShort(instance));
    if (hasFailed) {
      // A load generator may exit with an error when it is told to stop.
      if (!isEnding && !done.has(node))
        this.#failed(
          instance,
          code,
          withAdvice(reason ?? account.reasonOf(code)),
          restarts ?? true,
        );
      return;
    }
    account.worked = true;
    if (restarts && !isEnding && !done.has(node)) {
      const restartAt = supervisor.restart(node, application, () => !done.has(node));
      if (isService) completion.active(restartAt);
    } else done.add(node);
  }

  /**
   * A Node service that fails to connect may run out of work and exit with code 0. Kubernetes restarts it,
   * so `effects` must not blame it for the work that it leaves undone.
   */
  #wasCutShort({ node, account: { activity } }: Instance): boolean {
    const { scenario, supervisor } = this.#parts;
    if (typeof scenario.effects !== "object") return false;
    const isService = activity.ports.size > 0 || activity.name in scenario.effects.readers;
    return isService && !supervisor.isUndisturbed(node);
  }

  #failed(
    { node, application, account }: Instance,
    code: number,
    reason: string,
    restarts: boolean,
  ): void {
    const { cluster, scenario, supervisor, completion, done, giveUp } = this.#parts;
    // A failure that a fault explains is not the reason for a verdict.
    if (supervisor.isUndisturbed(node)) account.failed(reason);
    const restartAt = restarts ? supervisor.failed(node, application, reason) : null;
    if (!restarts) done.add(node);
    const missing = missingProtocol(reason, cluster);
    const isAlone = scenario.apps.length === 1 && application.count === 1;
    // Another attempt helps only if a topic or another application may have been late.
    const isIndependent =
      account.topics.size === 0 && (isAlone || account.neighbors.size + account.refused.size === 0);
    const isHopeless = restartAt === null || (isBrief(scenario) && isIndependent);
    if (missing !== null) giveUp(account.obstacle(missing));
    else if (!isHopeless && supervisor.crashLoopOf(node) === null) completion.active(restartAt);
    else if (!account.worked) {
      const exit = `exited with code ${code}`;
      const predicate = `${reason.includes(exit) ? "" : `${exit} and `}cannot start: ${reason}`;
      giveUp(account.explain(account.obstacle(predicate)));
    }
  }
}
