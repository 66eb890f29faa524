/** Turns a property's invariant into a check of a trial. */
import type { Observation, ObservationListener } from "../sim/index.ts";
import { type CheckFail, type OwnCheck, RETURNED_FALSE } from "../trial/own-parts.ts";
import { firstLineOf } from "../util/first-line.ts";

/**
 * Lets an invariant's listeners also throw or return false. `kinds` collects their subscriptions, and
 * `onThrown` gets each error that they throw.
 */
export function guarded(
  name: string,
  attach: OwnCheck["attach"],
  kinds: Set<string>,
  onThrown: (error: unknown) => void = () => {},
): OwnCheck["attach"] {
  return (observers, fail) => {
    let isSubscribed = false;
    const subscribed = (listener: ObservationListener<never>) => {
      isSubscribed = true;
      return reporting(listener as ObservationListener<Observation>, fail, onThrown);
    };
    const finish: unknown = attach(
      {
        on: (kind: string, listener: ObservationListener<never>) => {
          kinds.add(kind);
          observers.on<Observation>(kind, subscribed(listener));
        },
        onAny: (listener) => observers.onAny(subscribed(listener)),
      },
      fail,
    );
    if (finish instanceof Promise) throw new TypeError(`invariant ${name}: must be synchronous`);
    if (finish === false) fail(RETURNED_FALSE);
    if (!isSubscribed) throw new RangeError(`invariant ${name}: subscribes to no observation`);
    return typeof finish === "function"
      ? reporting(finish as () => void, fail, onThrown)
      : undefined;
  };
}

function reporting<Arguments extends unknown[]>(
  callback: (...args: Arguments) => unknown,
  fail: CheckFail,
  onThrown: (error: unknown) => void,
): (...args: Arguments) => void {
  return (...args) => {
    try {
      const result = callback(...args);
      if (result === false) fail(RETURNED_FALSE);
      if (!(result instanceof Promise)) return;
      result.catch(() => {});
      fail("the invariant must be synchronous, but it returned a promise");
    } catch (error) {
      onThrown(error);
      fail(firstLineOf(error));
    }
  };
}
