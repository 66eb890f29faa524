/** Finds the topics through which an application puts off an input, and from which it takes it back. */
import type { ApplicationActivity } from "../application-activity.ts";
import { DEAD_LETTERS, RETRIES } from "./baseline.ts";
import type { EffectsChecked } from "./check.ts";

/**
 * A retry topic is one that an application both writes and reads. It either has that name, or an input has
 * passed through it and then had all of its effects. The result has places, such as `topic orders-retry`.
 */
export function retryTopicsOf(
  applications: readonly ApplicationActivity[],
  { followed, detours }: EffectsChecked,
): Set<string> {
  const complete = [...followed.values()].flat();
  const isReadBack = (place: string): boolean =>
    applications.some(({ kafka, topicsRead }) =>
      topicsRead.some((topic) => place === `topic ${topic}` && kafka.written.has(topic)),
    );
  return new Set(
    [...detours]
      .filter((place) => isReadBack(place) && !DEAD_LETTERS.test(place))
      .filter(
        (place) => RETRIES.test(place) || complete.some((trail) => trail.at(place).length > 0),
      ),
  );
}
