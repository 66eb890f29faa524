/** The threads on which a broker loads and closes its logs. Each log directory has its own. */
import type { Flow, FlowRun, ProcessContext } from "../../../sim/index.ts";
import type { Log } from "./log.ts";

/** Starts `threads` threads, each of which takes the next log when it is free. Returns a wait for all of them. */
export function onRecoveryThreads(
  context: ProcessContext,
  threads: number,
  logs: readonly Log[],
  job: (log: Log) => Flow<void>,
): Flow<void> {
  const waiting = logs.toReversed();
  function* work(): Flow<void> {
    for (let log = waiting.pop(); log !== undefined; log = waiting.pop()) yield* job(log);
  }
  const length = Math.min(threads, logs.length);
  return join(Array.from({ length }, () => context.spawn("recovery thread", work())));
}

function* join(runs: readonly FlowRun<void>[]): Flow<void> {
  for (const run of runs) yield* run.done.wait();
}
