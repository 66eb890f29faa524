/** Carries out the steps of a rollout like a careful operator. A step yields while it waits. */

import type { Excuse } from "../../../src/checks/excuse.ts";
import { brokerConfigOf } from "../../../src/cluster/backend.ts";
import { leaderlessQuorum, whyNotInSync } from "../../../src/cluster/in-sync.ts";
import type { Pending } from "../../../src/cluster/liveness.ts";
import { effectsOf } from "../../../src/faults/plan.ts";
import {
  pauseUntil,
  RESTART_PAUSE,
  type Task as TaskOf,
  waitFor,
} from "../../../src/faults/waiting.ts";
import type { RolloutEvent } from "../../../src/observe/rollout.ts";
import type { ClusterView } from "../../../src/observe/state/cluster-view.ts";
import { MigrationState } from "../../../src/observe/state/control-planes.ts";
import { type UntestedRequirement, untested } from "../../../src/scenario/requirement.ts";
import type { RolloutPlan, RolloutStep } from "../../../src/scenario/rollout/schema.ts";
import {
  formatStep,
  protocolOfStep,
  releaseOfStep,
  serversIn,
} from "../../../src/scenario/rollout/steps.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import {
  formatTime,
  MILLISECOND,
  type Micros,
  parseDuration,
  SECOND,
  type SimNode,
  type World,
} from "../../../src/sim/index.ts";
import { kafkaNetwork } from "../network/network.ts";
import { headStartMs } from "../nodes/broker-settings.ts";
import type { Deployments } from "../nodes/deployments.ts";
import { releaseFeatures } from "../nodes/feature-levels.ts";
import type { MetadataCopies } from "./metadata-copies.ts";
import { createZnode, deleteZnode, setZnode, type Tool, updateFeatures } from "./tools.ts";

export interface RolloutParts {
  readonly world: World;
  readonly view: ClusterView;
  readonly scenario: Scenario;
  readonly plan: RolloutPlan;
  readonly deployments: Deployments;
}

/** Why a step cannot continue. */
export interface Obstacle extends Pending {
  readonly excusedAs?: Excuse;
}

export type Task = TaskOf<Obstacle>;

const RETRY = 2 * SECOND;
/** A process that takes longer than this to shut down is killed. */
const GRACE_PERIOD = 30 * SECOND;

export class Operator {
  readonly notes: string[] = [];
  readonly untested: UntestedRequirement[] = [];
  /** The machine on which the tools run. */
  readonly console: SimNode;
  readonly #parts: RolloutParts;
  readonly #copies: MetadataCopies;
  /** By node: the number of faults that keep it down. */
  readonly #outages = new Map<string, number>();
  /** True from a restart until the cluster has recovered from it. */
  #isRecovering = false;

  constructor(parts: RolloutParts, copies: MetadataCopies) {
    this.#parts = parts;
    this.#copies = copies;
    this.console = parts.world.addNode({ name: "console", group: "client", factory: () => ({}) });
    for (const [kind, change] of [
      ["FaultStarted", 1],
      ["FaultEnded", -1],
    ] as const) {
      parts.world.observers.on(kind, ({ fault, targets }) => {
        if (!effectsOf(fault).node?.keepsDown || fault.duration === 0) return;
        for (const name of targets)
          this.#outages.set(name, (this.#outages.get(name) ?? 0) + change);
      });
    }
  }

  observe(event: RolloutEvent): void {
    this.#parts.world.observeStep(event, this.console.id);
  }

