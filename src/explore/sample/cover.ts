/**
 * Lists the single faults that a pass needs: each broker, rack and zone with each kind of fault that a
 * question allows. The list depends only on the scenario and the questions.
 */

import type { Fault } from "../../faults/plan.ts";
import { planFromJson } from "../../faults/schema.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { formatDuration, MILLISECOND, type Micros, SECOND } from "../../sim/index.ts";
import { brokersOf, quorumServersOf } from "../../trial/down/layout.ts";
import { groupBy } from "../../util/group-by.ts";
import { isOutage, type TriedFault } from "../engine/answer.ts";
import {
  domainsOf,
  type FailureDomain,
  labelOf,
  takesQuorum,
} from "../partition/failure-domains.ts";
import { type FaultQuestion, faultsWithin } from "./allowed-faults.ts";
import { longestTimeoutsOf, type SampleTimeouts } from "./timeouts.ts";
import { timeOf } from "./trial-size.ts";

/** One trial of the cover. */
export interface CoveredFault {
  readonly fault: Fault;
  /** The questions that need it. */
  readonly questions: readonly FaultQuestion[];
  /** It has several names if a rack or a zone has only one broker. */
  readonly tried: readonly TriedFault[];
}

interface Form {
  /** Completes "b1 is". */
  readonly effect: string;
  /** The fault as a scenario file has it, without its times. */
  fields(target: string, timeouts: SampleTimeouts): object;
  /** If set, the form is used only if `--only` has one of these words. */
  readonly words?: readonly string[];
  /** The timeout that it must outlast. It is null if the fault has no length, or never heals. */
  readonly outlasts: "session" | "lag" | "request" | null;
  /** True if it can hit a rack or a zone. */
  readonly isWide?: boolean;
  /** Whether it stays in a question about availability, and whether it is used only there. */
  readonly stays?: "may" | "must";
}

function delays(type: string, timeout: "lag" | "request"): Pick<Form, "fields" | "outlasts"> {
  return {
    fields: (target, timeouts) => ({
      "delay-messages": target,
      type,
      by: formatDuration(beyond(timeouts[timeout])),
    }),
    outlasts: timeout,
  };
}

const CRASH = { outlasts: "session", isWide: true, stays: "may" } as const;

/** A form is used only if the question allows its fault. */
const FORMS: readonly Form[] = [
  { ...CRASH, effect: "killed", fields: (kill) => ({ kill }) },
  { ...CRASH, effect: "stopped", fields: (stop) => ({ stop }) },
  {
    // Its clients still reach it, so it can go on as a stale leader.
    effect: "isolated",
    fields: (partition) => ({ partition, peers: `except(servers, ${partition})` }),
    outlasts: "session",
    isWide: true,
  },
  { ...CRASH, effect: "powered off", fields: (node) => ({ "power-off": node, unsynced: "lost" }) },
  { ...CRASH, effect: "wiped", fields: (node) => ({ "wipe-disk": node }) },
  {
    effect: "cut off for good",
    fields: (partition) => ({ partition, peers: "brokers" }),
    outlasts: null,
    stays: "must",
  },
  { effect: "hung", fields: (node) => ({ "disk-hang": node }), outlasts: null, stays: "must" },
  {
    effect: "paused",
    fields: (pause) => ({ pause }),
    words: ["pause"],
    outlasts: "session",
    isWide: true,
  },
  {
    effect: "cut off from the quorum",
    fields: (node) => ({ "session-expiry": node }),
    words: ["isolate"],
    outlasts: "session",
  },
  {
    effect: "restarted at once",
    fields: (node) => ({ "fast-restart": node }),
    words: ["fast-restart"],
    outlasts: null,
  },
  { effect: "stalled", words: ["stall", "block-fetches"], ...delays("Fetch.request", "lag") },
  {
    effect: "sent late requests",
    words: ["delay-requests"],
    ...delays("Produce.request", "request"),
  },
  { effect: "sent late responses", words: ["delay-response"], ...delays("Fetch.response", "lag") },
  {
    effect: "made to lose a response",
    fields: (peers) => ({ "drop-messages": "clients", peers, type: "Produce.response", times: 1 }),
    words: ["lose-response"],
    outlasts: null,
  },
];

/** A group that has formed keeps reading without its coordinator, but one that is forming cannot. */
const WHILE_JOINING: Micros = 2 * SECOND;

/** What fails in one trial. */
interface Unit {
  readonly label: string;
  readonly servers: readonly string[];
  /** Set for a zone, as the target that has its clients too. */
  readonly withClients?: string;
}

/** When a fault starts, and the earliest time at which it may heal. */
interface Window {
  readonly at: Micros;
  readonly until: Micros;
  /** True if it follows no action and no late producer, so that the fault may also start earlier. */
  readonly isFirst: boolean;
}

