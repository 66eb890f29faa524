// Short sequences that aim at places where an embedded engine could differ from the real server.
// `same` must give identical results. `detected` must make the trial inconclusive on the embedded engine.
const { setTimeout: sleep } = require("node:timers/promises");

const failure = (error) => `error ${error.code ?? error.message.split(" ")[0]}`;

/** Steps are separated by `;`. One that starts with `>` runs on a second connection. */
exports.redis = {
  same: [
    "watch k; >set k 1; >del k; multi; set a 1; exec",
    "set k 1; watch k; >expire k 50; multi; set a 1; exec",
    "sadd k a; watch k; >sadd k a; >srem k b; multi; set a 1; exec",
    "zadd k 1 a; watch k; >zadd k 1 a; multi; multi; watch k; exec",
    "set k v ex 100; expire k 200 lt; expire k 50 lt; expire k 20 gt; ttl k; persist k; ttl k",
    "set k v nx px 500; set k w nx get; set k w xx keepttl; getdel k; exists k",
    "multi; blpop l 0.1; exec",
    "set k 1.0; incr k; set k 01; incr k; set k 5; incrby k -7; incrbyfloat k 0.5",
    "set k v; rename k k; get k; rename none k",
    "rpush l a b c a; lrem l -1 a; set s v; rpoplpush l s; lrange l 0 -1; lpop l 2; ltrim l 1 0; type l",
    "hset h a 1 b 2; hincrby h a 2; hdel h c; hgetall h; hsetnx h a 9; hmget h a z",
    "zadd z 1 a 2 b 3 c 4 d; zadd z gt ch 0 a 5 b; zrange z 0 -1 withscores; zpopmin z; zpopmax z 1; bzpopmin z 1",
    "zadd z 1 a 2 b 3 c; zrangebyscore z (1 +inf limit 0 1; zcount z -inf 2; zrevrank z a; zincrby z 1.5 a",
    "xadd s 1-1 a 1; xadd s 1-1 a 2; xadd s maxlen 1 2-0 b 2; xrange s - +; xlen s",
    "eval return(redis.call('incr',KEYS[1])+0.5) 1 k; eval return(redis.call('lpop',KEYS[1])) 1 k",
    "unsubscribe; punsubscribe",
  ],
  detected: [
    "hscan h 0",
    "sadd s a b c; spop s 3",
    "zadd z incr 2 a",
    "set k v ex 0",
    "set k v nx 30",
    "multi; set a 1; nonsense; exec",
    "set k 9007199254740993; incr k",
    "config set notify-keyspace-events Ex",
    "eval return(bit.band(7,2)) 0",
    "eval return(redis.sha1hex('a')) 0",
    "scan 0 type list",
  ],
  async run(text) {
    const clients = [0, 1].map(() => new (require("ioredis"))({ host: "redis" }));
    await clients[0].flushall();
    const results = [];
    for (const step of text.split("; ")) {
      const words = step.replace(">", "").split(" ");
      results.push(await clients[Number(step[0] === ">")].call(...words).catch(failure));
    }
    for (const client of clients) client.disconnect();
    return results;
  },
};

/** Steps are separated by `|`. One that starts with `>` runs on a second connection, without waiting. */
exports.postgres = {
  same: [
    "create table t (n int primary key) | insert into t values (1) | insert into t values (1) | table t",
    "create table t (n int) | begin | insert into t values (1) | rollback | >table t",
    "create table t (n int) | begin | select n from t | >insert into t values (1) | select n from t | commit",
    "set timezone = 'Asia/Tokyo' | >select 1 | show timezone",
    "select pg_try_advisory_lock(1) | select pg_advisory_unlock(1) | >select pg_try_advisory_lock(1)",
  ],
  detected: [
    "create table t (n int) | begin | insert into t values (1) | >table t | commit",
    "begin isolation level serializable | select 1 | >select 2 | commit",
    "select pg_try_advisory_lock(1) | >select pg_try_advisory_lock(1)",
    "begin | select pg_try_advisory_xact_lock(1) | >select pg_try_advisory_xact_lock(1) | commit",
    "create temp table t (n int) | >table t",
    "create table t (n serial) | insert into t default values | >select lastval()",
    "select set_config('a.b', 'c', false) | show a.b",
    "set statement_timeout = '10ms' | select pg_sleep(1)",
  ],
  async run(text) {
    const clients = [0, 1].map(() => new (require("pg").Client)({ host: "postgres", user: "app" }));
    for (const client of clients) await client.connect();
    await clients[0].query("drop table if exists t");
    const results = [];
    for (const step of text.split(" | ")) {
      const query = clients[Number(step[0] === ">")].query(step.replace(/^>/, ""));
      results.push(query.then(({ rows }) => rows, failure));
      await Promise.race([results.at(-1), sleep(50)]);
    }
    const all = await Promise.all(results);
    for (const client of clients) await client.end();
    return all;
  },
};

