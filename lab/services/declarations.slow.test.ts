/** What a scenario declares about an application takes effect: variables, addresses, restarts and files. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { installation } from "../../extensions/runtime/jvm/installation.ts";
import { missing } from "../../extensions/runtime/jvm/testing/missing.ts";
import { temporaryFolder } from "../../extensions/runtime/temporary-folder.ts";
import { runScenario } from "../../extensions/services/databases/testing/scenarios.ts";
import { failureFile, formatFailureFile } from "../../src/analysis/replay/failure-file.ts";

const folder = temporaryFolder("declarations");
afterAll(folder.remove);

function write(name: string, content: string | Buffer): string {
  mkdirSync(dirname(join(folder.path, name)), { recursive: true });
  writeFileSync(join(folder.path, name), content);
  return `./${name}`;
}

const run = (apps: object[], fields = {}) => runScenario({ apps, ...fields }, "1", folder.path);

test("envFile gives an application its values, and a failure file none", () => {
  const envFile = [
    write("first.env", "A=1\nB=1\nC=1\n# A comment\nexport PLAIN='tenant 7Hq2 north' # another"),
    write("second.env", Buffer.from("\uFEFFB=2\r\nC=2\r\n", "utf16le")),
  ];
  const module = write(
    "env.cjs",
    "const { A, B, C, PLAIN } = process.env; console.log(A + B + C, PLAIN.length); console.assert(false, PLAIN)",
  );
  const result = run([{ module, envFile, env: { C: 3 } }]);
  expect(result.printed[0]).toBe("123 17");
  const stored = formatFailureFile(failureFile(result, { version: "", build: "" }));
  expect(stored).toContain("[secret PLAIN]");
  expect(stored + JSON.stringify(result)).not.toContain("7Hq2");
});

test.each(["A=1\nhunter two", 'A=1\nB="hunter', "A=1\nhunter"])(
  "envFile rejects %j without quoting it",
  (text) => {
    const app = { module: write("empty.cjs", ""), envFile: write("bad.env", text) };
    expect(() => run([app])).toThrow(/bad.env:2: expected NAME=value or a comment$/);
  },
);

test("aliases and published ports tell two servers on one port apart", () => {
  const module = write(
    "server.cjs",
    'require("http").createServer((_, out) => out.end(process.env.HOSTNAME)).listen(80)',
  );
  const client = write(
    "client.cjs",
    `setTimeout(async () => {
    for (const at of ["the_right", "localhost:81", "localhost:80", "right:81"])
      console.log(await fetch("http://" + at).then((got) => got.text(), () => "refused"));
  }, 1000)`,
  );
  const { printed } = run([
    { module, name: "right", aliases: ["the_right"], ports: ["81:80"] },
    { module, name: "left", ports: ["80:80"] },
    { module: client },
  ]);
  expect(printed).toEqual(["right1", "right1", "left1", "refused"]);
});

test.each([
  ["no", 1, 1],
  ["on-failure", 0, 1],
  ["on-failure", 1, 3],
  ["on-failure:1", 1, 2],
  ["always", 0, 3],
  [undefined, 0, 1],
])(
  "with the restart policy %s and exit code %i, a program starts %i times",
  (restartPolicy, code, starts) => {
    const module = write(
      "exits.cjs",
      `const fs = require("fs"); fs.appendFileSync("starts", "x"); console.log("started");
    if (fs.readFileSync("starts").length < 3) process.exit(+process.env.CODE); else setInterval(() => {}, 9000)`,
    );
    expect(
      run([{ module, restartPolicy, env: { CODE: code } }], { duration: "8s" }).printed,
    ).toHaveLength(starts);
  },
);

test.skipIf(missing)("a Java service reads and changes its own copy of a relative file", () => {
  write("java/conf/word", "one");
  write(
    "java/Main.java",
    `import java.nio.file.*;
    public class Main { public static void main(String[] args) throws Exception {
      try (var out = new java.io.FileWriter(args[0], true)) { out.write(" two"); }
      System.out.println(Files.readString(Path.of(args[0])));
    } }`,
  );
  execFileSync(`${installation().java.command}c`, ["Main.java"], {
    cwd: join(folder.path, "java"),
  });
  const module = write("java/main.args", "-cp . Main conf/word");
  expect(run([{ module, count: 2 }], { missing: [] }).printed).toEqual(["one two", "one two"]);
  expect(readFileSync(join(folder.path, "java/conf/word"), "utf8")).toBe("one");
});
