/** Commands of Kafka's own producer and consumer. */
import { CONSUMER_DEFAULTS, PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import type { Stage } from "./stage.ts";
import { attempt, partitionOf, type Words } from "./words.ts";

/** Beyond what a command says, for what the simulator had in time: clients back off by chance. */
const PATIENCE_MS = 20_000;
const OPEN = "no outcome yet";
const NOTHING = "(no records)";

export function producerCommand(stage: Stage, words: Words): string[] {
  const name = words.word("a name such as p1");
  // As the simulator's producer in a story, whatever the release: 4.0 has changed the default.
  const linger = { "linger.ms": PRODUCER_DEFAULTS["linger.ms"] };
  const settings: { [key: string]: unknown } = {
    ...linger,
    ...words.configuration(PRODUCER_DEFAULTS),
  };
  stage.cluster.client("producer", { name, settings });
  const limit = settings["delivery.timeout.ms"];
  const hasOneLimit = limit !== undefined && limit === settings["request.timeout.ms"];
  stage.producers.set(name, { sent: [], reported: 0, hasOneLimit });
  return [];
}

export function sendCommand(stage: Stage, words: Words): string[] {
  const name = words.word("a producer");
  const { topic, partition } = partitionOf(words.word("a topic"));
  const forMs = words.duration("for", 0) / 1000;
  const values = words.rest();
  stage.producers.get(name)?.sent.push(...values);
  stage.cluster.client("send", { name, topic, partition, values });
  stage.cluster.pass(forMs);
  return [];
}

export function transactionCommand(stage: Stage, words: Words): string[] {
  const name = words.word("a producer");
  const step = words.word("init, begin, commit or abort");
  const within = words.duration("within", 60_000_000) / 1000;
  const call = () => stage.cluster.client("transaction", { name, step }, within + PATIENCE_MS);
  const error = attempt(call, "no answer") as string | null;
  return [`${step}: ${error ?? "done"}`];
}

interface Outcome {
  readonly value: string;
  readonly offset: number | null;
  readonly error: string | null;
}

export function outcomesCommand(
  stage: Stage,
  words: Words,
  simulated: readonly string[],
): string[] {
  const name = words.word("a producer");
  const settled = simulated.every((line) => !line.endsWith(OPEN));
  const limit = words.duration("within", 0) / 1000 + (settled ? PATIENCE_MS : 0);
  const producer = stage.producers.get(name) ?? { sent: [], reported: 0, hasOneLimit: false };
  const outcomes = () => stage.cluster.client("outcomes", { name }) as readonly Outcome[];
  stage.cluster.comesTrue(() => outcomes().length >= producer.sent.length, limit);
  const known = outcomes();
  const lines = known.slice(producer.reported).map((outcome) => {
    // Which of two equal time-outs is noticed first is chance; the application gets a TimeoutException.
    const isEither = producer.hasOneLimit && outcome.error === "REQUEST_TIMED_OUT";
    return formatOutcome(isEither ? { ...outcome, error: "TIMEOUT" } : outcome);
  });
  producer.reported = known.length;
  const open = [...producer.sent];
  for (const { value } of known) open.splice(open.indexOf(value), 1);
  return [...lines, ...open.map((value) => `${value}: ${OPEN}`)];
}

function formatOutcome({ value, offset, error }: Outcome): string {
  if (error !== null) return `${value}: ${error}`;
  return `${value}: acknowledged${offset === null || offset < 0 ? "" : ` at offset ${offset}`}`;
}

export function consumerCommand(stage: Stage, words: Words): string[] {
  const name = words.word("a name such as c1");
  const { topic, partition } = partitionOf(words.word("a topic"));
  const settings = { "auto.offset.reset": "earliest", ...words.configuration(CONSUMER_DEFAULTS) };
  stage.consumers.add(name);
  stage.cluster.client("consumer", { name, topic, partition, settings });
  return [];
}

/** Polls for as long as the command says, and on until as much has come as in the simulator. */
export function pollCommand(stage: Stage, words: Words, simulated: readonly string[]): string[] {
  const name = words.word("a consumer");
  const ms = words.duration("for", 1_000_000) / 1000;
  type Polled = readonly { readonly offset: number; readonly value: string }[];
  const poll = (time: number) =>
    stage.cluster.client("poll", { name, ms: time }, time + PATIENCE_MS) as Polled;
  const records = [...poll(ms)];
  const expected = simulated[0] === NOTHING ? 0 : (simulated[0]?.split(" ").length ?? 0);
  const end = stage.cluster.nowMs + PATIENCE_MS;
  while (records.length < expected && stage.cluster.nowMs < end) records.push(...poll(200));
  if (records.length === 0) return [NOTHING];
  return [records.map(({ offset, value }) => `${offset}:${value}`).join(" ")];
}
