// Sends the header of a Fetch request in version 0, and waits.
require("node:net").connect(9092).write(Buffer.from("0000000a0001000000000001ffff", "hex"));
setInterval(() => {}, 1000);
