/**
 * The kafka-trial library. It is synchronous, and runs in Node and in its worker threads. It takes text and
 * returns results; the caller handles files, terminals and threads.
 */

export * from "../src/api/index.ts";
export {
  runTrial,
  Shrinker,
  shrink,
  Trial,
  type TrialOptions,
  verifyTrial,
} from "./trials.ts";
