/** Steps that say which work of a server waits for its disk. They explain outages, and change no timing. */
import type { Flow } from "./flow.ts";
import type { ProcessContext } from "./process.ts";
import { awaitSyncs, type SyncingThread } from "./syncing-thread.ts";

export type DiskTask =
  /** A broker has become the leader, and rejects clients and followers until it has synced the epoch. */
  | "takeover"
  /** A leader has a new epoch, and rejects only its followers. */
  | "new-epoch"
  /** A follower sends no fetch. */
  | "follow"
  /** A replica has rolled a segment. A leader does not respond meanwhile, and a follower sends no fetch. */
  | "roll"
  /** A node stores its epoch or its vote, and takes no part in the quorum meanwhile. */
  | "election"
  | "startup"
  | "shutdown";

/** A task has begun or ended its wait. A wait also ends with its process. */
export interface DiskAwaited {
  readonly kind: "DiskAwaited";
  readonly task: DiskTask;
  /** Null if the task concerns the whole server. */
  readonly partition: string | null;
  readonly isDone: boolean;
}

interface NamedPartition {
  readonly topic: string;
  readonly index: number;
}

/** Returns the function that reports the end. */
export function beginDiskWait(
  context: ProcessContext,
  task: DiskTask,
  of?: NamedPartition,
): () => void {
  const partition = of === undefined ? null : `${of.topic}-${of.index}`;
  const report = (isDone: boolean): void =>
    context.observeStep<DiskAwaited>({ kind: "DiskAwaited", task, partition, isDone });
  report(false);
  return () => report(true);
}

/** Reports that a task waits for the syncs that a thread has queued so far, if there are any. */
export function reportBacklog(
  context: ProcessContext,
  thread: SyncingThread,
  task: DiskTask,
  of?: NamedPartition,
): void {
  if (thread.isBlocked) thread.run(beginDiskWait(context, task, of));
}

/** Waits for syncs without which a broker cannot start. */
export function* awaitStartupSyncs(context: ProcessContext, count: number): Flow<void> {
  const end = beginDiskWait(context, "startup");
  yield* awaitSyncs(context, count);
  end();
}
