/** Keeps a page's state in the fragment of its URL, so that a reload, Back and a shared link restore it. */

/** Converts a state to the parameters of a link, and back. Any parameters give a valid state. */
export interface LinkFormat<State> {
  read(link: URLSearchParams): State;
  write(state: State): URLSearchParams;
}

/** Browsers allow about 100 changes of the history in ten seconds. Beyond this many, a gesture slows down. */
const BURST = { writes: 30, withinMs: 10_000, pauseMs: 250 };

export class LinkedState<State extends object> {
  #value: State;
  readonly #format: LinkFormat<State>;
  readonly #listeners = new Set<() => void>();
  /** The fields that the current gesture changes, or null if the last change was a step of its own. */
  #gesture: string | null = null;
  #writtenAt: number[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(format: LinkFormat<State>) {
    this.#format = format;
    this.#value = format.read(new URLSearchParams(location.hash.slice(1)));
    addEventListener("hashchange", () => {
      this.#cancelWrite();
      this.#gesture = null;
      this.#show(format.read(new URLSearchParams(location.hash.slice(1))));
    });
  }

  get value(): State {
    return this.#value;
  }

  /** Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Makes a change that Back undoes. */
  set(change: Partial<State>): void {
    if (this.#timer !== undefined) this.#write("replaceState");
    this.#show({ ...this.#value, ...change });
    this.#gesture = null;
    this.#write("pushState");
  }

  /** For dragging and typing. Back undoes consecutive changes of the same fields together. */
  adjust(change: Partial<State>): void {
    const gesture = Object.keys(change).join();
    if (gesture !== this.#gesture) {
      const before = location.hash;
      this.set(change);
      if (location.hash !== before) this.#gesture = gesture;
      return;
    }
    this.#show({ ...this.#value, ...change });
    this.#writtenAt = this.#writtenAt.filter((at) => at > performance.now() - BURST.withinMs);
    if (this.#writtenAt.length < BURST.writes) this.#write("replaceState");
    else this.#timer ??= setTimeout(() => this.#write("replaceState"), BURST.pauseMs);
  }

  /** The address of the current state. */
  get url(): string {
    const url = new URL(location.href);
    url.hash = this.#format.write(this.#value).toString();
    return url.href;
  }

  #show(value: State): void {
    this.#value = value;
    for (const listener of [...this.#listeners]) listener();
  }

  #write(how: "pushState" | "replaceState"): void {
    this.#cancelWrite();
    const { url } = this;
    if (url === location.href) return;
    this.#writtenAt.push(performance.now());
    history[how](null, "", url);
  }

  #cancelWrite(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }
}
