// Uses features of common packages: writing to descriptors, and ES modules that set their `require`
// result.
import buffer from "node:buffer";
import fs from "node:fs";
import { createRequire } from "node:module";
// @ts-expect-error An alias that this project alone has.
import { GREETING } from "@/greeting";

fs.writeSync(1, `${GREETING}\n`);
fs.write(1, Buffer.from("..written\n"), 2, 8, () => {
  const log = fs.openSync("own.log", "a");
  fs.writeSync(log, "kept");
  console.log(fs.readFileSync("own.log", "utf8"), Object.hasOwn(buffer, "Buffer"));
});
console.log(createRequire(import.meta.url)("./quoted.mjs")());
