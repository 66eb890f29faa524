/**
 * Reads the output of `kafka-verifiable-producer` and `kafka-verifiable-consumer --verbose`: one
 * JSON object per event, identified by its `name`.
 *
 * Each file is one client. The tools print only the completion of a send, so sends have no invoke
 * op. An unacknowledged send may still have been written.
 */
import { HistoryFormatError, type Op, type PolledRecord } from "./history.ts";

interface Event {
  readonly name: string;
  readonly timestamp: number;
  readonly [field: string]: unknown;
}

interface Partition {
  readonly topic: string;
  readonly partition: number;
}

/** True if the line comes from these tools and not from a history file. */
export function isVerifiableEvent(line: string): boolean {
  return /^\s*\{/.test(line) && /"name"\s*:\s*"[a-z_]+"/.test(line) && !/"index"\s*:/.test(line);
}

const MICROS_PER_MILLI = 1000;

/** Collects one client's ops in line order, with indexes starting at 0. */
export class VerifiableReader {
  readonly ops: Op[] = [];
  readonly #process: number;
  readonly #owned = new Set<string>();
  #lines = 0;
  #withoutValues: number | null = null;
  #values = false;

  constructor(process: number) {
    this.#process = process;
  }

  /** Throws HistoryFormatError. */
  line(text: string): void {
    this.#lines++;
    if (text.trim() === "") return;
    const event = this.#event(text);
    const key = partitionName(event as unknown as Partition);
    const value = String(event["value"]);
    switch (event.name) {
      case "producer_send_success":
        this.#send(event, key, value, event["offset"] as number);
        return;
      case "producer_send_error":
        this.#send(event, key, value, null);
        return;
      case "record_data":
        this.#values = true;
        this.#poll(event, { key, offset: event["offset"] as number, value });
        return;
      case "records_consumed":
        this.#withoutValues ??= this.#lines;
        return;
      case "partitions_assigned":
      case "partitions_revoked":
        this.#assign(event);
        return;
      default:
        return;
    }
  }

  /** Throws HistoryFormatError if the consumer did not print the records that it read. */
  end(): readonly Op[] {
    if (this.#withoutValues !== null && !this.#values) {
      throw new HistoryFormatError({
        line: this.#withoutValues,
        field: "name",
        expected: "record_data events: run kafka-verifiable-consumer with --verbose",
        found: "records_consumed",
      });
    }
    return this.ops;
  }

  #event(text: string): Event {
    let event: unknown;
    try {
      event = JSON.parse(text);
    } catch {
      event = null;
    }
    const { name, timestamp } = (event ?? {}) as Partial<Event>;
    if (typeof name === "string" && typeof timestamp === "number") return event as Event;
    const expected = "a kafka-verifiable-producer or -consumer event with a name and timestamp";
    throw new HistoryFormatError({
      line: this.#lines,
      field: "(whole line)",
      expected,
      found: text,
    });
  }

  #push(event: Event, op: Pick<Op, "type" | "f" | "value"> & Partial<Op>): void {
    const time = event.timestamp * MICROS_PER_MILLI;
    this.ops.push({ index: this.ops.length, process: this.#process, time, ...op });
  }

  #send(event: Event, key: string, value: string, offset: number | null): void {
    const sent = { f: "send", key, value, offset: null } as const;
    if (offset !== null) this.#push(event, { type: "ok", f: "send", value: [{ ...sent, offset }] });
    else {
      const error = String(event["message"] ?? event["exception"] ?? "no acknowledgement");
      this.#push(event, { type: "info", f: "send", value: [sent], error });
    }
  }

  #poll(event: Event, record: PolledRecord): void {
    this.#push(event, { type: "invoke", f: "poll", value: [{ f: "poll", records: [] }] });
    this.#push(event, { type: "ok", f: "poll", value: [{ f: "poll", records: [record] }] });
  }

  #assign(event: Event): void {
    const gained = event.name === "partitions_assigned";
    for (const partition of (event["partitions"] ?? []) as readonly Partition[]) {
      if (gained) this.#owned.add(partitionName(partition));
      else this.#owned.delete(partitionName(partition));
    }
    const keys = [...this.#owned].sort();
    for (const type of ["invoke", "ok"] as const) {
      this.#push(event, { type, f: "assign", value: [], keys });
    }
  }
}

function partitionName({ topic, partition }: Partition): string {
  return `${topic}-${partition}`;
}

/** Merges several clients' ops into one history, ordered by time. */
export function mergedHistory(clients: readonly (readonly Op[])[]): Op[] {
  const all = clients.flat();
  // The sort is stable, so each client's order is preserved.
  all.sort((a, b) => a.time - b.time);
  return all.map((op, index) => ({ ...op, index }));
}
