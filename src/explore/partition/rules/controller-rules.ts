/** How the controller of the small partition reacts to each input, and which brokers learn of it. */

import { isBeingReassigned } from "../../../model/kafka/controller/reassignment-lists.ts";
import type { KafkaDecisions } from "../../../model/kafka/decisions.ts";
import { ControllerFault } from "../../../model/kafka/quorum-controller/runtime.ts";
import { RECOVERED } from "../../../protocol/constants.ts";
import { replacedIn } from "../../../scenario/steps/steps.ts";
import type { Claim } from "./claim.ts";
import { type Controller, type ControlPlane, registrationOf, stateOf } from "./control-planes.ts";
import { KRaftPlane } from "./kraft-plane.ts";
import { type Metadata, NONE, type PartitionState, type Proposal } from "./messages.ts";
import { brokersOf, mostReassignments } from "./reassignments.ts";
import { abandonRequests, forgetRequests, noteRequestsInFlight } from "./requests-in-flight.ts";
import { ZooKeeperPlane } from "./zookeeper-plane.ts";

type BrokerEvent =
  | "session-ended"
  | "session-began"
  | "shutdown"
  | "restarted-within-session"
  | "registered"
  | "registered-after-shutdown"
  | "delay"
  | "resume";

type Event =
  | { readonly kind: BrokerEvent; readonly broker: number }
  | { readonly kind: "cut-off" | "hang-disk"; readonly broker: number }
  | { readonly kind: "reassign"; readonly from: number; readonly to: number }
  | { readonly kind: "cancel-reassignment" }
  | { readonly kind: "elect" }
  | { readonly kind: "check-isr" }
  | { readonly kind: "change-controller" };

export type ControllerInput =
  | Event
  | { readonly kind: "late-metadata"; readonly broker: number }
  | { readonly kind: "slow-takeover"; readonly broker: number }
  | { readonly kind: "alter"; readonly proposal: Proposal };

export interface Announced {
  /** What each broker gets, by its ID minus one. Null if it gets nothing. */
  readonly metadata: readonly (Metadata | null)[];
  /** The response to a proposal. */
  readonly answer: { readonly errorCode: number; readonly state: PartitionState } | null;
}

/** Without a limit, a variant could shrink and expand the ISR forever, with a new epoch each time. */
const MOST_ISR_CHECKS = 2;

/** With ZooKeeper, the controller's first request after each of these is UpdateMetadata. */
const STARTS_WITH_UPDATE: readonly ControllerInput["kind"][] = [
  "session-began",
  "registered",
  "change-controller",
];

/** With ZooKeeper, false if the controller sends a request without a new role ahead of any with one. */
function startsWithRole({ kind }: ControllerInput, before: Controller, after: Controller): boolean {
  const { assignment, leader, isr } = before;
  if (kind === "alter") return after.assignment === assignment;
  // The first request removes the added replica from the ISR.
  if (kind === "cancel-reassignment")
    return assignment.addingReplicas.some((id) => id !== leader && isr.includes(id));
  return !STARTS_WITH_UPDATE.includes(kind);
}

/** The first replica leads a new partition. */
export function newController(claim: Claim): Controller {
  const { replicas } = claim;
  const brokers = brokersOf(claim);
  const first = { leader: 1, leaderEpoch: 0, partitionEpoch: 0, isr: replicas };
  return {
    ...first,
    leaderRecoveryState: RECOVERED,
    elr: [],
    lastKnownElr: [],
    assignment: { replicas, addingReplicas: [], removingReplicas: [] },
    reassignments: 0,
    firstReplaced: NONE,
    isOnlineWithoutLeader: false,
    brokers: brokers.map(() => ({ isActive: true, epoch: 0 })),
    queues: brokers.map(() => []),
    inFlight: brokers.map(() => null),
    late: brokers.map(() => null),
    delayed: [],
    restarted: NONE,
    cutOff: [],
    hung: [],
    isrChecks: 0,
  };
}

export function copyController(controller: Controller): Controller {
  const { brokers, queues, inFlight, late } = controller;
  return {
    ...controller,
    brokers: [...brokers],
    queues: [...queues],
    inFlight: [...inFlight],
    late: [...late],
  };
}

export class ControllerRules {
  readonly #claim: Claim;
  readonly #plane: ControlPlane;

  constructor(claim: Claim, decisions: KafkaDecisions) {
    this.#claim = claim;
    this.#plane = new (claim.isKRaft ? KRaftPlane : ZooKeeperPlane)(claim, decisions);
  }

  /** Returns null if the input cannot happen. */
  react(controller: Controller, input: ControllerInput): Announced | null {
    try {
      return this.#react(controller, input);
    } catch (error) {
      // A KRaft controller writes nothing for an event that has failed.
      if (error instanceof ControllerFault) return null;
      throw error;
    }
  }

