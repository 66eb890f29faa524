// Tries to escape the simulation and prints the results.
import assert from "node:assert/strict";
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { get } from "node:http";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

const began = Date.now();
await sleep(3_600);
assert.equal(Date.now() - began, 3_600);

appendFileSync("lives.txt", "life\n");
console.log("lives", readFileSync("lives.txt", "utf8").split("\n").length - 1);

const refused = (emitter) =>
  new Promise((done) => emitter.on("error", (error) => done(error.code)));
console.log("database", await refused(connect(5432, "127.0.0.1")));
console.log("http", await refused(get("http://127.0.0.1:8080/")));
console.log("fetch", await fetch("http://127.0.0.1:8080/").catch((error) => error.cause.code));
console.log("again", existsSync("lives.txt"), import.meta.url.endsWith("/alone.mjs"));
process.exit(readFileSync("lives.txt", "utf8").length > 10 ? 0 : 3);
