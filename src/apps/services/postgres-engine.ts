/**
 * Postgres itself: PGlite, which is Postgres in WebAssembly, started once for each process of Node and put
 * back to its first state for each trial.
 *
 * What it sees of time and chance is the trial's, so it answers the same to the byte each time.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { Capsule, type Present } from "./capsule.ts";
import { type EngineState, MemoryFiles } from "./engine-state.ts";
import { ofProject } from "./packages.ts";

const PACKAGE = "@electric-sql/pglite";
export const PGLITE_VERSION = "0.6.3";

/** Of those that come with the engine, what applications ask for most. */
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

/** The folder of data is made once for each installation: that takes longer than everything else. */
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
  /** Whose data are in there, and those of the others. */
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

  /** Its data are those of `owner` from now on: the first ones, if it had none. */
  take(owner: object): void {
    if (this.#owner === owner) return;
    if (this.#owner !== null) this.#others.set(this.#owner, this.#files.save());
    this.#owner = owner;
    this.#files.restore(this.#others.get(owner) ?? this.#first);
    this.#others.delete(owner);
  }

  /** Nobody asks for the data of `owner` any more. */
  leave(owner: object): void {
    this.#others.delete(owner);
    if (this.#owner === owner) this.#owner = null;
  }

  /** Answers messages of Postgres' protocol, at once. `took`: what passed while it worked. */
  answer(present: Present, bytes: Uint8Array): { readonly bytes: Buffer; readonly took: number } {
    const { value, took } = this.#capsule.within(present, () =>
      Buffer.from(this.#database.execProtocolRawSync(bytes)),
    );
    return { bytes: value, took };
  }
}

/** Others may do the same at the same time. Where nothing can be written, it is made again next time. */
function keep(file: string, bytes: Uint8Array): void {
  const own = `${file}.${process.pid}-${Math.floor(performance.now() * 1000)}`;
  try {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(own, bytes);
    renameSync(own, file);
  } catch {
    // It works without.
  }
}

const engines: PostgresEngine[] = [];

/** The n-th of this process, from 0: a trial may have several. */
export function postgresEngine(place: number): PostgresEngine {
  for (let i = engines.length; i <= place; i++) engines.push(new PostgresEngine());
  return engines[place] as PostgresEngine;
}
