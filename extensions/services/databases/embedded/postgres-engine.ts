/**
 * The Postgres engine: PGlite (Postgres in WebAssembly), started once per Node process and reset to
 * its initial state for each trial.
 *
 * Its clock and randomness come from the trial, so its responses are byte-for-byte reproducible.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { Capsule, type Present } from "./capsule.ts";
import { type EngineState, MemoryFiles } from "./engine-state.ts";
import { ofProject } from "./packages.ts";

const PACKAGE = "@electric-sql/pglite";
export const PGLITE_VERSION = "0.6.3";

/** The bundled extensions that applications use most. */
const EXTENSIONS = [
  "uuid_ossp",
  "pgcrypto",
  "citext",
  "hstore",
  "pg_trgm",
  "btree_gin",
  "btree_gist",
  "ltree",
  "unaccent",
];

interface Database {
  execProtocolRawSync(bytes: Uint8Array): Uint8Array;
  readonly Module?: MemoryFiles["module"];
  readonly mod?: MemoryFiles["module"];
}

function packagePath(): string {
  const packages = [`${PACKAGE}@${PGLITE_VERSION}`];
  return ofProject("postgres", packages, (require) => require.resolve(PACKAGE));
}

/** Caches the data directory per installation, because creating it is the slowest step. */
function cachedData(path: string): string {
  const { version } = JSON.parse(readFileSync(join(dirname(path), "../package.json"), "utf8")) as {
    readonly version: string;
  };
  const [modules = tmpdir()] = path.split(/[\\/]@electric-sql[\\/]/);
  return join(modules, ".cache", "kafka-trial", `postgres-${version}.tar`);
}

const MAIN = `
const path = process.env.PGLITE;
const { PGlite } = require(path);
const contrib = require("node:path").join(require("node:path").dirname(path), "contrib");
const alive = setInterval(() => {}, 1000);
(async () => {
  const extensions = {};
  for (const name of process.env.EXTENSIONS.split(" ")) {
    extensions[name] = Object.values(require(contrib + "/" + name + ".cjs"))[0];
  }
  const data = globalThis.__data;
  if (process.env.DATA === "") {
    const made = await PGlite.create({});
    globalThis.made = new Uint8Array(await (await made.dumpDataDir("none")).arrayBuffer());
    await made.close();
  } else globalThis.made = null;
  const bytes = globalThis.made ?? require("node:fs").readFileSync(process.env.DATA);
  globalThis.ready = await PGlite.create({ loadDataDir: new Blob([bytes]), extensions });
})().catch((error) => { globalThis.failure = error; });
`;

export class PostgresEngine {
  readonly #capsule: Capsule;
  readonly #database: Database;
  readonly #files: MemoryFiles;
  readonly #first: EngineState;
  /** The owner whose data is loaded, and the saved state of the other owners. */
  #owner: object | null = null;
  readonly #others = new WeakMap<object, EngineState>();

  constructor() {
    const path = packagePath();
    const cache = cachedData(path);
    const env = {
      PGLITE: path,
      EXTENSIONS: EXTENSIONS.join(" "),
      DATA: existsSync(cache) ? cache : "",
    };
    this.#capsule = new Capsule("postgres", MAIN, env);
    const made = this.#capsule.valueOf("made") as Uint8Array | null;
    if (made !== null) keep(cache, made);
    this.#database = this.#capsule.valueOf("ready") as Database;
    const module = (this.#database.Module ?? this.#database.mod) as MemoryFiles["module"];
    this.#files = new MemoryFiles(module);
    this.#files.drawFrom((bytes) => this.#capsule.fill(bytes));
    this.#first = this.#files.save();
  }

  /** Loads the data of `owner`, or the initial data if it has none yet. */
  take(owner: object): void {
    if (this.#owner === owner) return;
    if (this.#owner !== null) this.#others.set(this.#owner, this.#files.save(this.#first));
    this.#owner = owner;
    this.#files.restore(this.#others.get(owner) ?? this.#first);
    this.#others.delete(owner);
  }

  /** Discards the data of `owner`. */
  leave(owner: object): void {
    this.#others.delete(owner);
    if (this.#owner === owner) this.#owner = null;
  }

  /** Processes Postgres protocol messages synchronously. `took` is the virtual time that elapsed. */
  answer(present: Present, bytes: Uint8Array): { readonly bytes: Buffer; readonly took: number } {
    const { value, took } = this.#capsule.within(present, () =>
      Buffer.from(this.#database.execProtocolRawSync(bytes)),
    );
    return { bytes: value, took };
  }
}

/**
 * Writes a cache file, tolerating concurrent writers. If the write fails, the next run recreates
 * the data.
 */
function keep(file: string, bytes: Uint8Array): void {
  const own = `${file}.${process.pid}-${Math.floor(performance.now() * 1000)}`;
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(own, bytes);
    renameSync(own, file);
  } catch {
    // The cache is optional.
  }
}

const engines: PostgresEngine[] = [];

/** Returns this process's engine with the given zero-based index. A trial may use several. */
export function postgresEngine(place: number): PostgresEngine {
  for (let i = engines.length; i <= place; i++) engines.push(new PostgresEngine());
  return engines[place] as PostgresEngine;
}
