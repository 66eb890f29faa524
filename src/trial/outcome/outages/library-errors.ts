/** Records what real client libraries said about their errors. The history has only the codes. */
import type { LibraryFailed } from "../../../model/clients/observations.ts";
import type { Micros, World } from "../../../sim/index.ts";
import { listOf } from "../../../util/maps.ts";
import type { ErrorCount } from "../outcome.ts";

interface Run extends LibraryFailed {
  readonly from: Micros;
}

export class LibraryErrors {
  readonly #runs = new Map<string, Run[]>();

  constructor(world: World) {
    world.observers.onStep("LibraryFailed", (error, node, at) => {
      const runs = listOf(this.#runs, world.node(node).name);
      const last = runs.at(-1);
      if (last?.code !== error.code || last.message !== error.message)
        runs.push({ ...error, from: at });
    });
  }

  #of(clients: readonly string[]): Run[] {
    return clients.flatMap((one) => this.#runs.get(one) ?? []).sort((a, b) => a.from - b.from);
  }

  /** Returns an empty string if there was no message. */
  messageOf(clients: readonly string[], { error, from }: ErrorCount): string {
    return (
      this.#of(clients).findLast((run) => run.code === error && run.from <= from)?.message ?? ""
    );
  }

  /** Returns the fatal errors that began at `since` or later. */
  fatalSince(clients: readonly string[], since: Micros): Run[] {
    return this.#of(clients).filter(({ isFatal, from }) => isFatal && from >= since);
  }
}
