/** Keeps the page's state in the browser's address and history. */
import { type LinkState, linkOf, readLink } from "../state/link.ts";
import { type Problem, problemIn } from "../state/problem.ts";

/** Browsers reject more than about ten changes of the address per second. In milliseconds. */
const BETWEEN_WRITES = 125;

/** Returns the first lesson if the link is invalid. */
export function readAddress(): { place: LinkState; problem: Problem | null } {
  const { hash } = location;
  try {
    const link = hash.length > 1 ? hash : (document.documentElement.dataset["open"] ?? "");
    return { place: readLink(link), problem: null };
  } catch (error) {
    const language = new URLSearchParams(hash.slice(1)).get("lang");
    return { place: { ...readLink(""), language }, problem: problemIn(error) };
  }
}

export class Address {
  #writtenAt = -Infinity;
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** Updates the current entry, at once unless it has just been written. */
  save(place: LinkState): void {
    this.cancel();
    const wait = this.#writtenAt + BETWEEN_WRITES - performance.now();
    if (wait > 0) this.#timer = setTimeout(() => this.replace(place), wait);
    else this.replace(place);
  }

  replace(place: LinkState): void {
    this.cancel();
    const hash = `#${linkOf(place)}`;
    if (hash === location.hash) return;
    this.#writtenAt = performance.now();
    history.replaceState(null, "", hash);
  }

  /** Adds an entry, from which Back leads to `before`. */
  push(before: LinkState, place: LinkState): void {
    this.replace(before);
    const hash = `#${linkOf(place)}`;
    if (hash !== location.hash) history.pushState(null, "", hash);
  }

  /** Drops an update that has not been written yet. */
  cancel(): void {
    clearTimeout(this.#timer);
  }
}
