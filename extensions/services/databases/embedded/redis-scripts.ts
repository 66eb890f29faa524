/** Redis Lua scripts, run atomically by fengari. */
import type * as Fengari from "fengari";
import { bytesToText, textToBytes } from "../../../../src/protocol/bytes.ts";
import { hashString } from "../../../../src/sim/index.ts";
import {
  OK,
  Push,
  Ranking,
  RedisError,
  type Reply,
  Score,
  Status,
  Table,
} from "../redis-protocol.ts";
import { fengari, newLuaState } from "./redis-lua.ts";
import { Unsupported } from "./redis-signatures.ts";

/** Errors that may come from a missing library, such as `bit`, or from the newer version of Lua. */
const LUA_GAP = /nil value \((global|field)|bad argument|integer representation| near /;

type Call = (name: string, args: string[]) => Reply;

export class Scripts {
  readonly #texts = new Map<string, string>();

  #state: unknown = null;

  /** All scripts on a server share one Lua state, as in Redis. */
  get state(): unknown {
    this.#state ??= newLuaState();
    return this.#state;
  }

  /** Stores a script and returns its SHA-1 digest. */
  add(text: string): string {
    const { createHash } = process.getBuiltinModule("node:crypto");
    const digest = createHash("sha1").update(textToBytes(text)).digest("hex");
    this.#texts.set(digest, text);
    return digest;
  }

  get(digest: string): string | undefined {
    return this.#texts.get(digest.toLowerCase());
  }

  clear(): void {
    this.#texts.clear();
  }
}

/** EVAL, EVALSHA and SCRIPT. */
export function evaluate(scripts: Scripts, name: string, args: string[], call: Call): Reply {
  const [first = "", count = "0", ...rest] = args;
  if (name === "SCRIPT") {
    const [, ...texts] = args;
    switch (first.toUpperCase()) {
      case "LOAD":
        return scripts.add(texts[0] ?? "");
      case "EXISTS":
        return texts.map((digest) => (scripts.get(digest) === undefined ? 0 : 1));
      default:
        scripts.clear();
        return OK;
    }
  }
  const text = name === "EVAL" ? first : scripts.get(first);
  if (text === undefined) throw new RedisError("NOSCRIPT No matching script. Please use EVAL.");
  if (name === "EVAL") scripts.add(text);
  const keys = rest.slice(0, Number(count));
  return run(scripts.state, text, keys, rest.slice(Number(count)), call);
}

function run(state: unknown, text: string, keys: string[], args: string[], call: Call): Reply {
  const { lua, lauxlib } = fengari();
  lua.lua_settop(state, 0);
  const values = new LuaValues(lua, state);
  values.global("KEYS", keys);
  values.global("ARGV", args);
  const calls = (isProtected: boolean) => (inner: unknown) => {
    const own = new LuaValues(lua, inner);
    const args = Array.from({ length: lua.lua_gettop(inner) }, (_, i) => own.argument(i + 1));
    try {
      own.push(call((args[0] ?? "").toUpperCase(), args.slice(1)));
      return 1;
    } catch (error) {
      if (!(error instanceof RedisError)) throw error;
      own.push(error);
      return isProtected ? 1 : lua.lua_error(inner);
    }
  };
  lua.lua_getglobal(state, textToBytes("redis"));
  for (const [name, isProtected] of [
    ["call", false],
    ["pcall", true],
  ] as const) {
    lua.lua_pushcfunction(state, calls(isProtected));
    lua.lua_setfield(state, -2, textToBytes(name));
  }
  lua.lua_setglobal(state, textToBytes("redis"));
  const failed =
    lauxlib.luaL_loadstring(state, textToBytes(text)) !== 0 || lua.lua_pcall(state, 0, 1, 0) !== 0;
  const value = values.at(-1);
  if (!failed) return value;
  if (typeof value === "string" && LUA_GAP.test(value))
    throw new Unsupported(`cannot run a script: ${value}`);
  const why = value instanceof RedisError ? value.message : `ERR ${String(value)}`;
  throw new RedisError(`${why} script: ${hashString(text) >>> 0}`);
}

/** Converts values between Redis and Lua by Redis's rules. */
class LuaValues {
  readonly #lua: typeof Fengari.lua;
  readonly #state: unknown;

  constructor(lua: typeof Fengari.lua, state: unknown) {
    this.#lua = lua;
    this.#state = state;
  }

  global(name: string, value: Reply): void {
    this.push(value);
    this.#lua.lua_setglobal(this.#state, textToBytes(name));
  }

  push(value: Reply): void {
    const [lua, state] = [this.#lua, this.#state];
    if (value instanceof Table) this.push(value.flat);
    else if (value instanceof Score) this.push(String(value.value));
    else if (value instanceof Ranking)
      this.push(value.members.flatMap(([one, score]) => [one, String(score)]));
    else if (value instanceof Push) this.push(value.parts);
    else if (value === null) lua.lua_pushboolean(state, false);
    else if (typeof value === "number") lua.lua_pushnumber(state, value);
    else if (typeof value === "string") lua.lua_pushstring(state, textToBytes(value));
    else if (value instanceof Status || value instanceof RedisError) {
      lua.lua_createtable(state, 0, 1);
      const isStatus = value instanceof Status;
      this.push(isStatus ? value.text : value.message);
      lua.lua_setfield(state, -2, textToBytes(isStatus ? "ok" : "err"));
    } else {
      lua.lua_createtable(state, value.length, 0);
      value.forEach((one, i) => {
        this.push(one);
        lua.lua_rawseti(state, -2, i + 1);
      });
    }
  }

  /** Converts a command argument. Unlike in a reply, a number keeps its fraction. */
  argument(place: number): string {
    const isNumber = this.#lua.lua_type(this.#state, place) === this.#lua.LUA_TNUMBER;
    return String(isNumber ? this.#lua.lua_tonumber(this.#state, place) : this.at(place));
  }

  at(place: number): Reply {
    const [lua, state] = [this.#lua, this.#state];
    switch (lua.lua_type(state, place)) {
      case lua.LUA_TNUMBER:
        return Math.trunc(lua.lua_tonumber(state, place));
      case lua.LUA_TBOOLEAN:
        return lua.lua_toboolean(state, place) ? 1 : null;
      case lua.LUA_TSTRING:
        return bytesToText(lua.lua_tostring(state, place));
      case lua.LUA_TTABLE:
        return this.#table(lua.lua_absindex(state, place));
      default:
        return null;
    }
  }

  #table(place: number): Reply {
    const [lua, state] = [this.#lua, this.#state];
    const taken = <T>(read: () => void, make: (value: Reply) => T): T => {
      read();
      const value = make(this.at(-1));
      lua.lua_pop(state, 1);
      return value;
    };
    const field = (name: string) =>
      taken(
        () => lua.lua_getfield(state, place, textToBytes(name)),
        (value) => value,
      );
    const [ok, err] = [field("ok"), field("err")];
    if (typeof ok === "string") return new Status(ok);
    if (typeof err === "string") return new RedisError(err);
    const list: Reply[] = [];
    for (let i = 1; ; i++) {
      const value = taken(
        () => lua.lua_rawgeti(state, place, i),
        // A list ends at the first nil. `false` becomes a null element.
        (one) => (lua.lua_isnil(state, -1) ? undefined : one),
      );
      if (value === undefined) return list;
      list.push(value);
    }
  }
}
