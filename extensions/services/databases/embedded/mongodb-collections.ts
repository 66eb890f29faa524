/** MongoDB collections: documents in insertion order, with unique indexes. */

import { getOrCreate } from "../../../../src/util/maps.ts";
import { type Document, mongoEngines, newId, type Value } from "./mongodb-documents.ts";
import { Unsupported } from "./mongodb-gaps.ts";

export class MongoError extends Error {
  readonly code: number;
  /** Additional fields for the error response. */
  readonly details: Document;
  constructor(code: number, message: string, details: Document = {}) {
    super(message);
    this.code = code;
    this.details = details;
  }
}

interface Index {
  readonly name: string;
  readonly key: Document;
  readonly unique?: boolean;
  readonly sparse?: boolean;
  readonly partialFilterExpression?: Document;
  readonly expireAfterSeconds?: number;
}

export interface UpdateSpec {
  readonly q: Document;
  readonly u: Document | Document[];
  readonly multi?: boolean;
  readonly upsert?: boolean;
  readonly arrayFilters?: Document[];
}

const DUPLICATE = 11_000;
/** How often MongoDB looks for expired documents. */
const EXPIRY_INTERVAL_MS = 60_000;

/** All collections of a server, by `database.name`. */
export class Catalog {
  collections = new Map<string, Collection>();
  readonly #digits: (count: number) => string;

  constructor(digits: (count: number) => string) {
    this.#digits = digits;
  }

