/**
 * A stream application member's tasks, one per assigned partition.
 *
 * A stateful task first restores its store by reading the changelog to its current end. If a
 * transaction is still open there, a read_committed consumer has to wait for it. Polled input is
 * buffered until the restore completes.
 */
import type { Admin, Consumer, ConsumerRecord, TopicPartition } from "../../model/clients/api.ts";
import { observe } from "../../model/clients/observe.ts";
import type { RestorationBegan } from "../../model/clients/steps.ts";
import type { Flow, ProcessContext } from "../../sim/index.ts";
import { CountStore, type Windows } from "./count-store.ts";

export type Input = ConsumerRecord<string | null, string | null>;

export interface Task {
  readonly partition: number;
  /** Null for a stateless task. */
  readonly store: CountStore | null;
  /** Records that were polled but not yet processed. */
  waiting: Input[];
  /** The changelog's end offset at the start of the restore, or null if not fetched yet. */
  end: number | null;
  ready: boolean;
  /** The last record that was processed since the last commit. */
  reached: Input | null;
}

export interface TaskParts {
  readonly context: ProcessContext;
  readonly member: string;
  readonly topic: string;
  readonly windows: Windows | null;
  /** Null if there is nothing to restore. */
  readonly changelog: {
    readonly topic: string;
    readonly consumer: Consumer<string | null, string | null>;
    readonly admin: Admin;
  } | null;
}

const RESTORE_POLL_MS = 100;

export class Tasks {
  readonly #parts: TaskParts;
  readonly #tasks = new Map<number, Task>();

  constructor(parts: TaskParts) {
    this.#parts = parts;
  }

  get all(): readonly Task[] {
    return [...this.#tasks.values()];
  }

  /** True while any task is still restoring its store. */
  get restoring(): boolean {
    return this.all.some(({ ready }) => !ready);
  }

  add(partitions: readonly TopicPartition[]): void {
    const { windows, context, member, topic } = this.#parts;
    const changelog = this.#parts.changelog?.topic;
    for (const { partition } of partitions) {
      const store = windows === null ? null : new CountStore(windows);
      const empty = { waiting: [], end: null, ready: false, reached: null };
      const task: Task = { partition, store, ...empty };
      this.#tasks.set(partition, task);
      if (store === null) this.#begin(task, null);
      else if (changelog !== undefined)
        context.observeStep<RestorationBegan>({
          kind: "RestorationBegan",
          member,
          topic,
          partition,
          changelog,
        });
    }
  }

  drop(partitions: readonly TopicPartition[], why: string): void {
    const { context, member, topic } = this.#parts;
    for (const { partition } of partitions) {
      if (!this.#tasks.delete(partition)) continue;
      observe(context, { kind: "TaskEnded", member, topic, partition, why });
    }
  }

  take(polled: readonly Input[]): void {
    for (const record of polled) this.#tasks.get(record.partition)?.waiting.push(record);
  }

  #begin(task: Task, restored: { changelog: string; end: number; windows: number } | null): void {
    const { context, member, topic } = this.#parts;
    task.ready = true;
    const { partition } = task;
    observe(context, { kind: "TaskBegan", member, topic, partition, restored });
  }

  /** Makes one step of progress on restoring. Returns after one poll. */
  *restore(): Flow<void> {
    const { changelog } = this.#parts;
    if (changelog === null) return;
    const { consumer, admin, topic } = changelog;
    const placeOf = ({ partition }: Task) => ({ topic, partition });
    const added = this.all.filter(({ end }) => end === null);
    for (const task of added) {
      task.end = (yield* admin.listOffset(placeOf(task), "latest"))?.offset ?? 0;
    }
    const open = this.all.filter(({ ready }) => !ready);
    consumer.assign(open.map(placeOf));
    if (added.length > 0) consumer.seekToBeginning(added.map(placeOf));
    const records = yield* consumer.poll(RESTORE_POLL_MS);
    for (const { partition, key, value } of records) {
      if (key !== null && value !== null) this.#tasks.get(partition)?.store?.restore(key, value);
    }
    for (const task of open) {
      const end = task.end as number;
      if (end > 0 && (consumer.position(placeOf(task)) ?? -1) < end) continue;
      const windows = task.store?.size ?? 0;
      this.#begin(task, { changelog: topic, end, windows });
    }
  }

  close(): void {
    this.#parts.changelog?.consumer.close();
    this.#parts.changelog?.admin.close();
  }
}
