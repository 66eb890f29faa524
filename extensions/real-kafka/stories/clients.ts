/** Kafka's Java producer and consumer behind the driver's client interfaces. */
import type * as T from "../../../src/cluster/driver/types.ts";
import { UnsupportedError } from "../../../src/cluster/driver/types.ts";
import type { TopicPartition } from "../../../src/model/clients/api.ts";
import { PRODUCER_DEFAULTS } from "../../../src/model/clients/config.ts";
import { MILLISECOND, type Micros } from "../../../src/sim/index.ts";
import { formatRecord } from "../../../src/stories/notation.ts";
import { GRACE } from "../../../src/stories/session.ts";
import { attempt, type ClientJvms } from "./client-jvms.ts";

type JavaOutcome = { text: string; offset: number | null; error: string | null };

export class RealProducer implements T.DrivenProducer {
  readonly type = "producer";
  readonly #jvms: ClientJvms;
  readonly #name: string;
  readonly #hasEqualTimeouts: boolean;
  /** The records whose outcomes have not been taken yet. */
  readonly #records: T.OutgoingRecord[] = [];
  #taken = 0;

  constructor(jvms: ClientJvms, name: string, config: T.Settings) {
    this.#jvms = jvms;
    this.#name = name;
    // Kafka 4.0 changed the default of linger.ms. Stories use the model's default on every release.
    const settings = { "linger.ms": PRODUCER_DEFAULTS["linger.ms"], ...config };
    jvms.call("producer", { name, settings });
    const timeout = config["delivery.timeout.ms"];
    this.#hasEqualTimeouts = timeout !== undefined && timeout === config["request.timeout.ms"];
  }

  /** The Java client sends to one explicit partition. An outcome names its record by `text`. */
  send(records: readonly T.OutgoingRecord[]): void {
    const [first] = records;
    if (first === undefined) return;
    const destination = { topic: first.topic, partition: first.partition ?? 0 };
    this.#records.push(...records.map((record) => ({ ...record, ...destination })));
    const named = records.map(({ key, value }) => ({
      key,
      value,
      text: formatRecord({ key, value }),
    }));
    this.#jvms.call("send", { name: this.#name, ...destination, records: named });
  }

  transaction(step: T.TransactionStep, limit: Micros): T.Status {
    const fields = { name: this.#name, step };
    const call = () => this.#jvms.call("transaction", fields, limit / MILLISECOND) ?? "NONE";
    return attempt(call) as T.Status;
  }

  isIdle(): boolean {
    return this.#newOutcomes().length >= this.#records.length;
  }

  takeOutcomes() {
    const settled = this.#newOutcomes().map(({ text, offset, error }): T.SendOutcome => {
      const index = this.#records.findIndex((record) => formatRecord(record) === text);
      const record = this.#records.splice(index, 1)[0] as T.OutgoingRecord;
      // Either of two equal timeouts may expire first. The application gets a TimeoutException from both.
      const name = this.#hasEqualTimeouts && error === "REQUEST_TIMED_OUT" ? "TIMEOUT" : error;
      return { record, error: name, partition: record.partition ?? 0, offset: offset ?? -1 };
    });
    this.#taken += settled.length;
    return { settled, inFlight: [...this.#records] };
  }

  restart(): never {
    throw new UnsupportedError("a real producer cannot change its settings");
  }

  #newOutcomes(): JavaOutcome[] {
    const all = this.#jvms.call("outcomes", { name: this.#name }) as JavaOutcome[];
    return all.slice(this.#taken);
  }
}

export function realConsumer(
  jvms: ClientJvms,
  name: string,
  { topic, partition }: TopicPartition,
  config: T.Settings,
): T.DrivenConsumer {
  const settings = { "auto.offset.reset": "earliest", ...config };
  jvms.call("consumer", { name, topic, partition, settings });
  return {
    type: "consumer",
    poll(time) {
      const fields = { name, ms: time / MILLISECOND };
      const records = jvms.call("poll", fields, (time + GRACE) / MILLISECOND);
      return { records: records as { offset: number; value: string }[], error: null };
    },
  };
}

/** Each member is a JVM on its own node, so that faults can hit it alone. */
export class RealMember implements T.DrivenMember {
  readonly type = "member";
  readonly group: string;
  readonly #jvms: ClientJvms;
  readonly #plan: { readonly name: string } & T.Settings;

  constructor(jvms: ClientJvms, name: string, options: T.MemberOptions) {
    const { topics, commit, work, config } = options;
    const assignors = config["partition.assignment.strategy"]?.split(",").map(assignorClass);
    const settings = {
      "auto.offset.reset": "earliest",
      ...config,
      ...(assignors && { "partition.assignment.strategy": assignors.join(",") }),
      "enable.auto.commit": String(commit === "auto"),
    };
    this.group = config["group.id"];
    this.#jvms = jvms;
    this.#plan = { name, topics, commit, workMs: work / MILLISECOND, settings };
    jvms.add(name);
    this.join();
  }

  /** Starts the application in a JVM that has just started. */
  join(): void {
    this.#jvms.callNode(this.#plan.name, "member", this.#plan);
  }

  takeEvents(): T.MemberEvent[] {
    const events = this.#jvms.callNode(this.#plan.name, "events", {}) as { change: string }[];
    return events.map(({ change, ...rest }) => ({ kind: change, ...rest }) as T.MemberEvent);
  }
}

/** Kafka configures assignors by class name: `cooperative-sticky` is CooperativeStickyAssignor. */
function assignorClass(assignor: string): string {
  const name = assignor.trim() === "roundrobin" ? "round-robin" : assignor.trim();
  const parts = name.split("-").map((word) => word.charAt(0).toUpperCase() + word.slice(1));
  return `org.apache.kafka.clients.consumer.${parts.join("")}Assignor`;
}
