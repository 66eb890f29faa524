/** Describes one partition's elections, ISR changes and log events, each with the faults behind it. */

import type { AppliedFault } from "../../faults/injector.ts";
import { effectsOf, KINDS } from "../../faults/plan.ts";
import { NO_LIMIT } from "../../model/kafka/config.ts";
import { brokerName } from "../../observe/state/roles.ts";
import type { Micros } from "../../sim/index.ts";
import type { RecordedState } from "../outcome/health/cluster-watch.ts";
import { blame, faultsOfStop, isActive } from "../outcome/outages/blame.ts";
import { PastState, type Recorded } from "../outcome/outages/past-state.ts";
import { type BlamedFault, joinRoots, type RootCause } from "../outcome/outages/root-causes.ts";
import type { LogEvent } from "../outcome/records/log-events.ts";
import { topicOfKey } from "../outcome/records/topic-incarnations.ts";
import { controlFault } from "../outcome/waits/control-plane.ts";
import type { NarratedEvent, StoryLine } from "../result.ts";
import { formatShrink } from "./partition-sentences.ts";

/** An event that may get a line in a story. */
export interface Step extends Omit<StoryLine, "faults"> {
  /** Replaces the description in a short story. */
  readonly brief?: string;
  readonly kind?: NarratedEvent["kind"];
  /** The faults that led to it. They get lines of their own. */
  readonly because?: readonly BlamedFault[] | undefined;
  /** It is the first to be left out of a long story. */
  readonly isDetail?: true;
}

export class PartitionPast {
  readonly name: string;
  readonly recorded: Recorded;
  readonly states: readonly RecordedState[];
  readonly logs: readonly LogEvent[];
  /** The states in which a broker took over, apart from the first. */
  readonly elections: readonly RecordedState[];

  constructor(name: string, recorded: Recorded) {
    this.name = name;
    this.recorded = recorded;
    this.states = recorded.watch.statesOf(name);
    this.logs = recorded.watch.logs.of(name);
    this.elections = this.states.filter(
      ({ leader }, i, all) => i > 0 && leader >= 0 && leader !== all[i - 1]?.leader,
    );
  }

  /** Returns the election, after the operator's request for it if there was one. */
  election(state: RecordedState): Step[] {
    const { at, leader } = state;
    const earlier = this.states.slice(0, this.states.indexOf(state));
    const led = earlier.findLastIndex((one) => one.leader >= 0);
    const former = earlier[led];
    const isOutside = former !== undefined && !former.isr.includes(leader);
    const end = this.logs.find(
      (one) => one.kind === "leads" && one.broker === leader && one.at >= at,
    );
    const next = this.elections.find((one) => one.at > at)?.at ?? Infinity;
    const description = [
      `${brokerName(leader)} is elected leader of ${this.name}`,
      isOutside ? " from outside the ISR" : "",
      end !== undefined && end.at < next ? `, with log end offset ${end.end}` : "",
    ].join("");
    const deposedAt = (this.states[led + 1] as RecordedState).at;
    const request = this.recorded.watch.operator.electing(this.name, at);
    const isHandedOver = request !== undefined && deposedAt === at;
    const because = former && !isHandedOver ? this.unfit(former.leader, deposedAt)?.faults : [];
    const step: Step = { at, kind: "election", description, because };
    return request === undefined ? [step] : [{ ...request, kind: "operation" }, step];
  }

  /** Returns what kept a broker from holding its session at that time. */
  unfit(broker: number, at: Micros): RootCause | null {
    const [node, state] = [brokerName(broker), this.stateAt(at)];
    // The failure of a controller deposes no broker by itself.
    const control = controlFault(state, node);
    const isCut = control?.kind === "network" || control?.nodes.includes(node) === true;
    const links = state.voters.map((voter) => state.linkFault(node, voter));
    const link = links.every((one) => one !== null) ? joinRoots(links) : null;
    return joinRoots([state.nodeFault(node), link, isCut ? control : null]);
  }

  /** Returns what kept a follower from fetching at that time. */
  lagging(follower: number, leader: number, at: Micros): RootCause | null {
    const [node, state] = [brokerName(follower), this.stateAt(at)];
    return joinRoots([state.nodeFault(node), state.linkFault(node, brokerName(leader))]);
  }

  stateAt(at: Micros, since = at): PastState {
    return new PastState(this.recorded, at, since);
  }

  /** Returns the change that left a broker out of the ISR that the partition had at that time. */
  leftIsr(broker: number, at: Micros): Step[] {
    const last = this.states.findLastIndex((one) => one.at <= at && one.isr.includes(broker));
    const state = this.states[last + 1];
    if (last < 0 || state === undefined || state.at > at || state.leader < 0) return [];
    const root = this.lagging(broker, state.leader, state.at) ?? this.unfit(broker, state.at);
    const description = `the ISR ${formatShrink(this.name, last + 1, this.recorded)}`;
    return [{ at: state.at, kind: "isr", description, because: root?.faults, isDetail: true }];
  }

  /** Describes a truncation or a restart. The records in question were written after `since`. */
  shortening(event: LogEvent, since: Micros): Step {
    const { kind, at, broker, end, isDamaged } = event;
    const node = brokerName(broker);
    if (kind === "truncated")
      return { at, kind: "log", description: `${node} truncates ${this.name} to offset ${end}` };
    const log = isDamaged ? "a damaged log and " : "";
    return {
      at,
      kind: "log",
      description: `${node} reopens ${this.name} with ${log}log end offset ${end}`,
      because: this.#diskLosses(event, since).map((one) => blame(one, this.recorded.faults)),
    };
  }

  /** Returns the faults that destroyed data before a log was loaded. */
  #diskLosses({ broker, at, isDamaged }: LogEvent, since: Micros): AppliedFault[] {
    const { watch, faults, facts } = this.recorded;
    const node = brokerName(broker);
    const own = faults.filter((one) => one.targets.includes(node) && one.at <= at);
    const stops = watch
      .stopsOf(node)
      .filter((stop) => stop.kind === "NodePoweredOff" && stop.at >= since && stop.at <= at);
    const losses = stops
      .flatMap((stop) => faultsOfStop(node, stop, stop.at, faults))
      .filter(({ kind }) => KINDS[kind].losesData);
    const wipe = losses.findLast((one) => effectsOf(one).disk?.loses === "everything");
    if (wipe !== undefined) return [wipe];
    const topic = facts.topics.find(({ name }) => name === topicOfKey(this.name));
    const wasFlushed = losses.length > 0 && (topic?.flushMessages ?? NO_LIMIT) < NO_LIMIT;
    return [
      ...own.filter(
        (one) => wasFlushed && effectsOf(one).disk?.ignoresSyncs && isActive(one, since, at),
      ),
      ...own.filter((one) => isDamaged && effectsOf(one).disk?.corrupts),
      ...losses.slice(-1),
    ];
  }
}
