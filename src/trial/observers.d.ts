/**
 * Registers this project's observations and steps with the simulator, so that the compiler checks every
 * subscription. This file is not published: a user's program may emit and subscribe to any kind.
 */
import type { KnownTypes } from "./observation-kinds.ts";

declare module "../sim/observation.ts" {
  interface RegisteredTypes extends KnownTypes {}
}
