// Runs the Redis commands in COMMANDS, which is a list of lists in JSON.
const Redis = require("ioredis");

async function main() {
  const redis = new Redis({ host: "redis" });
  for (const command of JSON.parse(process.env.COMMANDS)) await redis.call(...command);
  console.log("done");
}

main();
