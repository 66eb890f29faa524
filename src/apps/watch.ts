/**
 * Watches over a world with applications in it: a loop that never gives its turn back is ended, and
 * promises that nobody handles are told to the application that made them.
 *
 * The world runs in pieces, each under a time limit of Node's own. A limit for each turn would cost more than
 * the turns.
 */
import { availableParallelism, loadavg } from "node:os";
import { createContext, Script } from "node:vm";
import type { World } from "../sim/index.ts";
import { Realm } from "./node/realm.ts";

const PIECE_MS = 200;
/** To look at the clock after each event takes longer than many an event. */
const EVENTS_PER_LOOK = 16;
/** Far more than any turn takes. */
const LONGEST_TURN_MS = 20_000;
/** On a busy machine time passes in which nothing runs here: the limit grows up to so many times. */
const MOST_SHARED = 50;

const RUN = new Script("run()");
/** The second is there from Node 23.9 on. */
const {
  _tickCallback: clearQueues,
  cpuUsage,
  threadCpuUsage = cpuUsage,
} = process as typeof process & {
  _tickCallback?: () => void;
  threadCpuUsage?: typeof process.cpuUsage;
};

/** Real time by CPU time, of late; at first as many others want to run. */
let shared = Math.min(MOST_SHARED, Math.max(1, (loadavg()[0] ?? 0) / availableParallelism()));

function cpuMillis(): number {
  const { user, system } = threadCpuUsage();
  return (user + system) / 1000;
}

type Rejection = readonly [reason: unknown, promise: unknown];

/** `hung` makes what is thrown where the world stood still; the world is of no use then. */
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
      throw hung(name, longestTurnMs / 1000);
    }
    const passed = performance.now() - begin;
    // Shorter ones tell little.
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

/** Others who listen hear of their own promises only, and afterwards. */
function withRejections(action: () => void): void {
  // What waits there is not the applications'.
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
