/**
 * Extension points for custom workloads, checks and faults written in TypeScript.
 *
 * Failure files cannot store functions, so a replay must supply the same extensions. Extensions
 * must be deterministic: take time and randomness from the simulation, as a workload does through its
 * `context`, and use no promises or platform timers.
 */

import type { CustomCheck, Finding, PublicFinding } from "../checks/finding.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { createAdmin } from "../model/clients/admin/admin.ts";
import type { Admin, Consumer, Producer } from "../model/clients/api.ts";
import {
  CONSUMER_DEFAULTS,
  type ConsumerConfig,
  PRODUCER_DEFAULTS,
  type ProducerConfig,
} from "../model/clients/config.ts";
import { createConsumer } from "../model/clients/consumer/consumer.ts";
import { createProducer } from "../model/clients/producer/producer.ts";
import { stringDeserializer, stringSerializer } from "../model/clients/serializers.ts";
import type { ReplacedByVariant } from "../model/variants/registry.ts";
import type { MicroOp, OpFunction, OpType } from "../observe/history/history.ts";
import type { Roles } from "../observe/state/roles.ts";
import { type Needed, type Requirement, untested } from "../scenario/requirement.ts";
import type { Scenario } from "../scenario/scenario.ts";
import {
  type Flow,
  type Micros,
  type Observation,
  type ObservationListener,
  type ProcessContext,
  parseDuration,
  type SimNode,
  type World,
} from "../sim/index.ts";
import { messageShape } from "../util/message-shape.ts";
import { suggestion } from "../util/nearest.ts";
import type { HistoryRecorder } from "../workloads/history-recorder.ts";
import { SendCounter } from "../workloads/send-counter.ts";
import { type CheckObservers, checkObservers } from "./observation-kinds.ts";
import type { Contribution, Participant } from "./participant.ts";
import { existingReads } from "./reader-starts.ts";
import { RecordedSends } from "./recorded-sends.ts";
import type { TimelineEvent } from "./result.ts";

/** A custom client. It runs on a separate node, starting when the load starts. */
export interface OwnWorkload {
  /** The node's name, for logs and custom faults. Of a scenario's targets, only `all` includes it. */
  readonly name: string;
  /**
   * A generator that uses `yield*` for anything that takes virtual time. It starts over when the
   * node restarts. If it returns false, the trial fails.
   */
  readonly main: (client: WorkloadClient) => Flow<void>;
}

/** What a custom workload can use: its process, Kafka clients, and the history. */
export interface WorkloadClient {
  /** The workload's process, with its clock, timers and random numbers. */
  readonly context: ProcessContext;
  /**
   * Creates a producer with these settings. Its sends enter the history, so their values must be unique
   * within a partition. Tombstones and the sends of a transactional producer do not.
   */
  producer(config?: Partial<ProducerConfig>): Producer<string | null, string | null>;
  /** Creates a consumer with these settings. */
  consumer(config?: Partial<ConsumerConfig>): Consumer<string | null, string | null>;
  /** Returns an admin client. */
  admin(): Admin;
  /** True once all faults have healed. The workload must then return within `converge`, or the trial is inconclusive. */
  readonly stopped: boolean;
  /**
   * Appends an operation to the history for the black-box checks. Each incarnation of the node is
   * one logical process with at most one pending operation. Values must be unique within a
   * partition. Once a workload records a send itself, its producers stop recording theirs.
   */
  record(type: OpType, f: OpFunction, value: readonly MicroOp[]): void;
}

/** A custom invariant. Its findings are always violations, because no waiver applies to it. */
export interface OwnCheck {
  /** The name under which results report its findings. */
  readonly name: string;
  /** What must hold, in one sentence. */
  readonly description?: string;
  /**
   * Subscribes to observations. It may return a function, which is called at the end of the trial. The check
   * fails if any of its functions returns false.
   */
  // biome-ignore lint/suspicious/noConfusingVoidType: a function without a return statement returns void.
  readonly attach: (observers: CheckObservers, fail: CheckFail) => (() => void) | void;
}

/**
 * Reports a violation. `observed` describes what happened, in one sentence. By default, it is about the
 * partition of the observation that the listener has just received.
 */
