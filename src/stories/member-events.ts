/** What a member of a group tells of itself, in words that do not depend on how polls fell. */

interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

/** `orders-0,1`, `nothing`. */
export function placesWords(partitions: readonly TopicPartition[]): string {
  const topics = new Map<string, number[]>();
  for (const { topic, partition } of partitions) {
    topics.set(topic, [...(topics.get(topic) ?? []), partition]);
  }
  if (topics.size === 0) return "nothing";
  return [...topics]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([topic, numbers]) => `${topic}-${numbers.sort((a, b) => a - b).join(",")}`)
    .join(" ");
}

export class MemberEvent {
  readonly #lines: string[] = [];
  /** Since the last change of the assignment: records by partition. */
  readonly #done = new Map<string, string[]>();

  changed(
    change: "assigned" | "gives up" | "has lost",
    partitions: readonly TopicPartition[],
  ): void {
    this.#flush();
    this.#lines.push(`${change} ${placesWords(partitions)}`);
  }

  processed({ topic, partition }: TopicPartition, offset: number, value: string): void {
    const name = `${topic}-${partition}`;
    const records = this.#done.get(name) ?? [];
    this.#done.set(name, records);
    records.push(`${offset}:${value}`);
  }

  /** Each kind once: how often it is tried again is a matter of time. */
  failed(code: string): void {
    this.#flush();
    const line = `fails with ${code}`;
    if (this.#lines.at(-1) !== line) this.#lines.push(line);
  }

  /** What `tell` would say now. */
  look(name: string): string[] {
    this.#flush();
    return label(name, this.#lines);
  }

  tell(name: string): string[] {
    const lines = this.look(name);
    this.#lines.length = 0;
    return lines;
  }

  #flush(): void {
    for (const name of [...this.#done.keys()].sort()) {
      this.#lines.push(`processed ${name} ${(this.#done.get(name) as string[]).join(" ")}`);
    }
    this.#done.clear();
  }
}

function label(name: string, lines: readonly string[]): string[] {
  return (lines.length === 0 ? ["no news"] : lines).map((line) => `${name}: ${line}`);
}
