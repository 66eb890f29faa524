/**
 * Takes the `steps` of a scenario one after another, on the model or on real Kafka.
 *
 * Every timer keeps the scenario's length. A step holds or releases messages, and then waits for their
 * effect, so a timer may fire that the step did not ask for.
 */

import type { MessagesHeld } from "../../checks/invariants/server-health.ts";
import { rackOfBroker } from "../../cluster/backend.ts";
import {
  checkpointWait,
  describeStep,
  hasTimeoutSteps,
  isFault,
  isTimeoutStep,
  isUnnoticed,
  parseStep,
  rackmatesOf,
  STEP_PRODUCERS,
  type Step,
  type StepTaken,
  UNNOTICED_CRASHES,
} from "../../scenario/steps/steps.ts";
import { type Micros, SECOND } from "../../sim/index.ts";
import type { Schedule } from "../../workloads/produce.ts";
import type { TrialParts } from "../extension.ts";
import type { TrialExtension } from "../options.ts";
import type { Contribution, Participant } from "../participant.ts";
import { BrokerSteps, type Crash } from "./broker-steps.ts";
import { StateComparison } from "./checks/state-comparison.ts";
import { StepCheck } from "./checks/step-check.ts";
import { ControllerSteps } from "./controller-steps.ts";
import { FetchSteps } from "./fetch-steps.ts";
import { LastingSteps } from "./lasting-steps.ts";
import { REACTION_TIME, type Script, startScript } from "./message-gate.ts";
import { ProducerSteps } from "./producer-steps.ts";
import { Stage } from "./stage.ts";
import { StepClient } from "./step-client.ts";
import { MissedSteps } from "./step-requirements.ts";
import { TimeoutSteps } from "./timeout-steps.ts";

const SETUP_LIMIT: Micros = 120 * SECOND;

const ENDS_PROCESS: readonly Step["kind"][] = [
  "kill",
  "stop",
  "fast-restart",
  "power-off",
  "wipe-disk",
];

/** The injector reports these faults itself. */
const INJECTED: readonly Step["kind"][] = [...ENDS_PROCESS, "cut-off", "hang-disk"];

export class StepRunner implements Participant {
  readonly #steps: readonly Step[];
  readonly #stage: Stage;
  readonly #brokers: BrokerSteps;
  /** Null unless a step changes the controller. */
  readonly #controller: ControllerSteps | null;
  readonly #fetches: FetchSteps;
  readonly #lasting: LastingSteps;
  readonly #producers: ProducerSteps;
  /** Null unless writes time out in the steps. */
  readonly #timeouts: TimeoutSteps | null;
  readonly #client: StepClient;
  readonly #check: StepCheck | null;
  readonly #comparison: StateComparison | null;
  readonly #events: { at: Micros; description: string }[] = [];
  readonly #missed = new MissedSteps("steps");
  #isDone = (): boolean => false;

