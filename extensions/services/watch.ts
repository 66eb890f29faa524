/**
 * Watchdog for a world that runs applications. It interrupts code that never yields, and routes
 * unhandled promise rejections to the application that caused them.
 *
 * The world runs in slices, each under a Node `vm` timeout. A timeout per event loop turn would
 * cost more than the turn itself.
 */
import { availableParallelism, loadavg } from "node:os";
import { createContext, Script } from "node:vm";
import { TrialInconclusive } from "../../src/cluster/errors.ts";
import type { World } from "../../src/sim/index.ts";
import { takeInterruptedWait } from "../runtime/waiting.ts";
import { Realm } from "./node/realm.ts";

const PIECE_MS = 200;
/** Reading the clock after every event would cost more than many events do. */
const EVENTS_PER_LOOK = 16;
/** Far longer than any legitimate turn. */
const LONGEST_TURN_MS = 20_000;
/** On a busy host this process gets less CPU time, so the limit is scaled up by at most this factor. */
const MOST_SHARED = 50;

const RUN = new Script("run()");
/** The second function exists since Node 23.9. */
const {
  _tickCallback: clearQueues,
  cpuUsage,
  threadCpuUsage = cpuUsage,
} = process as typeof process & {
  _tickCallback?: () => void;
  threadCpuUsage?: typeof process.cpuUsage;
};

/** Recent ratio of wall time to CPU time, initially estimated from the load average. */
let shared = Math.min(MOST_SHARED, Math.max(1, (loadavg()[0] ?? 0) / availableParallelism()));

function cpuMillis(): number {
  const { user, system } = threadCpuUsage();
  return (user + system) / 1000;
}

type Rejection = readonly [reason: unknown, promise: unknown];

/**
 * Runs the world under the watchdog. `hung` creates the error thrown on a hang, after which the
 * world is unusable.
 */
export function watch(
  world: World,
  hung: (name: string, seconds: number) => Error,
  longestTurnMs = LONGEST_TURN_MS,
): void {
  let piece = () => {};
  const context = createContext({ run: () => piece() });
  const run = () => {
    const [begin, worked] = [performance.now(), cpuMillis()];
    try {
      RUN.runInContext(context, { timeout: Math.ceil(longestTurnMs * shared) });
    } catch (error) {
      if ((error as { code?: string } | null)?.code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
      const name = Realm.current?.name ?? "the simulation";
      Realm.current = null;
      const server = takeInterruptedWait();
      if (server !== null) {
        throw new TrialInconclusive(
          `${server} cannot be simulated: one of its turns took too long`,
        );
      }
      throw hung(name, longestTurnMs / 1000);
    }
    const passed = performance.now() - begin;
    // Shorter intervals are too noisy.
    if (passed < PIECE_MS) return;
    const now = passed / Math.max(1, cpuMillis() - worked);
    shared = Math.min(MOST_SHARED, Math.max(1, (shared + now) / 2));
  };
  world.keepOn = (next) => {
    let more = true;
    piece = () => {
      const until = performance.now() + PIECE_MS;
      while (more && performance.now() < until) {
        for (let i = 0; more && i < EVENTS_PER_LOOK; i++) more = next();
      }
    };
    withRejections(() => {
      while (more) run();
    });
  };
}

/**
 * Handles the applications' unhandled rejections. Other listeners receive only their own,
 * afterward.
 */
function withRejections(action: () => void): void {
  // Anything already queued does not belong to the applications.
  clearQueues?.();
  const others = process.rawListeners("unhandledRejection") as (() => void)[];
  const foreign: Rejection[] = [];
  const heard = (reason: unknown, promise: unknown) => {
    if (promise instanceof Promise || Realm.current === null) foreign.push([reason, promise]);
    else Realm.current.rejection(reason, promise);
  };
  process.removeAllListeners("unhandledRejection");
  process.on("unhandledRejection", heard);
  try {
    action();
  } finally {
    process.off("unhandledRejection", heard);
    for (const listener of others) process.on("unhandledRejection", listener);
    for (const [reason] of foreign) void Promise.reject(reason);
  }
}
