/**
 * Generates random requests to the active controller, mostly ones that are plausible in its current
 * state.
 */
import type { PartitionImage } from "../../../../src/model/kafka/metadata/image.ts";
import type { RandomStream } from "../../../../src/sim/index.ts";
import type { Drawn, Draws } from "../subject.ts";
import type { ControllerModel } from "./model.ts";
import type { ControllerStep } from "./requests.ts";

type DrawnStep = Drawn<ControllerStep, ControllerModel>;

const TOPICS = ["a", "b", "c"] as const;
const BROKERS = [1, 2, 3, 4, 5] as const;
const BALANCE = { kind: "balance" } as const;

const always = (step: ControllerStep): DrawnStep => ({ on: () => step });

/** The kinds of steps and their weights. */
const KINDS: readonly (readonly [number, (draws: Draws) => DrawnStep])[] = [
  [10, registration],
  [30, heartbeat],
  [4, passing],
  [6, creation],
  [1, ({ random }) => always({ kind: "delete", topic: random.pick(TOPICS) })],
  [2, configuration],
  [22, proposal],
  [8, election],
  [10, reassignment],
  [2, () => always(BALANCE)],
  [2, () => always({ kind: "elect-missing" })],
  [3, growth],
];
const ALL = KINDS.reduce((sum, [weight]) => sum + weight, 0);

export function drawControllerStep(draws: Draws): DrawnStep {
  let left = draws.random.below(ALL);
  for (const [weight, draw] of KINDS) {
    if (left < weight) return draw(draws);
    left -= weight;
  }
  return always(BALANCE);
}

function registration({ random, setup }: Draws): DrawnStep {
  const broker = random.pick(BROKERS);
  const sameLife = random.chance(1, 5);
  const clean = setup["clean"] === true && random.chance(1, 2);
  return {
    // A broker does not re-register while shutting down.
    on: (model) =>
      sameLife && model.stopping.has(broker)
        ? BALANCE
        : { kind: "register", broker, sameLife, clean },
  };
}

/**
 * An epoch that is never assigned. A heartbeat with a future epoch would start the next
 * incarnation's session.
 */
const NEVER = 1_000_000_000;

function heartbeat({ random, strange, setup }: Draws): DrawnStep {
  const broker = random.pick(BROKERS);
  const wrongEpoch = random.chance(1, 15) ? random.pick(strange ? [-1, NEVER] : [-1]) : undefined;
  const read = random.pick(["nothing", "registration", undefined, undefined, undefined] as const);
  const wantFence = random.chance(1, 8);
  const wantShutDown = random.chance(1, 6);
  const step = {
    kind: "heartbeat",
    broker,
    ...(wrongEpoch === undefined ? {} : { wrongEpoch }),
    ...(read === undefined ? {} : { read }),
    wantFence,
    wantShutDown,
  } as const;
  return {
    on: (model) => {
      const state = model.stopping.get(broker);
      if (state === undefined) return wrongEpoch === NEVER ? { ...step, strange: true } : step;
      // A broker never withdraws a shutdown request, and exits once it is granted.
      if (strange) return { ...step, strange: true };
      if (state === "asks") return { ...step, wantShutDown: true };
      return { kind: "register", broker, clean: setup["clean"] === true };
    },
  };
}

/** At most one session expires per step, because Kafka 4 fences several in hash map order. */
function passing({ random }: Draws): DrawnStep {
  const ms = random.pick([0, 0, 1_001, 3_003]);
  const silent = random.pick(BROKERS);
  return {
    on: (model) => {
      if (ms > 0 && model.sessionsUntil(ms) <= 1) return { kind: "wait", ms };
      const heard = BROKERS.filter((one) => one !== silent && model.canHeartbeat(one));
      return { kind: "silence", heard };
    },
  };
}

function creation({ random }: Draws): DrawnStep {
  const some = random.shuffle(BROKERS).slice(0, random.between(1, 4));
  const others = random.shuffle(BROKERS).slice(0, some.length);
  const minIsr = random.pick([null, "1", "2", "2", "3"]);
  return always({
    kind: "create",
    topic: random.pick(TOPICS),
    ...(minIsr === null ? {} : { "min.insync.replicas": minIsr }),
    ...(random.chance(1, 4) ? { "unclean.leader.election.enable": "true" } : {}),
    replicas: `${some}/${others}`,
  });
}

