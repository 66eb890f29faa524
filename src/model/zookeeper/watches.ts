/**
 * The one-shot watches registered by one server's clients [WAT-1].
 *
 * There is one table for data watches (getData, exists) and one for child watches (getChildren). A
 * watch is removed when it fires or when its connection closes.
 */
import type { WatchEvent } from "./client-api.ts";
import type { ChangeListener } from "./data-tree.ts";

/** A client connection that can hold watches. */
export interface WatchHolder {
  notify(event: WatchEvent): void;
}

class WatchTable {
  readonly #byPath = new Map<string, Set<WatchHolder>>();
  readonly #byHolder = new Map<WatchHolder, Set<string>>();

  add(path: string, holder: WatchHolder): void {
    const holders = this.#byPath.get(path);
    if (holders === undefined) this.#byPath.set(path, new Set([holder]));
    else holders.add(holder);
    const paths = this.#byHolder.get(holder);
    if (paths === undefined) this.#byHolder.set(holder, new Set([path]));
    else paths.add(path);
  }

  /** Removes and returns the holders of watches on `path`, in order of registration. */
  take(path: string): Set<WatchHolder> | null {
    const holders = this.#byPath.get(path);
    if (holders === undefined) return null;
    this.#byPath.delete(path);
    for (const holder of holders) {
      const paths = this.#byHolder.get(holder);
      paths?.delete(path);
      if (paths?.size === 0) this.#byHolder.delete(holder);
    }
    return holders;
  }

  drop(holder: WatchHolder): void {
    const paths = this.#byHolder.get(holder);
    if (paths === undefined) return;
    this.#byHolder.delete(holder);
    for (const path of paths) {
      const holders = this.#byPath.get(path);
      holders?.delete(holder);
      if (holders?.size === 0) this.#byPath.delete(path);
    }
  }

  get size(): number {
    return this.#byPath.size;
  }
}

export class Watches implements ChangeListener {
  readonly #data = new WatchTable();
  readonly #child = new WatchTable();

  /** The number of watched paths, for tests. */
  get size(): number {
    return this.#data.size + this.#child.size;
  }

  watchData(path: string, holder: WatchHolder): void {
    this.#data.add(path, holder);
  }

  watchChildren(path: string, holder: WatchHolder): void {
    this.#child.add(path, holder);
  }

  drop(holder: WatchHolder): void {
    this.#data.drop(holder);
    this.#child.drop(holder);
  }

  /** Notifies the watchers synchronously, so the event precedes any later response [WAT-3]. */
  changed(type: WatchEvent["type"], path: string): void {
    const children = type === "NodeChildrenChanged" || type === "NodeDeleted";
    const data = type === "NodeChildrenChanged" ? null : this.#data.take(path);
    const child = children ? this.#child.take(path) : null;
    if (data === null && child === null) return;
    const event: WatchEvent = { type, path };
    if (data !== null) for (const holder of data) holder.notify(event);
    if (child !== null) {
      // A deletion that triggers both watches of one client sends a single event [WAT-2].
      for (const holder of child) if (data === null || !data.has(holder)) holder.notify(event);
    }
  }
}
