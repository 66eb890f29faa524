/** Commands for producers, consumers and members of consumer groups. */
import {
  COMMIT_MODES,
  type DrivenConsumer,
  type DrivenMember,
  type DrivenProducer,
  type MemberEvent,
  type SendOutcome,
} from "../../cluster/driver/types.ts";
import { CONSUMER_DEFAULTS, PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import { MILLISECOND, SECOND } from "../../sim/index.ts";
import { noSuch, StoryError } from "../arguments.ts";
import {
  formatPartitions,
  formatRecord,
  formatStatus,
  NO_RECORDS,
  readPartition,
  readRecord,
} from "../notation.ts";
import { type Command, GRACE } from "../session.ts";

const IN_FLIGHT = "no outcome yet";
const TRANSACTION_STEPS = ["init", "begin", "commit", "abort"] as const;
/** In a comparison, the time between attempts to catch up with the model's output. */
const RETRY = 200 * MILLISECOND;

export const CLIENT_COMMANDS: { readonly [name: string]: Command } = {
  producer({ driver }, args) {
    driver.addProducer(args.word("a name such as p1"), args.configuration(PRODUCER_DEFAULTS));
    return [];
  },

  // Records go to partition 0, or to the one named as in `orders-1`. If none is named, the producer
  // chooses for records with a key, and with `partition=any` for all records.
  send(session, args) {
    const producer = session.client<DrivenProducer>(args, "producer");
    const destination = args.word("a topic");
    const { topic, partition } = readPartition(destination);
    const choosesAlways = args.choice("partition", ["any"], null) !== null;
    const records = args.rest().map((text) => {
      const record = readRecord(text);
      const chooses = destination === topic && (choosesAlways || record.key !== null);
      return { topic, partition: chooses ? null : partition, ...record };
    });
    producer.send(records);
    session.driver.advance(args.duration("for", 0));
    return [];
  },

  transaction(session, args) {
    const producer = session.client<DrivenProducer>(args, "producer");
    const word = args.word(TRANSACTION_STEPS.join(", "));
    const step = TRANSACTION_STEPS.find((one) => one === word);
    if (step === undefined) throw noSuch("step", word, TRANSACTION_STEPS);
    const limit = args.duration("within", 60 * SECOND) + (session.modelOutput === null ? 0 : GRACE);
    return [`${step}: ${formatStatus(producer.transaction(step, limit))}`];
  },

  outcomes(session, args) {
    const producer = session.client<DrivenProducer>(args, "producer");
    const modelWasIdle = session.modelOutput?.every((line) => !line.endsWith(IN_FLIGHT));
    const limit = args.duration("within", 0) + (modelWasIdle ? GRACE : 0);
    session.driver.waitFor(() => producer.isIdle(), limit);
    const { settled, inFlight } = producer.takeOutcomes();
    const open = inFlight.map((record) => `${formatRecord(record)}: ${IN_FLIGHT}`);
    return [...settled.map(formatOutcome), ...open];
  },

  consumer({ driver }, args) {
    const name = args.word("a name such as c1");
    const partition = readPartition(args.word("a topic"));
    driver.addConsumer(name, partition, args.configuration(CONSUMER_DEFAULTS));
    return [];
  },

  poll(session, args) {
    const consumer = session.client<DrivenConsumer>(args, "consumer");
    const { world } = session.driver;
    return session.narrator.during(args, () => {
      const { records, error } = consumer.poll(args.duration("for", SECOND));
      const [modelLine = NO_RECORDS] = session.modelOutput ?? [];
      const expected = modelLine === NO_RECORDS ? 0 : modelLine.split(" ").length;
      for (const end = world.now + GRACE; records.length < expected && world.now < end; ) {
        records.push(...consumer.poll(RETRY).records);
      }
      const line = records.map(({ offset, value }) => `${offset}:${value}`).join(" ") || NO_RECORDS;
      return error === null ? [line] : [line, error];
    });
  },

  // member m1 orders group=billing commit=after work=1s max.poll.interval.ms=5000
  member({ driver }, args) {
    const name = args.word("a name such as m1");
    const topics = args.word("one or more topics, separated by commas").split(",");
    const group = args.option("group");
    if (group === null) throw new StoryError("member: expected group=...");
    const commit = args.choice("commit", COMMIT_MODES, "after");
    const work = args.duration("work", 0);
    const config = { ...args.configuration(CONSUMER_DEFAULTS), "group.id": group };
    driver.addMember(name, { topics, commit, work, config });
    return [];
  },

  // Prints a member's events since the last call.
  events(session, args) {
    const { driver, modelOutput } = session;
    const name = args.peek();
    const member = session.client<DrivenMember>(args, "member");
    const size = (lines: readonly string[]) => lines.join(" ").split(" ").length;
    const events: MemberEvent[] = [];
    for (const end = driver.world.now + GRACE; ; driver.advance(RETRY)) {
      events.push(...member.takeEvents());
      const lines = formatEvents(events).map((line) => `${name}: ${line}`);
      if (size(lines) >= size(modelOutput ?? []) || driver.world.now > end) return lines;
    }
  },
};

function formatOutcome({ record, error, partition, offset }: SendOutcome): string {
  const chosen = record.partition === null ? ` in ${record.topic}-${partition}` : "";
  const position = offset < 0 ? "" : ` at offset ${offset}`;
  return `${formatRecord(record)}: ${error ?? `acknowledged${chosen}${position}`}`;
}

/** Groups records by partition and merges repeated errors, so that the timing of polls does not show. */
function formatEvents(events: readonly MemberEvent[]): string[] {
  const lines: string[] = [];
  const processed = new Map<string, string>();
  const flush = () => {
    for (const name of [...processed.keys()].sort()) {
      lines.push(`processed ${name}${processed.get(name)}`);
    }
    processed.clear();
  };
  for (const event of events) {
    if (event.kind === "processed") {
      const name = `${event.topic}-${event.partition}`;
      processed.set(name, `${processed.get(name) ?? ""} ${event.offset}:${event.value}`);
      continue;
    }
    flush();
    if (event.kind !== "failed") lines.push(`${event.kind} ${formatPartitions(event.partitions)}`);
    else if (lines.at(-1) !== `fails with ${event.error}`) lines.push(`fails with ${event.error}`);
  }
  flush();
  return lines.length === 0 ? ["no events"] : lines;
}
