/** Generates the faults of a question's ordinary trials. The same question always gets the same ones. */
import type { Fault } from "../../faults/plan.ts";
import { planFromJson } from "../../faults/schema.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { brokerIds } from "../../scenario/cluster/broker-ids.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { quorumOf } from "../../scenario/steps/quorum-step-complaints.ts";
import { formatDuration, MILLISECOND, type Micros, RandomStream } from "../../sim/index.ts";
import { isOutage } from "../engine/answer.ts";
import { allowedFaults, type FaultQuestion } from "./allowed-faults.ts";
import { type SampleTimeouts, timeoutsOf } from "./timeouts.ts";

/** A fault as a scenario file has it, without its start. */
type Form = (target: string) => object;

/** A question that has exhausted its plans earlier gets fewer. */
const MOST_PLANS = 60;
/** Before any plan has several faults, this many have one. */
const SINGLE_FAULTS = 4;

/** A group that has formed keeps reading without its coordinator, but one that is forming cannot. */
const WHILE_JOINING: Micros = 2_000 * MILLISECOND;

function lasting(time: Micros): { for: string } {
  return { for: formatDuration(Math.round(time / MILLISECOND) * MILLISECOND) };
}

/** The most promising first. Each lasts long enough for the cluster or its clients to react. */
function formsOf({ session, lag, request }: SampleTimeouts): Form[] {
  const brief = Math.min(session, lag / 2) / 4;
  const failover = 1.25 * session + brief;
  const delays = (type: string, time: Micros): Form => {
    return (target) => ({
      "delay-messages": target,
      type,
      by: lasting(time).for,
      ...lasting(time),
    });
  };
  return [
    (target) => ({ "power-off": target, unsynced: "lost", ...lasting(brief) }),
    (target) => ({ "wipe-disk": target, ...lasting(failover) }),
    (target) => ({ partition: target, peers: "servers", ...lasting(failover + brief) }),
    (target) => ({ kill: target, ...lasting(failover) }),
    (target) => ({
      partition: target,
      peers: "clients",
      direction: "out",
      ...lasting(request + brief),
    }),
    (target) => ({ stop: target, ...lasting(failover) }),
    (target) => ({ "power-off": target, unsynced: "lost", ...lasting(failover) }),
    (target) => ({ pause: target, ...lasting(failover) }),
    delays("Fetch.request", lag + brief),
    (target) => ({ "fast-restart": target }),
    (target) => ({ "session-expiry": target, ...lasting(failover) }),
    (target) => ({ partition: target, peers: "brokers", ...lasting(lag + brief) }),
    delays("Produce.request", request + brief),
    (target) => ({ "drop-messages": "clients", peers: target, type: "Produce.response", times: 1 }),
  ];
}

/** These never heal. A question without `--also lasting-cut` allows only the crashes. */
const LASTING: readonly Form[] = [
  (target) => ({ partition: target, peers: "brokers" }),
  (target) => ({ kill: target }),
  (target) => ({ "disk-hang": target }),
  (target) => ({ stop: target }),
  (target) => ({ "power-off": target, unsynced: "lost" }),
  (target) => ({ "wipe-disk": target }),
];

function faultOf(form: Form, target: string, at: Micros): Fault {
  const [fault] = planFromJson({ faults: [{ ...form(target), at: "0s" }] }).faults;
  return { ...(fault as Fault), at };
}

/** The servers that a question is about. */
interface Targets {
  /** Each plan takes the next of these, and its further faults hit the same partition or quorum. */
  readonly roles: readonly (readonly [leader: string, follower: string])[];
  /** Any of these may host a coordinator, so each gets its turn to stay down. The weakest come first. */
  readonly servers: readonly string[];
}

function targetsOf({ scenario, inputs }: FaultQuestion): Targets {
  if (inputs === null) {
    const isKRaft = quorumOf(scenario).quorum === "kraft";
    const leader = isKRaft ? "controller-leader" : "zk-leader";
    const follower = `any(except(${isKRaft ? "controllers" : "zookeeper"}, ${leader}))`;
    return { roles: [[leader, follower]], servers: [leader] };
  }
  const names = inputs.map(({ topic, partitions }) => `${topic}-${partitions?.[0] ?? 0}`);
  return {
    roles: names.map((name) => [`leader(${name})`, `any(followers(${name}))`]),
    servers: [...new Set([...weakSpots(scenario), ...brokerIds(scenario.cluster).map(brokerName)])],
  };
}

/** A large cluster has more brokers than the sample has trials. These are the ones that the search lacks. */
function weakSpots({ consumers, admin }: Scenario): string[] {
  const [group] = consumers.flatMap((consumer) => consumer.group ?? []);
  const lists = admin.flatMap(({ to }) => (to === undefined ? [] : [to]));
  const [shortest = []] = lists.sort((a, b) => a.length - b.length);
  return [
    ...shortest.slice(0, 1).map(brokerName),
    ...(group === undefined ? [] : [`coordinator(${group})`]),
  ];
}

/** The times count from the start of the load. A plan may still prove to be outside the question. */
export function* generatedPlans(question: FaultQuestion): Generator<Fault[], void> {
  const { scenario, limits, premise, inputs } = question;
  const timeouts = timeoutsOf(scenario, scenario.producers[0]?.config ?? {});
  const random = new RandomStream("faults", "1");
  const { roles, servers } = targetsOf(question);
  const example = inputs === null ? "zk1" : brokerName(brokerIds(scenario.cluster).at(-1) ?? 1);
  const isAllowed = (form: Form): boolean =>
    allowedFaults(question, [faultOf(form, example, 0)]).length > 0;
  const forms = formsOf(timeouts).filter(isAllowed);
  const staysDown = isOutage(question) && question.down > 0;
  const lasts = staysDown ? LASTING.filter(isAllowed) : [];
  const start = (): Micros => (timeouts.scale * 500 + random.below(500)) * MILLISECOND;
  const racks = premise.added.includes("rack") ? new Set(scenario.cluster.racks) : [];
  if (limits.requiredFaults === 0) return;
  for (const rack of racks) {
    const end = staysDown ? {} : lasting(2 * timeouts.session);
    for (const kind of question.damages.includes("power-off") ? ["power-off", "kill"] : ["kill"])
      yield [faultOf((target) => ({ [kind]: target, ...end }), `rack(${rack})`, start())];
  }
  for (let number = 0; number < MOST_PLANS && forms.length > 0; number++) {
    const [leader, follower] = roles[number % roles.length] as Targets["roles"][number];
    const last = lasts[Math.floor(number / servers.length) % lasts.length];
    const most = number < SINGLE_FAULTS ? 1 : limits.requiredFaults;
    const first = faultOf(forms[number % forms.length] as Form, leader, start());
    const plan = [first];
    for (let more = random.between(1, most) - 1; more > 0; more--) {
      const { at, duration } = plan.at(-1) as Fault;
      const delay = Math.round((random.pick([1, 5, 9]) * (duration ?? 0)) / 10);
      plan.push(faultOf(random.pick(forms), random.pick([leader, leader, follower]), at + delay));
    }
    if (last !== undefined) {
      const server = servers[number % servers.length] as string;
      const down = Math.min(question.down, plan.length);
      yield plan.map((fault, index) => {
        if (index < plan.length - down) return fault;
        if (index < plan.length - 1) return faultOf(last, leader, fault.at);
        const isCoordinator = server.startsWith("coordinator(");
        return faultOf(last, server, Math.min(fault.at, isCoordinator ? WHILE_JOINING : Infinity));
      });
    }
    if (last === undefined || number >= SINGLE_FAULTS) yield plan;
  }
}
