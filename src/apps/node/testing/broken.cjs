// Does not even start.
require("node:net").connect(9092);
require("./not-there.cjs");