  collection(name: string): Collection {
    return getOrCreate(this.collections, name, () => new Collection(name, this.#digits));
  }

  names(database: string): string[] {
    const own = [...this.collections.keys()].filter((name) => name.startsWith(`${database}.`));
    return own.map((name) => name.slice(database.length + 1)).sort();
  }

  drop(name: string): void {
    this.collections.delete(name);
  }

  /** Documents are shared: an update replaces a document and never changes it. */
  copy(): Catalog {
    const copy = new Catalog(this.#digits);
    for (const [name, { documents, indexes }] of this.collections) {
      Object.assign(copy.collection(name), { documents: [...documents], indexes: [...indexes] });
    }
    return copy;
  }
}

export class Collection {
  readonly name: string;
  readonly #digits: (count: number) => string;
  documents: Document[] = [];
  indexes: Index[] = [{ name: "_id_", key: { _id: 1 }, unique: true }];

  constructor(name: string, digits: (count: number) => string) {
    this.name = name;
    this.#digits = digits;
  }

  find(filter: Document = {}): Document[] {
    const { Query } = mongoEngines().mingo;
    const query = new Query(filter);
    return this.documents.filter((document) => query.test(document));
  }

  insert(document: Document): Document {
    const { _id: id = newId(this.#digits), ...rest } = document;
    const whole = { _id: id, ...rest };
    this.#mustBeUnique(whole, null);
    this.documents.push(whole);
    return whole;
  }

  /**
   * Applies the changes from `before` to `after`. Returns false if they conflict with concurrent
   * changes.
   */
  merge(before: readonly Document[], after: readonly Document[]): boolean {
    const idOf = (document: Document) => JSON.stringify(document["_id"]);
    const [old, kept] = [new Set(before), new Set(after)];
    const written = after.filter((one) => !old.has(one));
    const added = new Map(written.map((one) => [idOf(one), one]));
    for (const former of before.filter((one) => !kept.has(one))) {
      const place = this.documents.indexOf(former);
      if (place < 0) return false;
      const updated = added.get(idOf(former));
      added.delete(idOf(former));
      this.documents.splice(place, 1, ...(updated === undefined ? [] : [updated]));
    }
    this.documents.push(...added.values());
    return written.every((one) => this.#violatedBy(one, one) === undefined);
  }

  /** Throws MongoError if the existing documents violate it. */
  addIndex(index: Index): void {
    if (this.indexes.some(({ name }) => name === index.name)) return;
    const keys = index.unique ? this.documents.flatMap((one) => keysOf(index, one)) : [];
    if (new Set(keys).size < keys.length) {
      const text = `Index build failed: E11000 duplicate key error collection: ${this.name} index: ${index.name}`;
      throw new MongoError(DUPLICATE, text, { codeName: "DuplicateKey" });
    }
    this.indexes.push(index);
  }

  /** Throws Unsupported if the real server would have removed an expired document by now. */
  checkExpiry(now: number): void {
    for (const { key, expireAfterSeconds } of this.indexes) {
      if (expireAfterSeconds === undefined) continue;
      const limit = now - expireAfterSeconds * 1000 - EXPIRY_INTERVAL_MS;
      const dates = this.documents.flatMap((one) => valuesAt(one, Object.keys(key)[0] ?? ""));
      if (dates.some((date) => date instanceof Date && date.getTime() < limit)) {
        throw new Unsupported("does not remove expired documents");
      }
    }
  }

  #violatedBy(document: Document, former: Document | null): Index | undefined {
    return this.indexes.find((index) => {
      if (!index.unique) return false;
      const own = keysOf(index, document);
      const collides = (one: Document) =>
        one !== former && keysOf(index, one).some((key) => own.includes(key));
      return this.documents.some(collides);
    });
  }

  #mustBeUnique(document: Document, former: Document | null): void {
    const index = this.#violatedBy(document, former);
    if (index === undefined) return;
    const keyValue = Object.fromEntries(
      Object.keys(index.key).map((path) => [path, valuesAt(document, path)[0] ?? null]),
    );
    const text = `E11000 duplicate key error collection: ${this.name} index: ${index.name} dup key: ${JSON.stringify(keyValue)}`;
    throw new MongoError(DUPLICATE, text, {
      codeName: "DuplicateKey",
      keyPattern: index.key,
      keyValue,
    });
  }

  /** Returns the number of matched and modified documents, and any upserted one. */
  update({ q, u, multi = false, upsert = false, arrayFilters = [] }: UpdateSpec): {
    readonly found: number;
    readonly changed: number;
    readonly made: Document | null;
    readonly last: Document | null;
  } {
    const all = this.find(q);
    const found = multi ? all : all.slice(0, 1);
    if (found.length === 0 && upsert) {
      const made = this.insert(this.#changed(equalities(q), u, arrayFilters, null));
      return { found: 0, changed: 0, made, last: made };
    }
    let changed = 0;
    let last: Document | null = null;
    for (const former of found) {
      last = this.#changed(former, u, arrayFilters, q);
      if (JSON.stringify(last) === JSON.stringify(former)) continue;
      this.#mustBeUnique(last, former);
      this.documents[this.documents.indexOf(former)] = last;
      changed++;
    }
    return { found: found.length, changed, made: null, last };
  }

  #changed(
    former: Document,
    change: Document | Document[],
    filters: Document[],
    /** The matching query, which `$` in a path refers to. Null for an upsert. */
    query: Document | null,
  ): Document {
    const { mingo } = mongoEngines();
    const copy = structuredClone(former);
    if (Array.isArray(change)) return mingo.aggregate([copy], change as never)[0] as Document;
    if (!Object.keys(change).some((name) => name.startsWith("$"))) {
      if (
        "_id" in copy &&
        "_id" in change &&
        JSON.stringify(change["_id"]) !== JSON.stringify(copy["_id"])
      ) {
        throw new MongoError(66, "the (immutable) field '_id' was found to have been altered", {
          codeName: "ImmutableField",
        });
      }
      return "_id" in copy ? { _id: copy["_id"], ...change } : { ...change };
    }
    checkOperands(copy, change);
    const { $setOnInsert: first = {}, ...others } = change;
    if ("$set" in others) {
      // mingo rejects any `_id` here, while MongoDB rejects only a different one.
      const { _id: id, ...fields } = others["$set"] as Document;
      if (id !== undefined) copy["_id"] ??= id;
      if (id === copy["_id"]) others["$set"] = fields;
    }
    if (Object.keys(others).length > 0)
      mingo.update(copy, others as never, filters as never, query ?? {});
    if (query !== null) return copy;
    const { _id: id, ...fields } = first as Document;
    mingo.update(copy, { $set: fields } as never);
    return id === undefined ? copy : { ...copy, _id: id };
  }

  /** Returns the number of removed documents. */
  remove(filter: Document, one: boolean): number {
    const gone = new Set(one ? this.find(filter).slice(0, 1) : this.find(filter));
    this.documents = this.documents.filter((document) => !gone.has(document));
    return gone.size;
  }
}

/** Returns the values at a path, looking into arrays as MongoDB does. */
export function valuesAt(document: Value, path: string): Value[] {
  let values = [document];
  for (const name of path.split(".")) {
    const parents = /^\d+$/.test(name) ? values : values.flat();
    values = parents.map((one) =>
      typeof one === "object" ? (one as Document | null)?.[name] : undefined,
    );
  }
  return values.flat().filter((one) => one !== undefined);
}

/** Stored documents never change, so their keys are computed once. */
const knownKeys = new WeakMap<Index, WeakMap<Document, string[]>>();

/** Returns a document's entries in an index: none if it is not covered, and several for an array. */
function keysOf(index: Index, document: Document): string[] {
  const known = knownKeys.get(index) ?? new WeakMap<Document, string[]>();
  if (!knownKeys.has(index)) knownKeys.set(index, known);
  let keys = known.get(document);
  if (keys !== undefined) return keys;
  const { key, sparse, partialFilterExpression: filter } = index;
  const fields = Object.keys(key).map((path) => valuesAt(document, path));
  const isCovered =
    !(sparse && fields.every((values) => values.length === 0)) &&
    (filter === undefined || new (mongoEngines().mingo.Query)(filter).test(document));
  keys = isCovered ? [""] : [];
  for (const values of fields) {
    const texts = new Set(
      (values.length === 0 ? [null] : values).map((one) => JSON.stringify(one)),
    );
    keys = keys.flatMap((start) => [...texts].map((text) => `${start} ${text}`));
  }
  known.set(document, keys);
  return keys;
}

/** Extracts the filter's equality conditions, which initialize an upserted document. */
function equalities(filter: Document, found: Document = {}): Document {
  for (const [path, condition] of Object.entries(filter)) {
    if (path === "$and" || (path === "$or" && (condition as Value[]).length === 1)) {
      for (const part of condition as Document[]) equalities(part, found);
    }
    const isQuery =
      typeof condition === "object" && Object.keys(condition ?? {}).some((key) => key[0] === "$");
    const { $eq: equal, $in: choices } = isQuery
      ? (condition as Document)
      : { $eq: condition, $in: null };
    const value = Array.isArray(choices) && choices.length === 1 ? choices[0] : equal;
    if (path.startsWith("$") || value === undefined || value instanceof RegExp) continue;
    const names = path.split(".");
    let parent = found;
    for (const name of names.slice(0, -1)) {
      if (!Object.hasOwn(parent, name)) parent[name] = {};
      parent = parent[name] as Document;
    }
    parent[names.at(-1) as string] = value;
  }
  return found;
}

/** mingo skips an operator that does not fit the stored value, where MongoDB fails. */
function checkOperands(document: Document, change: Document): void {
  for (const [operator, fields] of Object.entries(change)) {
    if (!/^\$(inc|mul)$/.test(operator)) continue;
    for (const path of Object.keys(fields as Document)) {
      if (valuesAt(document, path).every((value) => typeof value === "number")) continue;
      throw new MongoError(14, `Cannot apply ${operator} to a value of non-numeric type`, {
        codeName: "TypeMismatch",
      });
    }
  }
}
