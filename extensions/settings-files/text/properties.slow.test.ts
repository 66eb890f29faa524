/** Compares the readers of `.properties` files with `java.util.Properties`, on generated files. */
import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { temporaryFolder } from "../../runtime/temporary-folder.ts";
import { loadAsJava, readProperties, trimmedByKafka } from "./properties.ts";

const PIECES = [
  ...["acks", "client.rack", "KAFKA_ACKS", "all", "1", "export ", "\u00e9", "\u0085", "[a]", ";"],
  ...["=", ":", " ", "\t", "\f", "\v", "\u00a0", '"', "'", "#", "!", " # note"],
  ...["\\", "\\\\", "\\t", "\\n", "\\=", "\\ ", "\\u0041", "\\u00A0", "\\\n", "\\\r\n  "],
];
const joined = (parts) => parts.join("");
const text = fc.array(fc.constantFrom(...PIECES), { maxLength: 4 }).map(joined);
const row = fc.oneof(
  text,
  fc.tuple(text, fc.constantFrom("=", " : ", " "), text).map(joined),
  fc.tuple(fc.constantFrom('"', "'"), text).map(([quote, own]) => `acks=${quote}${own}${quote}`),
  { arbitrary: fc.constantFrom("a=C:\\users", "a=\\u00\\\n 41", "# \\u"), weight: 1 },
);
const rows = fc.array(fc.tuple(row, fc.constantFrom("\n", "\r\n", "\r", "\n\n", "")).map(joined), {
  maxLength: 5,
});

/** The empty name is no setting, and Java's releases disagree about it. */
const named = (pairs) => Object.fromEntries(pairs.filter(([name]) => name !== ""));

describe.skipIf(spawnSync("javac", ["-version"]).status !== 0)("on generated files", () => {
  const files = fc.sample(rows.map(joined), 5000);
  let folder: ReturnType<typeof temporaryFolder>;
  let loaded: (Record<string, string> | null)[];
  afterAll(() => folder?.remove());
  beforeAll(() => {
    folder = temporaryFolder("properties");
    const source = join(import.meta.dirname, "testing/LoadProperties.java");
    execFileSync("javac", ["-Xlint:all", "-Werror", "-d", folder.path, source]);
    const input = joined(
      files.map((file) => `${Buffer.from(file, "latin1").toString("base64")}\n`),
    );
    const output = execFileSync("java", ["-cp", folder.path, "LoadProperties"], {
      input,
      encoding: "utf8",
      maxBuffer: 1 << 26,
    });
    loaded = output
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
    expect(loaded).toHaveLength(files.length);
  }, 120_000);

  test("loadAsJava gets the same properties, and rejects the same files", () => {
    for (const [i, file] of files.entries()) {
      const entries = loadAsJava(file);
      const own = named(entries.map(({ name, value }) => [name, value]));
      expect(
        entries.some(({ isMalformed }) => isMalformed) ? null : own,
        JSON.stringify(file),
      ).toEqual(loaded[i] && named(Object.entries(loaded[i])));
    }
  });

  test("readProperties gets Kafka's value, or says what Kafka gets instead", () => {
    let differences = 0;
    for (const [i, file] of files.entries()) {
      if (loaded[i] === null) continue;
      const entries = readProperties(file).filter(({ inJava }) => inJava !== null);
      differences += entries.filter(({ inJava }) => inJava).length;
      const own = named(
        entries.map(({ name, value, inJava }) => [
          inJava?.name ?? name,
          trimmedByKafka(inJava?.value ?? value),
        ]),
      );
      const ofKafka = Object.entries(loaded[i]).map(([name, value]) => [
        name,
        trimmedByKafka(value),
      ]);
      // Java also finds an entry on a line that has only an unusual space, or that and a comment.
      const settings = (pairs) => named(pairs.filter(([name]) => !/^\s/.test(name)));
      expect(settings(Object.entries(own)), JSON.stringify(file)).toEqual(settings(ofKafka));
      expect(Object.keys(loaded[i])).toEqual(expect.arrayContaining(Object.keys(own)));
    }
    expect(differences).toBeGreaterThan(500);
  });
});
