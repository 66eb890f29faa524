import { cpSync, existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { inflateRawSync } from "node:zlib";
import { expect, it, onTestFinished, vi } from "vitest";
import { soakOnly } from "../util/testing/samples.ts";
import { TestFolder } from "./testing/captured.ts";

const host = vi.hoisted(() => ({ allows: (_type) => true }));

vi.mock("node:fs", async (original) => {
  const fs = await original();
  const symlinkSync = (target, path, type) => host.allows(type) && fs.symlinkSync(target, path);
  return { ...fs, symlinkSync };
});

const deny = () => {
  throw Object.assign(new Error("EPERM: operation not permitted, symlink"), { code: "EPERM" });
};

const SCENARIO = `timeouts: fast
duration: 2s
cluster: { brokers: 1, zookeeper: 1 }
topics: [{ name: orders, replicationFactor: 1 }]
producers: [{ rate: 5 }]
faults: [{ wipe-disk: b1, at: 1s, for: 1s }]
`;

it.each([
  ["symbolic links", () => true],
  ["only junctions", (type) => type === "junction" || deny()],
  ["no links", deny],
  ...soakOnly(["links that silently fail", () => false]),
])("store/latest leads to the newest failure on a file system with %s", async (name, allows) => {
  host.allows = allows;
  const isCopy = !/symbolic|junctions/.test(name);
  const folder = new TestFolder();
  onTestFinished(() => folder.remove());
  const read = (path) => readFileSync(join(folder.path, path), "utf8");
  const json = async (line) => JSON.parse((await folder.trial(...line.split(" "), "--json")).out);
  folder.write("small.yaml", SCENARIO);
  await json("run small.yaml --seed 1 --fail-on loss");
  await folder.trial("view", "store/latest/failure.json", "--out=store/latest/page.html");
  const { fingerprint } = await json("run small.yaml --seed 2 --fail-on loss");
  const [, packed] = /id="recording">([^<]+)</.exec(read("store/small/1/page.html"));
  const { commands } = JSON.parse(inflateRawSync(Buffer.from(packed, "base64")));
  expect(commands[0][1]).toBe("npx --no -- trial replay store/small/1/failure.json");
  expect(commands.join()).not.toContain("latest");
  expect(await json("replay store/latest/failure.json")).toMatchObject({ fingerprint });
  expect((await json("replay store")).replays).toHaveLength(2);
  const { file } = await json("shrink store/latest/failure.json");
  for (const name of ["failure.json", "scenario.yaml"])
    expect(read(`store/latest/${name}`)).toBe(read(join(file, "..", name)));
  const edited = read("store/latest/scenario.yaml").replace(/^name: .*/m, "name: edited");
  folder.write("store/latest/scenario.yaml", edited);
  expect(await json("run store/latest/scenario.yaml --seed 1")).toMatchObject({
    scenario: "edited",
  });
  rmSync(join(folder.path, file));
  await json("run small.yaml --seed 3 --fail-on loss");
  const kept = isCopy ? "store/latest.2" : join(file, "..");
  expect(read(`${kept}/scenario.yaml`)).toBe(edited);
  expect(existsSync(join(folder.path, file))).toBe(false);
  // An archive of the store has a plain folder in place of the link.
  rmSync(join(folder.path, "store/latest"), { recursive: true });
  cpSync(join(folder.path, "store/small/3"), join(folder.path, "store/latest"), {
    recursive: true,
  });
  const newest = await json("run small.yaml --seed 4 --fail-on loss");
  expect(read("store/latest/failure.json")).toBe(read(newest.failureFile));
});
