/**
 * Gives a twin's applications and databases other clocks and random numbers. The network keeps its timing, so a
 * duration stays as it is, and a latency grows by exactly as much as the clocks are ahead.
 */
import { machineOfService } from "../../../src/scenario/applications/services-schema.ts";
import { applicationNames } from "../../../src/scenario/facts.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import { MILLISECOND, streamsOfProcesses, type World } from "../../../src/sim/index.ts";

export const AHEAD_MS = 7321;

const instancesOf = (scenario: Scenario): string[] =>
  scenario.apps.flatMap((_, i) => applicationNames(scenario, i));

/** Call this before any machine starts. */
export function changeNoiseAtBoot(world: World, scenario: Scenario): void {
  const databases = scenario.services.map(machineOfService);
  for (const name of [...instancesOf(scenario), ...databases])
    world.nodeNamed(name)?.clock.jump(AHEAD_MS * MILLISECOND);
  for (const name of databases) world.random.branch(1, streamsOfProcesses(name));
}

/** A client that started with other random numbers would choose other brokers, which changes the timing. */
export function changeNoiseAtLoad(world: World, scenario: Scenario): void {
  for (const name of instancesOf(scenario)) world.random.branch(1, streamsOfProcesses(name));
}
