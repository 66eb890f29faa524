/** Starts applications in the order that their `dependsOn` states. */
import { type Micros, parseDuration, SECOND, type World } from "../../../src/sim/index.ts";
import type { Instance } from "./exits.ts";

type Conditions = { readonly [name in "ready" | "completed"]: (instance: Instance) => boolean };

/** Returns a note for each dependency that was not met. It starts nothing if none is stated. */
export function startInOrder(
  world: World,
  instances: readonly Instance[],
  conditions: Conditions,
  isStopped: () => boolean,
): string[] {
  if (instances.every(({ application }) => application.dependsOn === undefined)) return [];
  const named = (name: string): Instance[] =>
    instances.filter(({ account }) => account.activity.name === name);
  const notes: string[] = [];
  const waiting = new Set(instances);
  const from = world.now;
  while (waiting.size > 0 && !isStopped()) {
    for (const instance of waiting) {
      const { dependsOn = {}, ready } = instance.application;
      const stated = Object.entries(dependsOn);
      const unmet = stated.filter(([name, state]) => !named(name).every(conditions[state]));
      if (unmet.length > 0 && world.now < from + (parseDuration(ready) as Micros)) continue;
      const absent = stated.filter(([name]) => named(name).length === 0);
      for (const [name, state] of [...unmet, ...absent])
        notes.push(`${instance.account.name} started although ${name} was not ${state}`);
      waiting.delete(instance);
      world.start(instance.node);
    }
    world.runUntilCondition(isStopped, world.now + SECOND / 4);
  }
  return notes;
}
