/**
 * Differential subject for a consumer group (KIP-848): members join, change their subscriptions,
 * revoke late, lose responses, commit and go silent, while topics change and the coordinator moves.
 * Some runs also have classic members, so the group is upgraded and downgraded. Transactions are not
 * covered.
 */
import { brokerConfig } from "../../../../src/model/kafka/config.ts";
import { MIGRATION_POLICIES } from "../../../../src/model/kafka/coordinator/consumer/migration.ts";
import { javaBucket } from "../../../../src/model/protocol/internal-topics.ts";
import { LEAVE_EPOCH, STATIC_LEAVE_EPOCH } from "../../../../src/protocol/constants.ts";
import { drawEvent, drawRequest, groupSettings, NEVER_MS } from "../groups/subject.ts";
import type { Drawn, Draws, Subject } from "../subject.ts";
import {
  type Beat,
  ConsumerGroupModel,
  type ConsumerGroupStep,
  items,
  LAST_TOPIC_ID,
} from "./model.ts";

type Next = Drawn<ConsumerGroupStep, ConsumerGroupModel>;

/** Names starting with `s` are static members. */
const CLIENTS = ["c1", "s2", "c3", "s4", "c5"] as const;
const TOPICS = ["a", "b", "c"] as const;
const SUBSCRIPTIONS = ["a", "b", "a+b", "b+c", "a+b+c", ""] as const;
const PATTERNS = ["a|b", "[b-c]", ".*", "", "", "(a"] as const;
const SHORT_WAIT = { kind: "wait", ms: 300 } as const;

/** Returns a new member ID. Each client has its own hash bucket, so that Java's order is known. */
function newMemberId(client: string, model: ConsumerGroupModel): string {
  const bucket = (Number(client[1]) * 7) % 16;
  for (let n = 0; ; n++) {
    const id = `${client}_${model.incarnations}_${n}`;
    if (javaBucket(id) === bucket) return id;
  }
}

/** As for classic groups, offsets are removed only in runs without outages of the group's partition. */
function drawTopic({ random, setup }: Draws): Next {
  const [name, count] = [random.pick(TOPICS), random.between(1, 6)];
  const deletes = setup["cleanup"] !== NEVER_MS && random.chance(1, 3);
  const on = (model: ConsumerGroupModel): ConsumerGroupStep => {
    const { id = model.createdTopics + 2, partitions = 0 } = model.topics.get(name) ?? {};
    if (id > LAST_TOPIC_ID || (partitions >= 9 && !deletes)) return SHORT_WAIT;
    const next = partitions === 0 ? count : deletes ? 0 : partitions + 1;
    return { kind: "topic", name, id, partitions: next };
  };
  return { on };
}

/** Generates the subscription that a member sends when it joins or resubscribes. */
function drawSubscription({ random, setup }: Draws): Partial<Beat> {
  const varies = setup["subscriptions"] !== "equal";
  const usesPattern = setup["subscriptions"] === "patterns" && random.chance(2, 3);
  const topics = varies ? random.pick(SUBSCRIPTIONS) : "a+b";
  return {
    topics: usesPattern && random.chance(3, 4) ? "" : topics,
    ...(usesPattern && { pattern: random.pick(PATTERNS) }),
    assignor: random.pick([undefined, undefined, undefined, "range", "uniform"]),
  };
}

function drawConsumerRequest(draws: Draws, client: string): Next {
  const { random, strange } = draws;
  const instance = client.startsWith("s") ? client : undefined;
  const whims = ["restart", "rejoin", "leave", "pause", "subscribe", "full", "full"] as const;
  const whim = random.chance(1, 5) ? random.pick(whims) : null;
  const offsets = random.chance(1, 4) ? random.pick(["commit", "commit", "fetch"] as const) : null;
  const epochsOff = random.chance(1, 8) ? random.between(-2, strange ? 1 : 0) : 0;
  const subscription = drawSubscription(draws);
  const rebalance = random.pick([7_003, 15_007, 30_011]);
  const [acknowledges, lost] = [random.chance(2, 3), random.chance(1, 12)];
  const commit = {
    topic: random.pick(TOPICS),
    partition: random.below(2),
    offset: random.below(99),
  };
  const on = (model: ConsumerGroupModel): ConsumerGroupStep => {
    const known = whim === "restart" ? undefined : model.consumers.get(client);
    const memberId = known?.memberId ?? newMemberId(client, model);
    const beat = { kind: "beat", client, memberId, instance, lost } as const;
    if (known === undefined || known.epoch === 0 || whim === "rejoin") {
      return { ...beat, epoch: 0, rebalance, ...subscription, owned: "" } as Beat;
    }
    if (whim === "pause" && instance) return { ...beat, epoch: STATIC_LEAVE_EPOCH };
    if (whim === "leave") return { ...beat, epoch: LEAVE_EPOCH };
    const stale = known.epoch + epochsOff;
    if (offsets === "fetch") return { kind: "fetch", client, memberId, epoch: stale };
    if (offsets === "commit") {
      const sender = { client, member: memberId, instance, generation: stale };
      return { kind: "commit", ...sender, ...commit, version: 9 };
    }
    const epoch = strange ? Math.max(stale, 1) : known.epoch;
    const owned = acknowledges && known.owned !== known.assigned ? known.assigned : undefined;
    const plain = { ...beat, epoch, owned, strange: epoch !== known.epoch };
    if (whim === "subscribe") return { ...plain, ...subscription } as Beat;
    if (whim !== "full") return plain;
    return { ...plain, rebalance, ...subscription, owned: owned ?? known.owned } as Beat;
  };
  return { on };
}

