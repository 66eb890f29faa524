// The same small workload for each database, with its usual client. `write` commits an ID, along with
// contended updates and values that depend on the server's clock and random numbers. `read` lists the IDs.
const login = { user: "app", password: "secret", database: "shop" };
const account = () => 1 + Math.floor(Math.random() * 3);

function sqlStore(connect, randomValues) {
  return async () => {
    const { query, close } = await connect();
    await query("create table if not exists marks (id varchar(60) primary key)");
    await query("create table if not exists accounts (id int primary key, balance int)");
    if ((await query("select id from accounts")).length === 0) {
      await query("insert into accounts values (1, 0), (2, 0), (3, 0)");
    }
    return {
      async write(id) {
        await query("begin");
        await query(`update accounts set balance = balance + 1 where id = ${account()}`);
        await query(`select ${randomValues}`);
        await query(`update accounts set balance = balance - 1 where id = ${account()}`);
        await query(`insert into marks values ('${id}')`);
        await query("commit");
      },
      read: async () => (await query("select id from marks")).map(({ id }) => id),
      close,
    };
  };
}

exports.postgres = sqlStore(async () => {
  const client = new (require("pg").Client)({ host: "postgres", ...login, query_timeout: 5000 });
  client.on("error", () => {});
  await client.connect();
  return { query: async (sql) => (await client.query(sql)).rows, close: () => client.end() };
}, "random(), gen_random_uuid(), clock_timestamp(), pg_backend_pid(), txid_current()");

for (const host of ["mysql", "mariadb"]) {
  exports[host] = sqlStore(async () => {
    const client = await require("mysql2/promise").createConnection({ host, ...login });
    client.on("error", () => {});
    const query = async (sql) => (await client.query({ sql, timeout: 5000 }))[0];
    return { query, close: async () => client.destroy() };
  }, "rand(), uuid(), sysdate(6), connection_id()");
}

exports.redis = async () => {
  const options = { host: "redis", password: login.password, lazyConnect: true };
  const client = new (require("ioredis"))({
    ...options,
    commandTimeout: 5000,
    retryStrategy: null,
  });
  client.on("error", () => {});
  await client.connect();
  return {
    async write(id) {
      await client.sadd("pool", id, `${id}a`);
      await client.spop("pool");
      await client.time();
      await client.rpush("marks", id);
    },
    read: () => client.lrange("marks", 0, -1),
    close: async () => client.disconnect(),
  };
};

exports.mongodb = async () => {
  const url = `mongodb://${login.user}:${login.password}@mongodb/shop?socketTimeoutMS=5000`;
  const client = await require("mongodb").MongoClient.connect(url);
  const [marks, accounts] = ["marks", "accounts"].map((name) => client.db().collection(name));
  return {
    write: (id) =>
      client.withSession((session) =>
        session.withTransaction(async () => {
          const change = { $inc: { balance: 1 }, $currentDate: { at: true } };
          await accounts.findOneAndUpdate({ _id: account() }, change, { session, upsert: true });
          await accounts.aggregate([{ $set: { luck: { $rand: {} } } }], { session }).toArray();
          await marks.insertOne({ _id: id }, { session });
        }),
      ),
    read: () => marks.distinct("_id"),
    close: () => client.close(),
  };
};