  constructor(
    parts: TrialParts,
    schedules: ReadonlyMap<string, Schedule>,
    extensions: readonly TrialExtension[] = [],
  ) {
    this.#steps = (parts.scenario.steps ?? []).flatMap((text) => parseStep(text) ?? []);
    this.#stage = new Stage(parts);
    this.#brokers = new BrokerSteps(this.#stage);
    this.#fetches = new FetchSteps(this.#stage);
    this.#lasting = new LastingSteps(this.#stage, this.#brokers, this.#fetches);
    this.#producers = new ProducerSteps(this.#stage, schedules);
    this.#timeouts = hasTimeoutSteps(parts.scenario.steps ?? [])
      ? new TimeoutSteps(this.#stage, () => this.#producers.sendRecord(STEP_PRODUCERS[0]))
      : null;
    this.#client = new StepClient(this.#stage);
    const { stepCheck, stepStates } = parts.scenario;
    const { world, view } = parts.cluster;
    this.#comparison =
      stepStates === undefined ? null : new StateComparison({ ...parts, world, view }, stepStates);
    this.#check =
      stepCheck === undefined ? null : new StepCheck(this.#stage, stepCheck, extensions);
    const changesController = this.#steps.some(
      ({ kind }) => kind === "change-controller" || isUnnoticed(kind),
    );
    this.#controller = changesController ? new ControllerSteps(this.#stage) : null;
  }

  /** With ZooKeeper, the broker that no step touches must become the controller. */
  bootFirst(isStopped: () => boolean): void {
    const { isKRaft, world, parts, spareBroker } = this.#stage;
    if (isKRaft) return;
    for (const node of [...parts.cluster.zooKeepers, this.#stage.node(spareBroker)])
      world.start(node);
    const isElected = (): boolean => isStopped() || parts.cluster.roles.controller() !== null;
    world.runUntilCondition(isElected, SETUP_LIMIT);
  }

  startLoad(): void {
    const { world } = this.#stage;
    world.start(this.#client.node);
    this.#isDone = startScript(world, this.#run());
  }

  /** Each wait of a step has a limit, so this ends. */
  finishLoad(isStopped: () => boolean): void {
    this.#stage.world.runUntilCondition(
      () => this.#isDone() || isStopped(),
      Number.MAX_SAFE_INTEGER,
    );
  }

  contribution(): Contribution {
    return {
      ...this.#missed.contribution(this.#stage.parts.isReplay),
      events: this.#events,
      doubt: this.#comparison?.difference ?? null,
    };
  }

  *#run(): Script {
    const stage = this.#stage;
    yield* this.#setUp();
    this.#announceHold(true);
    yield* this.#afterStep(-1);
    for (const [index, step] of this.#steps.entries()) {
      const description = describeStep(step);
      const at = stage.world.now;
      const rest = this.#steps.slice(index);
      const keepsLate = rest.some(({ kind }) => kind === "late-fetch");
      const isPossible = yield* this.#timeouts?.take(step, rest, this.#take(step)) ??
        this.#fetches.acrossRoles(this.#take(step), keepsLate);
      if (!isPossible) this.#missed.add(index, description);
      else if (isFault(step) && !INJECTED.includes(step.kind))
        this.#events.push({ at, description });
      yield* this.#afterStep(index);
    }
    this.#producers.disconnectAll();
    stage.holdNothing();
    this.#announceHold(false);
    if (this.#check !== null)
      yield* this.#check.afterSteps(this.#producers, this.#client, this.#lasting.conditions);
    this.#lasting.endAll();
    yield* this.#brokers.restartAll();
    yield* stage.until(
      () => stage.partition.state?.isr.length === stage.assigned.length,
      SETUP_LIMIT,
    );
    yield* this.#producers.writeLast();
    this.#producers.releaseAll();
    yield* stage.until(() => stage.parts.recorder.pending === 0, SETUP_LIMIT);
  }

  #announceHold(isHeld: boolean): void {
    const step: MessagesHeld = { kind: "MessagesHeld", isHeld };
    this.#stage.world.observeStep(step, -1);
  }

  /** Commits one record on every replica, unless writes time out, and then starts to hold messages. */
  *#setUp(): Script {
    const stage = this.#stage;
    const replicas = (): ReturnType<Stage["replica"]>[] =>
      stage.assigned.map((id) => stage.replica(id));
    yield* stage.until(() => replicas().every(({ role }) => role !== "none"), SETUP_LIMIT);
    if (this.#controller !== null) yield* this.#controller.setUp();
    for (const broker of stage.replicas) yield* this.#client.reserveProducerIds(broker);
    if (this.#timeouts !== null) {
      yield* this.#client.reserveProducerIds(stage.spareBroker);
      return yield* this.#timeouts.setUp();
    }
    if (!(yield* this.#producers.writeFirst()))
      this.#missed.addSetUp("the first record was not acknowledged");
    yield* stage.until(() => replicas().every(({ logEndOffset }) => logEndOffset > 0), SETUP_LIMIT);
    yield 2 * stage.time("replica.fetch.wait.max.ms") + REACTION_TIME;
    yield checkpointWait(stage.config) ?? 0;
    this.#fetches.holdFetches();
    this.#brokers.holdProposals();
    this.#producers.holdWrites();
  }

  *#afterStep(index: number): Script {
    yield REACTION_TIME;
    yield* this.#producers.deliverResponses();
    yield* this.#client.readLeaders();
    const taken: StepTaken = { kind: "StepTaken", index };
    this.#stage.world.observeStep(taken, -1);
  }

  /** Returns false if the cluster is not in a state in which the step can happen. */
  *#take({ kind, brokers: [broker = 0, other = 0] }: Step): Script<boolean> {
    const brokers = this.#brokers;
    if (isUnnoticed(kind)) return yield* this.#restartUnnoticed(broker, UNNOTICED_CRASHES[kind]);
    if (kind === "slow-takeover") return yield* brokers.slowTakeover(broker);
    if (isTimeoutStep(kind)) return false;
    if (ENDS_PROCESS.includes(kind)) this.#producers.brokerLost(broker);
    switch (kind) {
      case "write":
        return yield* this.#producers.write(broker);
      case "write-two":
        return yield* this.#producers.writeTwo(broker);
      case "next-batch":
        return yield* this.#producers.nextBatch();
      case "retry":
        return yield* this.#producers.retry(broker);
      case "lose-response":
        return this.#producers.loseResponse();
      case "fetch":
        return yield* this.#fetches.fetch(broker);
      case "delay-response":
        return yield* this.#fetches.delayResponse(broker);
      case "late-response":
        return yield* this.#fetches.lateResponse(broker);
      case "late-fetch":
        return this.#fetches.lateFetch(broker, other);
      case "alter-isr":
        return yield* brokers.alterIsr(broker);
      case "check-isr":
        return yield* brokers.checkIsr();
      case "checkpoint":
      case "stall":
        return yield* brokers[kind]();
      case "cut-off":
        return yield* this.#lasting.cutOff(broker);
      case "hang-disk":
        return yield* this.#lasting.hangDisk(broker);
      case "elect":
      case "rebalance":
        return yield* brokers.elect(() => this.#client.electPreferredLeader());
      case "reassign":
        return yield* brokers.publish(this.#client.replaceReplica(broker, other));
      case "cancel-reassignment":
        return yield* brokers.publish(this.#client.alterReassignment(null));
      case "delay-metadata":
        return brokers.delayMetadata(broker);
      case "change-controller":
        brokers.controllerChanged();
        return this.#controller !== null && (yield* this.#controller.change());
      case "late-metadata":
        return this.#controller?.lateMetadata(broker) ?? false;
      case "resume":
      case "isolate":
      case "reconnect":
      case "stop":
        return yield* brokers[kind](broker);
      case "fast-restart":
        return yield* brokers.fastRestart(broker);
      case "kill-rack":
        return yield* this.#crashRack(broker, "kill");
      case "power-off-rack":
        return yield* this.#crashRack(broker, "power-off");
      case "restart":
      case "register":
        return yield* this.#bringBack(broker, brokers[kind](broker));
      default:
        return yield* brokers.crash(broker, kind);
    }
  }

  /** No broker learns of another's crash, so this is the same as a crash of all at once. */
  *#crashRack(first: number, how: Crash): Script<boolean> {
    const stage = this.#stage;
    const racks = stage.replicas.map((id) => rackOfBroker(stage.parts.scenario, id));
    const running = rackmatesOf(stage.replicas.indexOf(first) + 1, racks)
      .map((position) => stage.replicas[position - 1] as number)
      .filter((id) => this.#brokers.isUp(id));
    for (const broker of running) {
      this.#brokers.delayMetadata(broker);
      this.#producers.brokerLost(broker);
    }
    for (const broker of running) yield* this.#brokers.crash(broker, how);
    return running.length > 0;
  }

  *#restartUnnoticed(broker: number, how: Crash): Script<boolean> {
    if (this.#controller === null) return false;
    this.#producers.brokerLost(broker);
    const restart = this.#brokers.crashAndRestart(broker, how);
    return yield* this.#bringBack(broker, this.#controller.missRestart(broker, restart));
  }

  *#bringBack(broker: number, step: Script<boolean>): Script<boolean> {
    if (!(yield* step)) return false;
    // With KRaft, it may have fetched before it had a broker epoch.
    this.#fetches.replaceRequests(broker);
    yield* this.#client.reserveProducerIds(broker);
    return true;
  }
}
