/** Tells the terminal that a command is about to run a large trial of the model. */
import type { Scenario } from "../../scenario/scenario.ts";
import { isLarge } from "../../trial/assemble/size.ts";
import type { Terminal } from "../terminal.ts";

/** Call this before any output. The time of applications and real clients is spent in their own runtimes. */
export function announceIfLarge(scenario: Scenario, terminal: Terminal): void {
  const hasPrograms = scenario.apps.length > 0 || scenario.clients !== undefined;
  if (!hasPrograms && isLarge(scenario)) terminal.beforeLargeTrial?.();
}