/** Gives a classic member real subscriptions and assignments, which a conversion has to read. */
function drawClassicRequest(draws: Draws, client: string): Next {
  const request = drawRequest(draws, client);
  const topic = drawSubscription(draws).topics || "a";
  const isCooperative = draws.random.chance(1, 2);
  const on = (model: ConsumerGroupModel): ConsumerGroupStep => {
    const step = request.on(model);
    if (step.kind === "join") {
      return { ...step, topic, owned: (isCooperative && model.client(client).assigned) || "" };
    }
    if (step.kind !== "sync") return step;
    const members = step.assigns.split(",");
    const all = items(topic).flatMap((name) =>
      Array.from({ length: model.topics.get(name)?.partitions ?? 0 }, (_, i) => `${name}-${i}`),
    );
    const shares = members.map((_, i) => all.filter((_, n) => n % members.length === i).join("+"));
    return { ...step, gives: shares.join() };
  };
  return { on };
}

function drawStep(draws: Draws): Next {
  const { random, setup } = draws;
  const kind = random.below(20);
  if (kind === 0) return drawTopic(draws);
  if (kind < 5) {
    const step = drawEvent(draws);
    return { on: () => step };
  }
  const client = random.pick(CLIENTS.slice(0, Number(setup["clients"])));
  // The first clients mostly use the classic protocol, and now and then the other one.
  const isClassic = Number(client[1]) <= Number(setup["classic"]);
  const switches = setup["classic"] !== 0 && random.chance(1, 12);
  return isClassic === switches
    ? drawConsumerRequest(draws, client)
    : drawClassicRequest(draws, client);
}

export const CONSUMER_GROUPS: Subject<ConsumerGroupStep, ConsumerGroupModel> = {
  name: "consumer-groups",
  classes: "GroupMetadataManager, CurrentAssignmentBuilder, UniformAssignor, RangeAssignor",
  main: "org.apache.kafka.coordinator.group.ConsumerGroups",
  releases: { "4.4.0": "" },
  setup: (random) => ({
    clients: random.between(2, CLIENTS.length),
    classic: random.pick([0, 0, 0, 1, 2, 4]),
    subscriptions: random.pick(["equal", "names", "patterns"]),
    policy: random.chance(1, 4) ? random.pick(MIGRATION_POLICIES) : "bidirectional",
    size: random.pick([3, 6, 6]),
    session: random.pick([20_017, 45_013]),
    interval: random.pick([0, 1_000, 1_000]),
    delay: random.pick([0, 3_000]),
    cleanup: random.pick([25_013, NEVER_MS]),
  }),
  open: (setup, config, variant) => {
    const settings = {
      ...groupSettings(setup),
      "group.consumer.max.size": Number(setup["size"]),
      "group.consumer.session.timeout.ms": Number(setup["session"]),
      "group.consumer.assignment.interval.ms": Number(setup["interval"]),
      "group.consumer.migration.policy": String(setup["policy"]),
      "group.consumer.regex.refresh.interval.ms": 60_000,
    };
    return new ConsumerGroupModel(brokerConfig({ ...config, ...settings }), variant);
  },
  draw: (draws) => {
    const [step, topic] = [drawStep(draws), drawTopic(draws)];
    const on = (model: ConsumerGroupModel): ConsumerGroupStep => {
      if (model.createdTopics < 2) return topic.on(model);
      const next = step.on(model);
      // A broker rejects unknown partitions before the coordinator sees them.
      if (next.kind !== "commit" && next.kind !== "deleteOffset") return next;
      const partition = next.kind === "commit" ? (next.partition ?? 0) : 0;
      return partition < (model.topics.get(next.topic)?.partitions ?? 0) ? next : SHORT_WAIT;
    };
    return { on };
  },
};
