// Tunes V8 for trials. The command and the tests import this for its effect.
import v8 from "node:v8";
import { isMainThread } from "node:worker_threads";

// Measured on Node 20: trials call many functions only once or twice, so V8 optimizes too early.
// Tripling the interrupt budget saves a third of the CPU time of a short run. Parallel scavenging
// does not help when campaign workers already fill the cores. The flags apply to all threads.
const FLAGS = "--interrupt-budget=400000 --no-parallel-scavenge";

/** Every command loads these. Node's own code cache for them is valid only until a flag changes. */
const BUILTINS = ["assert", "child_process", "crypto", "http", "os"];

if (isMainThread && process.versions.node.startsWith("20.")) {
  for (const name of BUILTINS) process.getBuiltinModule(name);
  v8.setFlagsFromString(FLAGS);
}
