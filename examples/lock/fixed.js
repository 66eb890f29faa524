// Gets each number with an atomic increment. The lock only saves work; correctness does not depend
// on it.
require("./office.js").open((redis) => redis.incr("numbers"));
