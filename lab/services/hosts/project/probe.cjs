// Prints what it can see of its host.
const fs = require("node:fs");
const os = require("node:os");
const { Readable } = require("node:stream");

console.log(process.cwd(), process.argv, process.env, __filename, require.resolve("./fails.cjs"));
console.log(require("node:url").pathToFileURL("a").href, require.resolve("ioredis"));
console.log(os.homedir(), os.tmpdir(), os.userInfo(), os.availableParallelism());
console.log(JSON.stringify(fs.statSync(__filename)), fs.readdirSync(__dirname));
console.log(String(new Date()), new Date(2026, 1, 2), Date.parse("2026-01-02 03:04"));
console.log(new Date().toLocaleString(), (1234.5).toLocaleString(), "ä".localeCompare("z"));
Readable.from(["a"]).on("data", () => console.log(new Error("in a stream").stack));
import("./missing.cjs").catch((error) => console.log(error));
console.log(String(structuredClone([new Date()])), fs.statSync(__filename).mtime.getHours());
fs.readFileSync(`${__dirname}/fails.cjs`);
