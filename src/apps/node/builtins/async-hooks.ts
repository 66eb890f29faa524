/** `node:async_hooks`: Node carries a storage's value across promises, the realm across its timers and ticks. */
import * as asyncHooks from "node:async_hooks";
import type { Surroundings } from "./net.ts";

/** Node serves each storage at every promise until it is disabled, also after its application is killed. */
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
