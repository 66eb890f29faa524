// Prints what Postgres and Redis can see of their host.
const Redis = require("ioredis");
const { Client } = require("pg");

async function main() {
  const redis = new Redis({ host: "redis" });
  await redis.sadd("letters", ..."abcdefgh");
  console.log(await redis.time(), await redis.spop("letters"));
  const postgres = new Client({ host: "postgres", user: "app" });
  await postgres.connect();
  const query = "select now()::text, random(), 1.5::money, 'ä' < 'z' as sorted, pg_backend_pid()";
  console.log("answered", (await postgres.query(query)).rows);
}

main();