  /**
   * What an `until` waits for happens right after the last restart of the roll before it. The recovery from
   * that restart therefore counts for the `until`, which would otherwise begin when everything is over.
   */
  *run(step: RolloutStep, next: RolloutStep | undefined): Task {
    if (this.#isRecovering) {
      yield* this.#recover();
      // Every roll ends with this poll, so the events do not depend on where the step ends.
      yield null;
    }
    const { start, retire, roll, until, wait, features } = step;
    this.#reportIdle(step);
    if (start !== undefined) yield* this.#start(start);
    else if (retire !== undefined) yield* this.#shutDown(this.#nodes(retire));
    else if (roll !== undefined) yield* this.#roll(roll, step);
    else if (until !== undefined) yield* waitFor(() => this.#obstacleTo(until));
    else if (wait !== undefined) yield* this.#pause(parseDuration(wait) as Micros);
    else if (features !== undefined) yield* this.#setFeatures(step);
    else yield* this.#changeZnode(step);
    if (next?.until === undefined) yield* this.#recover();
    // Even an instant step lasts long enough for a fault to begin during it.
    if (!this.#isRecovering) yield null;
  }

  /** Names the servers to which a step does not apply. */
  #reportIdle(step: RolloutStep): void {
    const { start, retire, roll } = step;
    const idle = this.#nodes(start ?? retire ?? roll ?? "")
      .filter(({ isHeld }) => isHeld === (start === undefined))
      .map(({ name }) => name);
    if (idle.length === 0) return;
    const why = start === undefined ? "not started, or retired" : "already started";
    const text = formatStep(step, this.#parts.plan);
    const reason = `the step "${text}" skipped ${idle.join(", ")} (${why})`;
    const remedy = `Leave ${idle.join(", ")} out of that step`;
    this.untested.push(untested({ kind: "action", name: text }, { reason, remedy }));
  }

  *#recover(): Task {
    if (!this.#isRecovering) return;
    this.#isRecovering = false;
    yield* this.#pause(RESTART_PAUSE);
    yield* waitFor(() => this.#unhealthy());
  }

  /** Describes the brokers that a finalized migration has left behind, or returns null. */
  stranded(): string | null {
    const { view, deployments } = this.#parts;
    if (view.planes.migration !== MigrationState.FINALIZED) return null;
    const names = this.#nodes("brokers")
      .filter(({ name, isHeld }) => !isHeld && deployments.of(name).mode !== "kraft")
      .map(({ name }) => name);
    if (names.length === 0) return null;
    return `the migration was finalized without moving ${names.join(", ")} to KRaft mode. Brokers in ZooKeeper mode now get no metadata, and cannot register again`;
  }

  /** Restarts a group of servers together, or only the quorum's leader. */
  *workAround(cause: string, target: string): Task {
    const { world, view } = this.#parts;
    const all =
      target === "controller-leader"
        ? world.nodes.filter(({ id }) => id === view.quorum.leader?.node)
        : this.#nodes(target);
    const nodes = all.filter(({ isHeld }) => !isHeld);
    if (nodes.length === 0) return;
    const names = nodes.map(({ name }) => name).join(", ");
    this.notes.push(
      `the rollout restarted ${names} at ${formatTime(world.now)} to work around ${cause}`,
    );
    yield* this.#shutDown(nodes);
    for (const node of nodes) yield* this.#release(node);
  }

  /** Starting a node must not cut short a fault that has taken it down in the meantime. */
  *#release(node: SimNode): Task {
    node.isHeld = false;
    const down = { detail: "down", reason: `a fault keeps ${node.name} down` };
    yield* waitFor(() => (this.#outages.get(node.name) ? down : null));
    this.#parts.world.start(node);
  }

  /** A single server may have to wait for others that a later step starts. */
  *#start(target: string): Task {
    const nodes = this.#nodes(target);
    const { inCharge, migration } = this.#parts.view.planes;
    if (
      target.startsWith("c") &&
      inCharge === "zookeeper" &&
      migration === MigrationState.DUAL_WRITE
    )
      this.untested.push(
        untested(
          { kind: "action", name: `start ${target} again` },
          {
            reason: `${target} restarted with the metadata of the reverted migration, so no new one can begin. A rollout cannot provision a second quorum`,
            remedy: "Rehearse the second migration in a scenario of its own",
          },
        ),
      );
    const headStart = headStartMs(nodes.length, brokerConfigOf(this.#parts.scenario)) * MILLISECOND;
    for (const node of nodes) {
      yield* this.#release(node);
      if (target === "controllers" && node === nodes[0]) yield* this.#pause(headStart);
    }
    if (target === "controllers") yield* waitFor(() => this.#leaderless());
  }

  *#roll(target: string, step: RolloutStep): Task {
    const { deployments, plan } = this.#parts;
    yield* waitFor(() => this.#unhealthy());
    for (const node of this.#nodes(target)) {
      yield* this.#recover();
      deployments.plan(node.name, step.mode, releaseOfStep(step, plan), protocolOfStep(step, plan));
      if (node.isHeld) continue;
      yield* this.#shutDown([node]);
      yield* this.#release(node);
      this.#isRecovering = true;
    }
  }

  *#shutDown(nodes: readonly SimNode[]): Task {
    const { world } = this.#parts;
    const deadline = world.now + GRACE_PERIOD;
    for (const node of nodes) {
      node.isHeld = true;
      this.observe({ kind: "RolloutStopsServer", server: node.name });
      world.stop(node);
    }
    while (nodes.some(({ running }) => running) && world.now < deadline) yield null;
    for (const node of nodes.filter(({ running }) => running)) {
      this.notes.push(
        `the rollout killed ${node.name}, which had not shut down after ${formatTime(GRACE_PERIOD)}`,
      );
      world.kill(node);
    }
  }

  *#setFeatures(step: RolloutStep): Task {
    const { deployments, plan } = this.#parts;
    const release = releaseOfStep(step, plan);
    const levels =
      release === null
        ? Object.entries(step.features as { readonly [name: string]: number })
        : [...releaseFeatures(deployments.installation(release))];
    const levelOf = (name: string): number => deployments.levels.get(name) ?? 0;
    const updates = levels.map(([name, level]) => ({
      name,
      level,
      isDowngrade: level < levelOf(name),
    }));
    if (levels.every(([name, level]) => levelOf(name) === level))
      this.notes.push(`the step "${formatStep(step, plan)}" changed no feature level`);
    let reason = "the new levels have not been committed";
    const tool = updateFeatures(updates, (error) => {
      reason = `Kafka rejects the levels: ${error}`;
    });
    yield* this.#use(tool, "brokers", () =>
      levels.every(([name, level]) => levelOf(name) === level)
        ? null
        : { detail: "features", reason, excusedAs: "features-not-set" },
    );
  }

  *#changeZnode({ data = "", ...step }: RolloutStep): Task {
    const { znodes } = this.#copies;
    const path = step["create-znode"] ?? step["delete-znode"] ?? step["set-znode"] ?? "";
    const old = znodes.get(path);
    const use = (tool: Tool, isDone: () => boolean): Task =>
      this.#use(tool, "zookeeper", () =>
        isDone() ? null : { detail: "znode", reason: `ZooKeeper has not changed ${path}` },
      );
    if ("create-znode" in step) yield* use(createZnode(path), () => znodes.has(path));
    else if ("set-znode" in step) yield* use(setZnode(path, data), () => znodes.get(path) === data);
    // A broker recreates /controller at once, with other data.
    else yield* use(deleteZnode(path), () => old === undefined || znodes.get(path) !== old);
  }

  /** Runs a tool against one server after another, until its change has been committed. */
  *#use(tool: Tool, target: string, pending: () => Obstacle | null): Task {
    const { world } = this.#parts;
    const servers = this.#nodes(target);
    let [attempts, retryAt] = [0, 0];
    for (const obstacle of waitFor(pending)) {
      const { context } = this.console;
      if (context !== null && world.now >= retryAt) {
        retryAt = world.now + RETRY;
        const { name } = servers[attempts++ % servers.length] as SimNode;
        context.enter(() => tool(kafkaNetwork(world, context), name));
      }
      yield (target === "zookeeper" ? this.#ensembleDown() : this.#unhealthy()) ?? obstacle;
    }
  }

  *#pause(time: Micros): Task {
    const { world } = this.#parts;
    yield* pauseUntil(world, world.now + time);
  }

