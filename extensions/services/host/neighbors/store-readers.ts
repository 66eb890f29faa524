/** Reads the databases of a trial directly, without the network. */
import { type Flow, type ProcessContext, SECOND, type World } from "../../../../src/sim/index.ts";
import type { Row, ServiceHost, StoredKey } from "./service-host.ts";

const READ_LIMIT = 60 * SECOND;

interface Reader<T> {
  readonly context: ProcessContext;
  readonly read: () => Flow<T[]>;
}

/** Calls `done` with the entries, or with why the read failed. A store that dies may never call it. */
function startRead<T>(
  { context, read }: Reader<T>,
  what: string,
  done: (result: T[] | string) => void,
): void {
  const reading = function* (): Flow<void> {
    let result: T[] | string;
    try {
      result = yield* read();
    } catch (error) {
      result = error instanceof Error ? error.message : String(error);
    }
    done(result);
  };
  if (context.alive) context.after(0, () => context.spawn(what, reading()));
}

export class StoreReaders {
  /** By machine name: how to read the rows of its latest incarnation. */
  readonly #rows = new Map<string, Reader<Row>>();
  /** By machine name: how to read the keys of its first incarnation. */
  readonly #keys = new Map<string, Reader<StoredKey>>();
  readonly #sequences = new Map<string, Reader<never>>();
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
  }

  /** The functions with which one incarnation of a service offers its data. */
  offersOf(
    context: ProcessContext,
  ): Pick<ServiceHost, "offerRows" | "offerKeys" | "offerSequences"> {
    const { name } = context;
    return {
      offerRows: (read) => void this.#rows.set(name, { context, read }),
      offerKeys: (read) => {
        if (!this.#keys.has(name)) this.#keys.set(name, { context, read });
      },
      offerSequences: (advance) => {
        function* read(): Flow<never[]> {
          yield* advance();
          return [];
        }
        this.#sequences.set(name, { context, read });
      },
    };
  }

  /** Reads all rows of all databases. Returns why that failed, if it did. */
  readRows(): Row[] | string {
    return this.#readAll(this.#rows, "rows");
  }

  /** Reads all keys of all Redis servers, or returns why they cannot be compared. */
  readKeys(): StoredKey[] | string {
    const [restarted] = [...this.#keys].find(([, { context }]) => !context.alive) ?? [];
    if (restarted !== undefined) return `${restarted} was restarted, and may have lost keys`;
    return this.#readAll(this.#keys, "keys");
  }

  /** Leaves a gap in each sequence of the SQL databases. Returns why that failed, or null. */
  advanceSequences(): string | null {
    const result = this.#readAll(this.#sequences, "sequences");
    return typeof result === "string" ? result : null;
  }

  /** Does the same in the middle of a run, which does not wait for it. */
  startAdvancingSequences(): void {
    for (const reader of this.#sequences.values()) startRead(reader, "sequences", () => undefined);
  }

  #readAll<T>(readers: ReadonlyMap<string, Reader<T>>, what: string): T[] | string {
    const world = this.#world;
    const entries: T[] = [];
    for (const [name, reader] of readers) {
      let failure: string | null = "it did not respond";
      let isDone = !reader.context.alive;
      startRead(reader, what, (result) => {
        isDone = true;
        if (typeof result === "string") failure = result;
        else {
          for (const entry of result) entries.push(entry);
          failure = null;
        }
      });
      world.runUntilCondition(() => isDone, world.now + READ_LIMIT);
      if (failure !== null) return `the ${what} of ${name} could not be read: ${failure}`;
    }
    return entries;
  }
}
