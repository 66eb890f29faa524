// Raises a total three times, and prints each result and then the total.
const STORES = {
  async postgres() {
    const db = new (require("pg").Client)({ host: "postgres", user: "postgres" });
    await db.connect();
    await db.query("set client_min_messages to warning");
    await db.query(`create table total (n int); insert into total values (0);
      create function raise_by(int) returns void language sql as 'update total set n = n + $1'`);
    return {
      raise: (round) =>
        round === 0 ? db.query("select raise_by(1)") : db.query("select raise_by($1)", [1]),
      read: async () => (await db.query("select max(n) from total")).rows[0].max,
    };
  },
  async mysql() {
    const db = await require("mysql2/promise").createConnection("mysql://root@mysql/shop");
    await db.query("create table total as select 0 as n");
    return {
      raise: (round) => db[round === 0 ? "query" : "execute"]("update total set n = n + ?", [1]),
      read: async () => (await db.query("select n from total"))[0][0].n,
    };
  },
  redis() {
    const db = new (require("ioredis"))("redis://redis");
    return {
      raise: () => db.multi().incr("total").set("other", 1).exec(),
      read: () => db.get("total"),
    };
  },
  mongodb() {
    const total = new (require("mongodb").MongoClient)("mongodb://mongodb")
      .db("shop")
      .collection("total");
    return { raise: () => total.insertOne({}), read: () => total.countDocuments() };
  },
};

async function main() {
  const { raise, read } = await STORES[process.env.STORE]();
  for (const round of [0, 1, 2])
    console.log(
      await raise(round).then(
        () => "done",
        () => "failed",
      ),
    );
  console.log(`total ${await read()}`);
  process.exit(0);
}

main();