export type CheckFail = (
  observed: string,
  about?: Partial<Pick<PublicFinding, "topic" | "partition" | "offset" | "brokers">>,
) => void;

/** A custom action that is applied to the cluster at a given time. */
export interface OwnFault {
  readonly name: string;
  /** Time after the start of the load, such as `"2s"`. */
  readonly at: string;
  /**
   * Acts through the world's controls, as in `world.kill(roles.leader("orders", 0))`. If it returns false, the
   * trial fails.
   */
  readonly apply: (world: World, roles: Roles) => void;
}

/** Your own additions to a trial. */
export interface OwnParts {
  /** Workloads that run on client machines, next to those of the scenario. */
  readonly workloads?: readonly OwnWorkload[];
  /** Checks that are evaluated along with the built-in ones. */
  readonly checks?: readonly OwnCheck[];
  /** Faults that act directly on the simulated world. */
  readonly faults?: readonly OwnFault[];
}

/** First logical process id of custom workloads, well above those of the scenario's clients. */
const FIRST_PROCESS = 10_000_000;
const PROCESSES_PER_WORKLOAD = 100_000;

/** How each warning about a custom workload starts. */
export const OWN_WORKLOAD = "your workload";

/** What a finding says about a user's function that has failed by its result. */
export const RETURNED_FALSE = "it returned false";

export interface Observed {
  readonly observation: object;
  readonly node: number;
}

interface Surroundings {
  readonly scenario: Scenario;
  readonly cluster: Cluster;
  readonly roles: Roles;
  readonly recorder: HistoryRecorder;
  readonly replaced: ReplacedByVariant;
  readonly control: { readonly stopped: boolean };
  readonly report: (finding: Finding) => void;
}

function partitionIn({
  topic,
  partition,
}: {
  topic?: unknown;
  partition?: unknown;
}): Pick<PublicFinding, "topic" | "partition"> {
  return typeof topic === "string" && typeof partition === "number" ? { topic, partition } : {};
}

export class OwnRuntime implements Participant {
  /** The observation at which each check first failed. A check that fails at the end has none. */
  readonly failedAt = new Map<string, Observed>();
  readonly #parts: OwnParts;
  readonly #surroundings: Surroundings;
  readonly #nodes: SimNode[] = [];
  readonly #finishers: (() => void)[] = [];
  readonly #untested = new Map<string, Requirement>();
  readonly #events: TimelineEvent[] = [];
  /** The workloads whose `main` has not returned, and whether each has created a producer. */
  readonly #running = new Map<string, boolean>();
  readonly #sends: SendCounter;
  readonly #applied: { readonly name: string; readonly at: Micros }[] = [];

  constructor(parts: OwnParts, surroundings: Surroundings) {
    this.#parts = parts;
    this.#surroundings = surroundings;
    const names = (parts.workloads ?? []).map(({ name }) => name);
    this.#sends = new SendCounter(surroundings.recorder, names);
    for (const check of parts.checks ?? []) this.#attach(check);
    for (const [i, workload] of (parts.workloads ?? []).entries()) {
      this.#nodes.push(this.#client(workload, FIRST_PROCESS + i * PROCESSES_PER_WORKLOAD));
    }
    const aimsAtClients = surroundings.scenario.faults.some((fault) =>
      /\bclients\b/.test(`${fault.target} ${"peers" in fault ? fault.peers : ""}`),
    );
    if (aimsAtClients && this.#nodes.length > 0)
      this.#leaveUntested(
        { kind: "fault", name: "the target clients" },
        `${OWN_WORKLOAD}s are not part of the target clients`,
        "Reach them with a custom fault, and name the other clients in the target",
      );
  }

