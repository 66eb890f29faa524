import { execFileSync } from "node:child_process";
import fc from "fast-check";
import { expect, it } from "vitest";
import { posixWord, shellWord, windowsWord } from "./shell-word.ts";

const wordsOf = (characters) =>
  fc.array(fc.string({ unit: fc.constantFrom(...characters), maxLength: 6 }), { maxLength: 30 });

it("passes any word through this platform's shell unchanged", () => {
  const special = process.platform === "win32" ? "" : "$`!%";
  const words = fc.sample(wordsOf(`a1 '"\\/*[],@=&|;(${special}`), { seed: 1, numRuns: 20 }).flat();
  const print = shellWord("console.log(JSON.stringify(process.argv.slice(2)))");
  const line = `node -e ${print} -- first ${words.map(shellWord).join(" ")}`;
  expect(JSON.parse(execFileSync(line, { shell: true, encoding: "utf8" }))).toEqual(words);
});

it("quotes paths and settings in the same way for every shell", () => {
  fc.assert(
    fc.property(wordsOf("a1 '/*[]=&("), (words) => {
      expect(words.map(windowsWord)).toEqual(words.map(posixWord));
    }),
  );
});
