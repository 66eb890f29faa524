// Trusts the lock: the holder reads the last number and uses the next one. After a long pause,
// another instance has taken the lock and used the same number.
require("./office.js").open(async (redis) => Number((await redis.get("written")) ?? 0) + 1);
