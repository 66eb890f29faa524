/** Tests which Redis commands count as writes. Those are shown as seen, and crashes are aimed at them. */
import { describe, expect, it } from "vitest";
import { isMissing, runScenario } from "./testing/scenarios.ts";

/** A command starts with a plus sign if it writes. */
const ON_BOTH = [
  "+HSET h f 1",
  "+HSET h f 2",
  "HSETNX h f 3",
  "+HINCRBY h f -2",
  "HDEL h other",
  "+INCR n",
  "+DECR n",
  "+INCRBY n 0",
  "+ZADD z 1 nx",
  "+ZADD z 2 nx",
  "+ZADD z XX GT 3 nx",
  "ZADD z NX 4 nx",
  "ZADD z CH 3 nx",
  "+GETSET a 1",
  "+SET b xx GET",
  "SET b get NX",
  "SET c 1 XX GET",
  "+SADD s m",
  "SADD s m",
  "SINTER s s",
  "SMISMEMBER s m",
  "DEL missing",
  "EXPIRE missing 5",
  "LPOP missing",
];
const ON_REAL = ["+SETBIT bits 1 1", "+SINTERSTORE s s missing", "+PFADD p a", "PFADD p a"];

function committedBy(engine, commands) {
  const { committed, printed } = runScenario({
    services: [{ redis: 7, engine }],
    apps: [{ module: "./replies.cjs", env: { COMMANDS: JSON.stringify(commands) } }],
  });
  expect(printed).toEqual(["done"]);
  return committed;
}

describe.each([
  ["embedded", ON_BOTH],
  ["real", [...ON_BOTH, ...ON_REAL]],
])("%s Redis", (engine, lines) => {
  const test = it.skipIf(engine === "real" && isMissing("redis"));

  test("reports a write whatever its reply is, and no command that changed nothing", () => {
    const commands = lines.map((line) => line.replace(/^\+/, "").split(" "));
    const writes = commands.filter((_, i) => lines[i].startsWith("+"));
    expect(committedBy(engine, commands)).toEqual(writes.map(([name, key]) => `${name} ${key}`));
  });

  test("reports a script that writes and returns nil or zero", () => {
    const scripts = ["", "return 0"].map((end) => [
      "EVAL",
      `redis.call("set", KEYS[1], "1") ${end}`,
      "1",
      "k",
    ]);
    expect(committedBy(engine, scripts)).toHaveLength(2);
  });
});
