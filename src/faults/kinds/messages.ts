/** Faults that affect one type of message. */
import { MILLISECOND } from "../../sim/index.ts";
import type { FaultSampler } from "../sampler.ts";
import { duration, type FieldOf, integer, PEERS, rate } from "./fields.ts";
import { linkFault, UNTIL_HEAL } from "./kind.ts";

const TYPE: FieldOf<string> = {
  type: "text",
  description: "A message type such as LeaderAndIsr.request",
};

const RULE = {
  peers: { ...PEERS, description: "The senders, by default any node. The target is the receiver" },
  type: TYPE,
  perMille: rate(1000, 1000),
  times: {
    ...integer("The maximum number of messages per pair of nodes; unlimited by default", {
      least: 1,
      most: 1_000_000_000,
    }),
    fallback: null,
  } as FieldOf<number | null>,
};

/** Requests whose delay, duplication or loss has caused Kafka bugs in the past. */
const TYPES = [
  "LeaderAndIsr",
  "LeaderAndIsr",
  "UpdateMetadata",
  "StopReplica",
  "AlterPartition",
  "Fetch",
  "Produce",
  "OffsetForLeaderEpoch",
];

function sampleRule(sampler: FaultSampler) {
  const { random } = sampler;
  const { duration: lasts, target } = sampler.defect();
  const type = `${random.pick(TYPES)}.${random.pick(["request", "response"])}`;
  const perMille = random.pick([50, 200, 1000]);
  return { duration: lasts, target, peers: null, type, perMille, times: random.between(1, 20) };
}

const sampleShift = (sampler: FaultSampler) => ({
  ...sampleRule(sampler),
  by: sampler.random.between(1, 5000) * MILLISECOND,
});

export const DROP_MESSAGES = linkFault({
  kind: "drop-messages",
  description:
    "Messages of one type are dropped, along with everything after them on their connections",
  duration: UNTIL_HEAL,
  fields: RULE,
  obstacle: { of: "network", subject: "messages", state: "dropped", isMild: true },
  effects: { link: { hindrance: "drop" } },
  sample: sampleRule,
  between: ({ type, perMille, times }, links) =>
    links.rule({ type, perMille, times, action: { kind: "drop" } }),
});

export const DELAY_MESSAGES = linkFault({
  kind: "delay-messages",
  description:
    "Messages of one type are delayed, along with everything after them on their connections",
  duration: UNTIL_HEAL,
  fields: { ...RULE, by: duration("The delay", 1) },
  obstacle: { of: "network", subject: "messages", state: "delayed", isMild: true },
  effects: { link: { hindrance: "delay", messageDelay: ({ by }) => by } },
  forms: [{ by: "4s" }],
  denseRank: 11,
  sample: sampleShift,
  between: ({ type, perMille, times, by }, links) =>
    links.rule({ type, perMille, times, action: { kind: "delay", by } }),
});

export const DUPLICATE_MESSAGES = linkFault({
  kind: "duplicate-messages",
  description:
    "Messages of one type arrive twice, because their connections break and the sender retries",
  duration: UNTIL_HEAL,
  fields: {
    ...RULE,
    by: duration("The delay of the first copy, which arrives over the old connection", 0, 0),
  },
  obstacle: { of: "network", subject: "messages", state: "duplicated", isMild: true },
  effects: { link: { hindrance: "break" } },
  forms: [{ by: "4s" }],
  sample: sampleShift,
  between: ({ type, perMille, times, by }, links) =>
    links.rule({ type, perMille, times, action: { kind: "duplicate", after: by } }),
});

export const REORDER_MESSAGES = linkFault({
  kind: "reorder-messages",
  description:
    "Messages of one type arrive over broken connections, after later ones sent over new connections",
  duration: UNTIL_HEAL,
  fields: { ...RULE, by: duration("The longest delay", 1) },
  obstacle: { of: "network", subject: "messages", state: "reordered", isMild: true },
  effects: { link: { hindrance: "break" } },
  forms: [{ by: "4s" }],
  sample: sampleShift,
  between: ({ type, perMille, times, by }, links) =>
    links.rule({ type, perMille, times, action: { kind: "reorder", within: by } }),
});
