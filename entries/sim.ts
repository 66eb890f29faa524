/**
 * The deterministic simulator without Kafka, for testing your own protocols: nodes, a network, disks, faults
 * and invariants. It runs in Node and in its worker threads.
 */
export {
  type DurableLog,
  type MessageHandler,
  type NodeContext,
  Simulation,
  type Violation,
} from "../src/api/simulation/simulation.ts";
export type { WrittenFault } from "../src/faults/written.ts";
