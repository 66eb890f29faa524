import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { jarsIn } from "./kafka-jars.ts";

const folder = mkdtempSync(join(tmpdir(), "trial-jars-"));
afterAll(() => rmSync(folder, { recursive: true }));

test("jars are found in the given folder or in the libs of an unpacked release", () => {
  const libs = join(folder, "libs");
  mkdirSync(libs);
  writeFileSync(join(libs, "kafka-server-4.5.0-SNAPSHOT.jar"), "");
  expect(() => jarsIn(folder)).toThrow(`${folder}: expected a folder with Kafka's jars`);
  writeFileSync(join(libs, "kafka-clients-4.5.0-SNAPSHOT.jar"), "");
  expect(jarsIn(folder)).toBe(libs);
  expect(jarsIn(libs)).toBe(libs);
});
