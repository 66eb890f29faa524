// Fails during startup.
require("node:net").connect(9092);
require("./not-there.cjs");
