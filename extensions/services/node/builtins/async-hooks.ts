/**
 * `node:async_hooks`. Node propagates a storage's value across promises, and the realm does so
 * across timers and ticks.
 */
import * as asyncHooks from "node:async_hooks";
import type { Surroundings } from "./net.ts";

/**
 * Tracks storages so that they can be disabled. Otherwise Node keeps updating them on every promise
 * after their application dies.
 */
const owners = new Map<asyncHooks.AsyncLocalStorage<unknown>, { readonly alive: boolean }>();

export function asyncHooksOf({ realm, host }: Surroundings): object {
  for (const [storage, { alive }] of owners) {
    if (alive) continue;
    storage.disable();
    owners.delete(storage);
  }
  class AsyncLocalStorage extends asyncHooks.AsyncLocalStorage<unknown> {
    constructor(...options: []) {
      super(...options);
      realm.storages.push(this);
      owners.set(this, host.context);
    }
  }
  return { ...asyncHooks, AsyncLocalStorage };
}
