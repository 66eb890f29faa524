/** Tests how the Compose files on a command line become one project. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readSettingsOptions } from "../../../src/cli/request/settings-option.ts";
import { settingWarnings } from "../../../src/scenario/settings/names/relevance.ts";
import { SETTINGS_FILES_CLI } from "./extension.ts";

function read(files, config = ["compose.yaml"]) {
  const folder = mkdtempSync(join(tmpdir(), "compose-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, "other"));
  for (const [name, text] of Object.entries<string>(files)) writeFileSync(join(folder, name), text);
  const { overrides, notes } = readSettingsOptions(
    { config },
    { cwd: folder, extensions: [SETTINGS_FILES_CLI] },
  );
  const find = (name) => overrides.findLast(({ key }) => key.endsWith(name));
  return { find, brokers: find("brokers")?.value, warnings: settingWarnings(notes).join("\n") };
}

const broker = (name, more = "") =>
  `  ${name}: { image: "apache/kafka:3.9.1", environment: { KAFKA_PROCESS_ROLES: "broker,controller", KAFKA_NUM_PARTITIONS: 2 }, ${more} }\n`;
const BOTH = ["compose.yaml", "compose.override.yaml"];
const withOverride = (services) => ({
  "compose.yaml": `services:\n${broker("a")}`,
  "compose.override.yaml": `services:\n${services}`,
});

test("Compose files are merged, and each value keeps its file and line", () => {
  expect(read(withOverride(broker("b")), BOTH).brokers).toBe("2");
  expect(read(withOverride("  a: { scale: 3 }"), BOTH).brokers).toBe("3");
  const setting = (value) =>
    withOverride(`  a:\n    environment:\n      KAFKA_MIN_INSYNC_REPLICAS: ${value}`);
  const { find, warnings } = read(setting(1), BOTH);
  expect(find("min.insync.replicas")).toMatchObject({ from: BOTH[1], line: 4 });
  expect(find("num.partitions")).toMatchObject({ from: BOTH[0], line: 2 });
  expect(warnings).not.toContain("not applied");
  expect(read(setting("$NOT_SET"), BOTH).warnings).toContain("compose.override.yaml:4: KAFKA_MIN");
});

test("an unrelated project in another folder keeps its own files", () => {
  const files = {
    "compose.yaml": `services:\n${broker("first")}`,
    "other/compose.yaml": `services:\n${broker("a", "env_file: kafka.env")}`,
    "other/kafka.env": "KAFKA_MIN_INSYNC_REPLICAS=1",
  };
  const { find } = read(files, ["compose.yaml", "other/compose.yaml"]);
  expect(find("min.insync.replicas")).toMatchObject({ from: "other/kafka.env", value: "1" });
});

test("an override file that is not named gets a warning", () => {
  const { brokers, warnings } = read(withOverride(broker("b")));
  expect(brokers).toBe("1");
  expect(warnings).toContain("compose.override.yaml is not applied");
});

test("inactive profiles are left out, unless they have the only brokers", () => {
  const extra = broker("b", "profiles: [extra]");
  const files = { "compose.yaml": `services:\n${broker("a")}${extra}` };
  expect(read(files)).toMatchObject({
    brokers: "1",
    warnings: expect.stringContaining("b is left out"),
  });
  expect(read({ ...files, ".env": "COMPOSE_PROFILES=other,extra" }).brokers).toBe("2");
  expect(read({ "compose.yaml": `services:\n${extra}` })).toMatchObject({
    brokers: "1",
    warnings: expect.stringContaining("all profiles are read"),
  });
});

test("an escaped dollar sign is not interpolated", () => {
  const { find, warnings } = read({
    ".env": "N=5",
    "compose.yaml": "services: { a: { environment: { KAFKA_NUM_PARTITIONS: $$N } } }",
  });
  expect(find("num.partitions")).toBeUndefined();
  expect(warnings).toContain("KAFKA_NUM_PARTITIONS is an expression");
});
