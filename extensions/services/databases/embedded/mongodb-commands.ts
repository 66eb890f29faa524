/** Handlers for MongoDB's data commands. */
import {
  type Catalog,
  type Collection,
  MongoError,
  type UpdateSpec,
  valuesAt,
} from "./mongodb-collections.ts";
import { type Document, mongoEngines, plain } from "./mongodb-documents.ts";

export const OK = { ok: 1 };

type Handler = (server: Catalog, command: Document, target: string) => Document;

/** Returns all results in the first batch, so clients never need `getMore`. */
const cursor = (ns: string, firstBatch: unknown[]): Document => ({
  ...OK,
  cursor: { id: plain(mongoEngines().bson.Long.fromNumber(0)), ns, firstBatch },
});

/** Applies the items one at a time, so that a failure is reported with its index. */
function each<T>(
  list: readonly T[],
  ordered: unknown,
  work: (one: T, place: number) => void,
): Document {
  const writeErrors: Document[] = [];
  for (const [index, one] of list.entries()) {
    try {
      work(one, index);
    } catch (error) {
      if (!(error instanceof MongoError)) throw error;
      writeErrors.push({ index, code: error.code, errmsg: error.message, ...error.details });
      if (ordered !== false) break;
    }
  }
  return writeErrors.length === 0 ? {} : { writeErrors };
}

/** mingo's projections and pipeline stages work in place, so they get copies of the stored documents. */
const copies = (documents: readonly Document[]) => structuredClone(documents) as Document[];

const find: Handler = (server, command, ns) => {
  const { filter = {}, projection = {}, sort, skip = 0, limit = 0 } = command;
  const { Query } = mongoEngines().mingo;
  const query = new Query(filter as Document);
  const found = query.find<Document>(
    copies(server.collection(ns).find(filter as Document)),
    projection as Document,
  );
  if (sort !== undefined) found.sort(sort as Document);
  if (skip) found.skip(skip as number);
  if (limit) found.limit(Math.abs(limit as number));
  return cursor(ns, found.all());
};

const findAndModify: Handler = (server, command, ns) => {
  const { query = {}, sort, update, remove, upsert, fields = {}, new: wantsNew } = command;
  const collection = server.collection(ns);
  const { Query } = mongoEngines().mingo;
  const found = new Query(query as Document).find<Document>(collection.documents);
  if (sort !== undefined) found.sort(sort as Document);
  const former = found.all()[0] ?? null;
  const shown = (document: Document | null) =>
    document === null
      ? null
      : new Query({}).find<Document>(copies([document]), fields as Document).all()[0];
  if (remove === true) {
    if (former !== null) collection.remove({ _id: former["_id"] }, true);
    return { ...OK, value: shown(former), lastErrorObject: { n: former === null ? 0 : 1 } };
  }
  const q = former === null ? (query as Document) : { ...(query as Document), _id: former["_id"] };
  const arrayFilters = (command["arrayFilters"] ?? []) as Document[];
  const spec = { q, arrayFilters, u: update as Document, upsert: upsert === true };
  const { last, made } = collection.update(spec);
  const lastErrorObject = {
    n: last === null ? 0 : 1,
    updatedExisting: former !== null,
    ...(made && { upserted: made["_id"] }),
  };
  return {
    ...OK,
    value: shown(wantsNew === true ? last : former),
    lastErrorObject,
  };
};

const aggregate: Handler = (server, command, ns) => {
  const { aggregate: run } = mongoEngines().mingo;
  const stages = command["pipeline"] as Document[];
  const collectionResolver = (name: string) =>
    copies(server.collection(`${command["$db"]}.${name}`).documents);
  return cursor(
    ns,
    run(copies(server.collection(ns).documents), stages as never, { collectionResolver } as never),
  );
};

export const HANDLERS: { readonly [name: string]: Handler } = {
  ping: () => OK,
  buildInfo: () => ({ ...OK, version: "7.0.0", versionArray: [7, 0, 0, 0] }),
  endSessions: () => OK,
  killCursors: () => OK,
  create(server, _, ns) {
    server.collection(ns);
    return OK;
  },
  drop(server, _, ns) {
    server.drop(ns);
    return OK;
  },
  dropDatabase(server, { $db }) {
    for (const name of server.names(String($db))) server.drop(`${$db}.${name}`);
    return OK;
  },
  listCollections: (server, { $db, filter = {} }) =>
    cursor(
      `${$db}.$cmd`,
      server
        .names(String($db))
        .map((name) => ({ name, type: "collection", options: {} }))
        .filter((one) => new (mongoEngines().mingo.Query)(filter as Document).test(one)),
    ),
  createIndexes(server, command, ns) {
    for (const index of command["indexes"] as Collection["indexes"])
      server.collection(ns).addIndex(index);
    return OK;
  },
  listIndexes: (server, _, ns) => cursor(ns, server.collection(ns).indexes),
  dropIndexes(server, { index }, ns) {
    const collection = server.collection(ns);
    const named = [index].flat().map((one) => JSON.stringify(one));
    const isDropped = ({ name, key }: Collection["indexes"][number]) =>
      name !== "_id_" && ["*", name, key].some((one) => named.includes(JSON.stringify(one)));
    if (index !== "*" && !collection.indexes.some(isDropped)) {
      throw new MongoError(27, `index not found with name [${index}]`, {
        codeName: "IndexNotFound",
      });
    }
    collection.indexes = collection.indexes.filter((one) => !isDropped(one));
    return OK;
  },
  insert(server, command, ns) {
    const documents = command["documents"] as Document[];
    let n = 0;
    const errors = each(documents, command["ordered"], (document) => {
      server.collection(ns).insert(document);
      n++;
    });
    return { ...OK, n, ...errors };
  },
  update(server, command, ns) {
    let [n, nModified] = [0, 0];
    const upserted: Document[] = [];
    const errors = each(command["updates"] as UpdateSpec[], command["ordered"], (spec, index) => {
      const { found, changed, made } = server.collection(ns).update(spec);
      n += found + (made === null ? 0 : 1);
      nModified += changed;
      if (made !== null) upserted.push({ index, _id: made["_id"] });
    });
    return { ...OK, n, nModified, ...(upserted.length === 0 ? {} : { upserted }), ...errors };
  },
  delete(server, command, ns) {
    let n = 0;
    for (const { q, limit } of command["deletes"] as { q: Document; limit: number }[]) {
      n += server.collection(ns).remove(q, limit === 1);
    }
    return { ...OK, n };
  },
  find,
  findAndModify,
  findandmodify: findAndModify,
  aggregate,
  count: (server, { query = {} }, ns) => ({
    ...OK,
    n: server.collection(ns).find(query as Document).length,
  }),
  distinct(server, { key, query = {} }, ns) {
    const found = server.collection(ns).find(query as Document);
    const values = found.flatMap((one) => valuesAt(one, String(key)));
    return {
      ...OK,
      values: [...new Map(values.map((one) => [JSON.stringify(one), one])).values()],
    };
  },
};