  startLoad(): void {
    const { world } = this.#surroundings.cluster;
    for (const node of this.#nodes) {
      world.start(node);
      this.#events.push({ at: world.now, description: `your workload "${node.name}" starts` });
    }
    for (const fault of this.#parts.faults ?? []) {
      const delay = parseDuration(fault.at);
      if (delay === null) {
        throw new RangeError(`fault ${fault.name}: at ${fault.at}: expected a duration such as 2s`);
      }
      world.at(world.now + delay, () => this.#apply(fault));
    }
  }

  get hasAppliedFault(): boolean {
    return this.#applied.length > 0;
  }

  /** A producer that has not sent anything counts only if the trial would otherwise have no write. */
  owesWrite(trustsRetries: boolean): boolean {
    if (this.#running.size === 0) return false;
    const { invoked, acknowledged, pending } = this.#sends.count();
    if (acknowledged > 0 || (trustsRetries && pending > 0)) return false;
    const { scenario, recorder } = this.#surroundings;
    const isAlone = scenario.producers.length === 0 && recorder.acknowledged === 0;
    return invoked > 0 || (isAlone && [...this.#running.values()].includes(true));
  }

  /** A workload may return false after the load, as when it reads its records back. */
  settle(isStopped: () => boolean): [] {
    const { cluster, scenario } = this.#surroundings;
    const { world } = cluster;
    const unfinished = (): SimNode[] =>
      this.#nodes.filter(({ name, running }) => running && this.#running.has(name));
    if (unfinished().length === 0) return [];
    const until = world.now + (parseDuration(scenario.converge) as Micros);
    world.runUntilCondition(() => isStopped() || unfinished().length === 0, until);
    for (const { name } of isStopped() ? [] : unfinished())
      this.#leaveUntested(
        { kind: "check", name: `the result of ${name}` },
        `${OWN_WORKLOAD} "${name}" had not returned ${scenario.converge} after the cluster had recovered`,
        "Let it return once client.stopped is true, or raise converge",
      );
    return [];
  }

  contribution(): Contribution {
    const { faults = [] } = this.#parts;
    const late = faults
      .filter(({ name }) => !this.#applied.some((applied) => applied.name === name))
      .map(({ name }) => `your fault "${name}"`)
      .filter((name) => this.#surroundings.control.stopped && !this.#untested.has(name))
      .map((name) =>
        untested(
          { kind: "fault", name },
          {
            reason: `${name} never fired: the load had already ended`,
            remedy: "Raise duration",
            isOnceEnough: true,
          },
        ),
      );
    return {
      events: this.#events,
      requirements: [...this.#untested.values(), ...late],
      activity: faults.length > 0 ? { ownFaults: this.#applied } : {},
    };
  }

  #leaveUntested(needed: Needed, reason: string, remedy: string): void {
    this.#untested.set(needed.name, untested(needed, { reason, remedy }));
  }

  #apply(fault: OwnFault): void {
    const { cluster, roles, control } = this.#surroundings;
    const at = cluster.world.now;
    this.#events.push({ at, description: `your fault "${fault.name}" is applied` });
    const returned: unknown = fault.apply(cluster.world, roles);
    if (returned === false) this.#reportFalse(fault.name, `your fault "${fault.name}"`);
    if ("then" in Object(returned) || "throw" in Object(returned))
      this.#leaveUntested(
        { kind: "fault", name: `your fault "${fault.name}"` },
        `your fault "${fault.name}" did not run to its end, because apply returned a promise or a generator`,
        "Schedule its later steps with world.at",
      );
    else if (!control.stopped) this.#applied.push({ name: fault.name, at });
  }

  #reportFalse(name: string, subject: string): void {
    const { cluster, report } = this.#surroundings;
    report({
      check: name as CustomCheck,
      at: cluster.world.now,
      description: `The function of ${subject} does not return false`,
      observed: `${subject} returned false`,
      isCustom: true,
    });
  }

  /** Runs the checks' end-of-trial callbacks. */
  finish(): void {
    for (const finish of this.#finishers) finish();
  }

  #attach(check: OwnCheck): void {
    const { name, description = name, attach } = check;
    const { cluster, report } = this.#surroundings;
    const { world } = cluster;
    const { workloads = [], faults = [] } = this.#parts;
    let current: Observed | undefined;
    const fail: CheckFail = (observed, about = partitionIn(current?.observation ?? {})) => {
      if (current && !this.failedAt.has(name)) this.failedAt.set(name, current);
      const finding = { check: name as CustomCheck, at: world.now, description, observed };
      report({ ...finding, ...about, isCustom: true, detail: messageShape(String(observed)) });
    };
    const checkResult = (returned: unknown): void => {
      if (returned === false) fail(RETURNED_FALSE);
      else if (returned instanceof Promise)
        this.#leaveUntested(
          { kind: "check", name: `your check "${name}"` },
          `your check "${name}" returned a promise, which a trial cannot wait for`,
          "Make its functions synchronous",
        );
    };
    const observers = checkObservers(
      cluster.derived ? [world.observers, cluster.derived] : [world.observers],
      name,
      workloads.length + faults.length > 0,
      (listener) => (observation, node, at) => {
        current = { observation, node };
        checkResult(listener(observation, node, at));
        current = undefined;
      },
    );
    const on = (kind: string, listener: ObservationListener<never>): void => {
      if (cluster.missingKinds?.includes(kind))
        this.#leaveUntested(
          { kind: "check", name: `${kind} in your check "${name}"` },
          `your check "${name}" reads ${kind}, which real servers do not emit`,
          "Run this check on the model",
        );
      observers.on<Observation>(kind, listener as ObservationListener<Observation>);
    };
    const finish = attach({ ...observers, on }, fail);
    if (typeof finish === "function") this.#finishers.push(() => checkResult(finish()));
    else checkResult(finish);
  }

  #client({ name, main }: OwnWorkload, firstProcess: number): SimNode {
    const { cluster, recorder } = this.#surroundings;
    recorder.clients.push({ name, first: firstProcess, count: PROCESSES_PER_WORKLOAD });
    // The lower half of the processes is for the operations that the workload records itself.
    const sends = new RecordedSends(
      cluster.world,
      recorder,
      firstProcess + PROCESSES_PER_WORKLOAD / 2,
    );
    return cluster.world.addNode({
      name,
      group: "client",
      factory: (context) => {
        const process = firstProcess + context.incarnation - 1;
        sends.abandon();
        this.#running.set(name, false);
        context.spawn(name, this.#toEnd(name, main(this.#clientOf(name, context, process, sends))));
        return {};
      },
    });
  }

  *#toEnd(workload: string, flow: Flow<void>): Flow<void> {
    const returned: unknown = yield* flow;
    if (returned === false) this.#reportFalse(workload, `${OWN_WORKLOAD} "${workload}"`);
    this.#running.delete(workload);
  }