function configuration({ random }: Draws): DrawnStep {
  const topic = random.pick(TOPICS);
  const [key, value] = random.chance(1, 2)
    ? ["min.insync.replicas", random.pick(["1", "2", "3", null])]
    : ["unclean.leader.election.enable", random.pick(["true", "false", null])];
  const step = { kind: "configure", topic, key, ...(value === null ? {} : { value }) } as const;
  return { on: (model) => (model.image.topicNamed(topic) === undefined ? BALANCE : step) };
}

function growth({ random }: Draws): DrawnStep {
  const topic = random.pick(TOPICS);
  const order = random.shuffle(BROKERS);
  return {
    on: ({ image }) => {
      const { partitions = [] } = image.topicNamed(topic) ?? {};
      const [count = 1, ...others] = new Set(partitions.map((one) => one.replicas.length));
      // Which partition Kafka takes the replication factor from depends on hash map order.
      if (others.length > 0) return BALANCE;
      const replicas = order.slice(0, count);
      return { kind: "grow", topic, count: partitions.length + 1, replicas };
    },
  };
}

function drawPartition(random: RandomStream): { topic: string; partition: number } {
  return { topic: random.pick(TOPICS), partition: random.below(2) };
}

function election({ random }: Draws): DrawnStep {
  const type = random.pick(["preferred", "preferred", "unclean"] as const);
  return always({ kind: "elect", type, ...drawPartition(random) });
}

function reassignment({ random }: Draws): DrawnStep {
  const which = drawPartition(random);
  const order = random.shuffle(BROKERS);
  const size = random.between(1, 4);
  const cancels = random.chance(1, 3);
  const keepsSize = random.chance(2, 3);
  return {
    on: (model) => {
      const present = model.partition(which);
      if (cancels) return { kind: "reassign", ...which };
      const count =
        keepsSize && present !== undefined
          ? present.replicas.length - present.removingReplicas.length
          : size;
      return { kind: "reassign", ...which, replicas: order.slice(0, Math.max(1, count)) };
    },
  };
}

/** A leader proposes an ISR change. */
function proposal({ random, strange }: Draws): DrawnStep {
  const which = drawPartition(random);
  const off = (odds: number) =>
    random.chance(1, odds) ? random.pick(strange ? [-1, 1] : [-1]) : 0;
  const [leaderOff, partitionOff, brokerOff] = [off(20), off(20), off(15)];
  const another = strange && random.chance(1, 6) ? random.pick(BROKERS) : null;
  const members =
    strange && random.chance(1, 6) ? random.sample(BROKERS, random.between(1, 4)) : null;
  const order = random.shuffle(BROKERS);
  const count = random.between(1, 2);
  const epochs = order.map(() => (random.chance(1, 30) ? -1 : random.chance(1, 10) ? 9 : 0));
  const recovers = random.chance(5, 6);
  const isStrange =
    Math.max(leaderOff, partitionOff, brokerOff) > 0 || another !== null || members !== null;
  return {
    on: (model) => {
      const present = model.partition(which);
      const broker = another ?? leaderOf(present) ?? order[0] ?? 1;
      const newIsr = members ?? toggled(present, broker, order, count);
      const wrongEpochs = newIsr.map((_, index) => epochs[index % epochs.length] ?? 0);
      const state = recovers ? 0 : (present?.leaderRecoveryState ?? 0);
      return {
        kind: "alter-partition",
        broker,
        ...(brokerOff === 0 ? {} : { wrongEpoch: brokerOff }),
        ...which,
        leaderEpoch: (present?.leaderEpoch ?? 0) + leaderOff,
        partitionEpoch: (present?.partitionEpoch ?? 0) + partitionOff,
        ...(state === 0 ? {} : { leaderRecoveryState: state }),
        newIsr,
        ...(wrongEpochs.some((one) => one !== 0) ? { wrongEpochs } : {}),
        strange: isStrange,
      };
    },
  };
}

function leaderOf(partition: PartitionImage | undefined): number | null {
  return partition !== undefined && partition.leader > 0 ? partition.leader : null;
}

function toggled(
  partition: PartitionImage | undefined,
  leader: number,
  order: readonly number[],
  count: number,
): number[] {
  const { isr = [1], replicas = [] } = partition ?? {};
  const others = order.filter((one) => replicas.includes(one) && one !== leader).slice(0, count);
  return [
    ...isr.filter((one) => !others.includes(one)),
    ...others.filter((one) => !isr.includes(one)),
  ];
}