/** The times count from the start of the load. */
export function coverOf(scenario: Scenario, questions: readonly FaultQuestion[]): CoveredFault[] {
  const timeouts = longestTimeoutsOf(scenario);
  const windows = windowsOf(scenario, timeouts);
  const cases = FORMS.flatMap((form) =>
    questions.flatMap((question) =>
      (usesForm(question, form) ? unitsOf(question, form) : []).flatMap((unit) =>
        windows
          .flatMap((window) => faultsFor(question, form, unit, window, timeouts))
          .map((fault) => ({
            fault,
            question,
            tried: { target: unit.label, effect: form.effect },
          })),
      ),
    ),
  );
  return [...groupBy(cases, ({ fault }) => JSON.stringify(fault)).values()].map((same) => ({
    fault: same[0].fault,
    questions: same.map(({ question }) => question),
    tried: same.map(({ tried }) => tried),
  }));
}

function usesForm({ premise, inputs }: FaultQuestion, { words, stays }: Form): boolean {
  if (inputs === null) return words === undefined && stays !== "must";
  if (stays === "must") return premise.added.includes("lasting-cut");
  return words?.some((word) => premise.only?.includes(word)) ?? true;
}

function unitsOf({ scenario, inputs }: FaultQuestion, { isWide }: Form): Unit[] {
  const servers = inputs === null ? quorumServersOf(scenario) : brokersOf(scenario);
  const all = isWide && inputs !== null ? domainsOf(scenario) : [];
  // A rack that is a zone needs no trials of its own, unless only the zone's failure ends the quorum.
  const isZone = ({ name, servers: own }: FailureDomain): boolean =>
    all.some(
      (zone) =>
        zone.kind === "zone" &&
        zone.name === name &&
        own.every((server) => zone.servers.includes(server)) &&
        !takesQuorum(scenario, zone.servers),
    );
  const domains = all.filter((domain) => domain.kind === "zone" || !isZone(domain));
  return [
    ...servers.map((label) => ({ label, servers: [label] })),
    ...domains.map((domain) => ({
      label: labelOf(domain),
      servers: domain.servers,
      ...(domain.kind === "zone" && { withClients: `zone(${domain.name})` }),
    })),
  ];
}

/**
 * A fault starts before each of the operator's actions, and lasts through the rest of them. The last one meets
 * what they have left behind.
 */
function windowsOf({ admin, producers }: Scenario, { session }: SampleTimeouts): Window[] {
  const lead = inMilliseconds(session / 2);
  const actions = [...new Set(admin.map(timeOf))].sort((a, b) => a - b);
  const starts = producers.flatMap(({ start }) => (start ? timeOf({ at: start }) : []));
  const last = Math.max(0, ...actions, ...starts);
  const after = { at: last + lead, until: 0, isFirst: last === 0 };
  const before = actions.map((time, index) => {
    const gap = time - (actions[index - 1] ?? 0);
    const notice = Math.min(lead, inMilliseconds(gap / 2));
    return { at: index === 0 ? notice : time - notice, until: last + lead, isFirst: index === 0 };
  });
  return [...before, after];
}

/** Returns none if the question does not allow the fault. */
function faultsFor(
  question: FaultQuestion,
  { fields, outlasts, stays }: Form,
  { servers, withClients }: Unit,
  { at, until, isFirst }: Window,
  timeouts: SampleTimeouts,
): Fault[] {
  const length = outlasts && Math.max(beyond(timeouts[outlasts]), until - at);
  const faultOf = (target: string, duration: Micros | null): Fault => {
    const start = stays && duration === null && isFirst ? Math.min(at, WHILE_JOINING) : at;
    const times = { at: formatDuration(start), ...(duration && { for: formatDuration(duration) }) };
    return planFromJson({ faults: [{ ...fields(target, timeouts), ...times }] }).faults[0] as Fault;
  };
  const isAllowed = (fault: Fault): boolean =>
    (faultsWithin(question, [fault]) ?? Infinity) <= question.limits.requiredFaults;
  const healing = faultOf(servers.join(", "), length);
  const lasting = faultOf(servers.join(", "), null);
  const staysDown = stays !== undefined && isOutage(question) && isAllowed(lasting);
  // Only a client that survives can show an outage, so a zone's clients fail in a trial of their own.
  const hasClients = withClients !== undefined && question.premise.added.includes("rack");
  if (staysDown && !hasClients) return [lasting];
  if (!isAllowed(healing)) return [];
  if (!hasClients) return [healing];
  return [staysDown ? lasting : healing, faultOf(withClients, length)];
}

/** Long enough for a timeout to expire, and for the cluster to react. */
function beyond(timeout: Micros): Micros {
  return inMilliseconds(1.5 * timeout);
}

function inMilliseconds(time: number): Micros {
  return Math.round(time / MILLISECOND) * MILLISECOND;
}