  /** Reports unknown settings, and accepts a number for `acks`, as scenarios do. */
  #reviewed<Config extends object>(workload: string, config: Config, defaults: object): Config {
    for (const key of Object.keys(config).filter((name) => !(name in defaults)))
      this.#leaveUntested(
        { kind: "setting", name: `${key} in ${workload}` },
        `${OWN_WORKLOAD} "${workload}" sets ${key}, which the model's client does not have`,
        `Remove or correct ${key}.${suggestion(key, Object.keys(defaults))}`,
      );
    if (!("acks" in config) || typeof config.acks !== "number") return config;
    return { ...config, acks: config.acks === -1 ? "all" : String(config.acks) };
  }

  #clientOf(
    clientId: string,
    context: ProcessContext,
    process: number,
    sends: RecordedSends,
  ): WorkloadClient {
    const { cluster, replaced, recorder, control } = this.#surroundings;
    const common = { context, clientId, addresses: cluster.addresses, replaced };
    return {
      context,
      producer: (config = {}) => {
        if (this.#running.has(clientId) && !config["transactional.id"])
          this.#running.set(clientId, true);
        return sends.attach(
          createProducer({
            ...common,
            config: this.#reviewed(clientId, config, PRODUCER_DEFAULTS),
            keySerializer: stringSerializer,
            valueSerializer: stringSerializer,
          }),
          config,
        );
      },
      consumer: (config = {}) =>
        createConsumer({
          ...common,
          startOffset: existingReads(this.#surroundings)?.startOffset,
          config: this.#reviewed(clientId, config, CONSUMER_DEFAULTS),
          keyDeserializer: stringDeserializer,
          valueDeserializer: stringDeserializer,
        }),
      admin: () => createAdmin({ ...common, config: {} }),
      get stopped() {
        return control.stopped;
      },
      record: (type, f, value) => {
        if (sends.admit(value)) recorder.record(process, type, f, context.kernel.now, value);
      },
    };
  }
}