const unique = (key, more) => ["createIndex", key, { unique: true, name: "u", ...more }];
const insert = (document) => ["insertOne", document];
const upsert = (filter) => ["updateOne", filter, { $inc: { n: 1 } }, { upsert: true }];
/** Runs the step in the transaction of session 0 or 1. */
const within = (session, ...step) => ({ session, step });
const bump = ["updateOne", { _id: 1 }, { $inc: { n: 1 } }];

/** Each step is a method of a collection, with its arguments. */
exports.mongodb = {
  same: [
    [insert({ a: { b: 1, c: 2 } }), ["findOne", {}, { projection: { _id: 0, "a.c": 0 } }]],
    [insert({ a: { b: 1 } }), ["aggregate", [{ $set: { "a.b": 2 } }, { $unset: "_id" }]]],
    [upsert({ "event.id": 7 }), upsert({ "event.id": 7 })],
    [upsert({ $and: [{ a: 1 }, { b: { $eq: 2 } }] }), upsert({ $and: [{ a: 1 }, { b: 2 }] })],
    [unique({ "items.id": 1 }), ...[1, 2, 2].map((id) => insert({ items: [{ id }] }))],
    [unique({ tags: 1 }), insert({ tags: [1, 2] }), insert({ tags: [2, 3] })],
    [unique({ a: 1 }, { sparse: true }), ...[{}, {}, { a: null }, { a: null }].map(insert)],
    [insert({ a: 1 }), insert({ a: 1 }), unique({ a: 1 })],
    [unique({ a: 1 }), ["dropIndex", "u"], insert({ a: 1 }), insert({ a: 1 })],
    [insert({ x: { y: [1, 2] } }), insert({ x: { y: 2 } }), ["distinct", "x.y"]],
    [insert({ _id: 1, n: "text" }), bump, ["replaceOne", { _id: 1 }, { _id: 2 }]],
    [insert({ _id: 1, n: 0 }), within(0, ...bump), within(1, ...bump)],
  ],
  detected: [
    [insert({ has: require("mongodb").Decimal128.fromString("100") })],
    [unique({ a: 1 }, { collation: { locale: "en", strength: 2 } })],
    [["createIndex", { at: 1 }, { expireAfterSeconds: 1 }], insert({ at: new Date(0) })],
    [insert({ a: "0".repeat(24) }), ["aggregate", [{ $project: { _id: { $toObjectId: "$a" } } }]]],
    [insert({ _id: 1, n: 0 }), within(0, ...bump), [...bump, { maxTimeMS: 50 }]],
  ],
  async run(steps, number) {
    const client = await require("mongodb").MongoClient.connect("mongodb://mongodb");
    const collection = await client.db("test").createCollection(`case${number}`);
    const sessions = [0, 1].map(() => client.startSession());
    const results = [];
    for (const one of steps) {
      const [method, ...args] = one.step ?? one;
      if (one.step) sessions[one.session].startTransaction();
      if (one.step) args.push({ session: sessions[one.session] });
      const call = collection[method](...args);
      const shown = (result) => (/^(find|aggregate|distinct)/.test(method) ? result : "ok");
      results.push(await (call.toArray?.() ?? call).then(shown, failure));
    }
    const stored = await collection.find({}, { projection: { _id: 0 } }).toArray();
    await client.close();
    return [...results, stored];
  },
};