  #react(controller: Controller, input: ControllerInput): Announced | null {
    if (input.kind === "late-metadata") return this.#deliverLate(controller, input.broker);
    if (input.kind === "slow-takeover") return this.#delayTakeover(controller, input.broker);
    const before = copyController(controller);
    let answer: Announced["answer"] = null;
    if (input.kind === "alter") {
      if (!registrationOf(controller, input.proposal.leader).isActive) return null;
      const errorCode = this.#plane.alterIsr(controller, input.proposal);
      answer = { errorCode, state: stateOf(controller) };
      if (controller.isr !== before.isr) this.#plane.isrChanged(controller);
    } else if (!this.#apply(controller, input)) return null;
    if (!this.#claim.isKRaft)
      noteRequestsInFlight(controller, before, startsWithRole(input, before, controller));
    return {
      metadata: brokersOf(this.#claim).map((id) => this.#takeMetadata(controller, id)),
      answer,
    };
  }

  #deliverLate(controller: Controller, broker: number): Announced | null {
    const late = controller.late[broker - 1] ?? null;
    if (late === null) return null;
    controller.late[broker - 1] = null;
    return this.#toOne(broker, late);
  }

  /** A KRaft broker needs no session to learn what has happened so far. */
  #delayTakeover(controller: Controller, broker: number): Announced | null {
    if (controller.leader === broker) return null;
    controller.delayed = [broker];
    const known = { states: [stateOf(controller)], brokers: controller.brokers };
    return this.#toOne(broker, this.#claim.isKRaft ? known : null);
  }

  #toOne(broker: number, metadata: Metadata | null): Announced {
    return {
      metadata: brokersOf(this.#claim).map((id) => (id === broker ? metadata : null)),
      answer: null,
    };
  }

  #apply(controller: Controller, input: Event): boolean {
    switch (input.kind) {
      case "check-isr":
        return ++controller.isrChecks <= MOST_ISR_CHECKS;
      case "cut-off":
      case "hang-disk": {
        const list = input.kind === "cut-off" ? "cutOff" : "hung";
        if (controller[list].includes(input.broker)) return false;
        controller[list] = [...controller[list], input.broker].sort((a, b) => a - b);
        return registrationOf(controller, input.broker).isActive;
      }
      case "elect": {
        const { leader } = controller;
        if (leader === NONE || leader === controller.assignment.replicas[0]) return false;
        this.#plane.electPreferred(controller);
        return controller.leader !== leader;
      }
      case "reassign":
        return this.#reassign(controller, input.from, input.to);
      case "cancel-reassignment":
        return (
          isBeingReassigned(controller.assignment) && this.#plane.cancelReassignment(controller)
        );
      case "change-controller":
        abandonRequests(controller);
        this.#plane.takeOver(controller);
        return true;
      default:
        forgetRequests(controller, input.broker);
        return this.#applyEvent(controller, input.kind, input.broker);
    }
  }

  /** A later reassignment repeats or reverses the first. Allowing any would multiply the states. */
  #reassign(controller: Controller, from: number, to: number): boolean {
    const { premise, replicas } = this.#claim;
    if (++controller.reassignments > mostReassignments(premise)) return false;
    if (controller.firstReplaced === NONE) controller.firstReplaced = from;
    if (from !== controller.firstReplaced && replicas.includes(from)) return false;
    const target = replacedIn(controller.assignment.replicas, from, to);
    return target !== null && this.#plane.reassign(controller, target);
  }

  #applyEvent(controller: Controller, event: BrokerEvent, broker: number): boolean {
    const plane = this.#plane;
    const { isActive } = registrationOf(controller, broker);
    const wasDelayed = controller.delayed.includes(broker);
    controller.delayed = controller.delayed.filter((id) => id !== broker);
    switch (event) {
      case "delay":
        controller.delayed = [...controller.delayed, broker].sort((a, b) => a - b);
        return isActive && !wasDelayed && controller.restarted !== broker;
      case "resume":
        return wasDelayed;
      case "session-ended":
        if (controller.restarted === broker) controller.restarted = NONE;
        if (isActive) plane.sessionEnded(controller, broker);
        return isActive;
      case "shutdown":
        if (isActive && !wasDelayed) plane.shutDown(controller, broker);
        return isActive && !wasDelayed;
      case "restarted-within-session":
        controller.restarted = broker;
        controller.queues[broker - 1] = [];
        return isActive;
      default:
        if (isActive) return false;
        // Only a slow takeover delays a broker that has no session, and it lasts into the new one.
        if (wasDelayed) controller.delayed = [broker];
        if (event !== "session-began") plane.register(controller, broker, event !== "registered");
        plane.sessionBegan(controller, broker);
        return true;
    }
  }

  #takeMetadata(controller: Controller, broker: number): Metadata | null {
    if (!registrationOf(controller, broker).isActive || controller.delayed.includes(broker))
      return null;
    const states = this.#claim.isKRaft
      ? [stateOf(controller)]
      : (controller.queues[broker - 1] ?? []);
    controller.queues[broker - 1] = [];
    return { states, brokers: controller.brokers };
  }
}