  #obstacleTo(wanted: NonNullable<RolloutStep["until"]>): Obstacle | null {
    const { planes, topics, lives, brokers } = this.#parts.view;
    if (wanted === "finalized") {
      if (planes.migration === MigrationState.FINALIZED) return null;
      return this.#unhealthy() ?? { detail: wanted, reason: "the migration is not finalized" };
    }
    if (wanted === "dual-write") {
      if (!this.#copies.isCopied) {
        const reason = "the metadata has not been copied to KRaft";
        return this.#unhealthy() ?? { detail: "copy", reason, excusedAs: "metadata-not-copied" };
      }
      const reason = this.#copies.difference("zookeeper");
      return reason === null ? null : { detail: wanted, reason, excusedAs: "DualWriteKeepsUp" };
    }
    for (const { name, topic, partition, state } of [...topics.values()].flat()) {
      if (lives[brokers[state?.leader ?? -1]?.node ?? -1] === "running") continue;
      const reason = `${name} has no running leader (leader ${state?.leader}, ISR [${state?.isr}])`;
      return { detail: wanted, reason, topic, partition, excusedAs: "Convergence" };
    }
    return null;
  }

  #ensembleDown(): Obstacle | null {
    if (this.#parts.view.ensemble.leader !== null) return null;
    return {
      detail: "zookeeper",
      reason: "ZooKeeper has no serving leader",
      excusedAs: "Convergence",
    };
  }

  #leaderless(): Obstacle | null {
    const { world, view } = this.#parts;
    return asStall(leaderlessQuorum(world.nodes, view));
  }

  #unhealthy(): Obstacle | null {
    const { world, view } = this.#parts;
    return asStall(whyNotInSync(world.nodes, view));
  }

  #nodes(target: string): SimNode[] {
    const { world, scenario } = this.#parts;
    return serversIn(target, scenario).flatMap((name) => world.nodeNamed(name) ?? []);
  }
}

function asStall(pending: Pending | null): Obstacle | null {
  return pending && { ...pending, excusedAs: "Convergence" };
}
