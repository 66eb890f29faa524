/**
 * Redis's Lua environment, built on fengari. Redis uses Lua 5.1, where every number is a double.
 * fengari implements 5.3 with 32-bit integers, which timestamps overflow.
 */
import type * as Fengari from "fengari";
import type * as MessagePack from "msgpackr";
import { textToBytes } from "../../../../src/protocol/bytes.ts";
import { load } from "../../../runtime/load.ts";

interface Slot {
  readonly value: number;
  setfltvalue(value: number): void;
  setsvalue(text: unknown): void;
}

/** fengari's internal conversions between strings and numbers. */
interface Conversions {
  luaO_str2num(text: Uint8Array, slot: Slot): number;
  luaO_tostring(state: unknown, slot: Slot): void;
}

let loaded: typeof Fengari | null = null;

export function fengari(): typeof Fengari {
  if (loaded !== null) return loaded;
  loaded = load("fengari") as typeof Fengari;
  const conversions = load("fengari/src/lobject.js") as Conversions;
  const { luaS_bless } = load("fengari/src/lstring.js");
  const parse = conversions.luaO_str2num;
  conversions.luaO_str2num = (text, slot) => {
    const length = parse(text, slot);
    const exact = Number(Buffer.from(text).toString());
    if (length > 0) slot.setfltvalue(Number.isNaN(exact) ? slot.value : exact);
    return length;
  };
  conversions.luaO_tostring = (state, slot) =>
    slot.setsvalue(luaS_bless(state, textToBytes(String(Number(slot.value.toPrecision(14))))));
  return loaded;
}

const PRELUDE = `
dofile, loadfile, print = nil
unpack = table.unpack
local text, format, floor, ceil = tostring, string.format, math.floor, math.ceil
function tostring(value) return type(value) == "number" and value .. "" or text(value) end
function string.format(pattern, ...)
  local values, i = table.pack(...), 0
  pattern = pattern:gsub("(%%[-+ #%d.]*)(.)", function(flags, kind)
    if kind ~= "%" then i = i + 1 end
    if kind == "s" then values[i] = tostring(values[i]) end
    if kind ~= "d" then return nil end
    values[i] = math.modf(values[i])
    return flags .. ".0f"
  end)
  return format(pattern, unpack(values, 1, values.n))
end
function math.floor(x) return floor(x) + 0 end
function math.ceil(x) return ceil(x) + 0 end
function math.pow(x, y) return x ^ y end
function table.getn(list) return #list end
math.randomseed(1)
cjson.null = cjson.decode("null")
redis = {
  error_reply = function(message) return { err = message } end,
  status_reply = function(message) return { ok = message } end,
  replicate_commands = function() return true end,
  log = function() end,
}`;

interface Codec {
  /** The Lua names of the two functions. */
  readonly names: readonly [encode: string, decode: string];
  /** Whether null is a distinct value rather than nil. */
  readonly hasNull: boolean;
  encode(data: unknown): Uint8Array;
  decode(bytes: Buffer): unknown;
}

const packer = () =>
  new (load("msgpackr") as typeof MessagePack).Packr({ useRecords: false, int64AsType: "number" });

const CODECS: { readonly [library: string]: Codec } = {
  cjson: {
    names: ["encode", "decode"],
    hasNull: true,
    encode: (data) => Buffer.from(JSON.stringify(data)),
    decode: (bytes) => JSON.parse(bytes.toString()),
  },
  cmsgpack: {
    names: ["pack", "unpack"],
    hasNull: false,
    encode: (data) => packer().pack(data),
    decode: (bytes) => packer().unpack(bytes),
  },
};

/** Creates a Lua state without the libraries that access the host's clock and files. */
export function newLuaState(): unknown {
  const { lua, lauxlib, lualib } = fengari();
  const state = lauxlib.luaL_newstate();
  const libraries = {
    _G: lualib.luaopen_base,
    string: lualib.luaopen_string,
    table: lualib.luaopen_table,
    math: lualib.luaopen_math,
  };
  for (const [name, open] of Object.entries(libraries)) {
    lauxlib.luaL_requiref(state, textToBytes(name), open, 1);
    lua.lua_pop(state, 1);
  }
  const define = (name: string, work: (inner: unknown) => void) => {
    lua.lua_pushcfunction(state, (inner) => {
      try {
        work(inner);
        return 1;
      } catch {
        lua.lua_pushstring(inner, textToBytes(`bad argument to '${name}'`));
        return lua.lua_error(inner);
      }
    });
    lua.lua_setfield(state, -2, textToBytes(name));
  };
  for (const [library, { names, hasNull, encode, decode }] of Object.entries(CODECS)) {
    lua.lua_createtable(state, 0, 2);
    define(names[0], (inner) =>
      lua.lua_pushstring(inner, new Uint8Array(encode(dataAt(inner, 1)))),
    );
    define(names[1], (inner) =>
      pushData(inner, decode(Buffer.from(lua.lua_tostring(inner, 1))), hasNull),
    );
    lua.lua_setglobal(state, textToBytes(library));
  }
  lauxlib.luaL_loadstring(state, textToBytes(PRELUDE));
  lua.lua_call(state, 0, 0);
  return state;
}

function pushData(state: unknown, data: unknown, hasNull: boolean): void {
  const { lua } = fengari();
  lua.lua_checkstack(state, 3);
  if (data === null && hasNull) lua.lua_pushlightuserdata(state, null);
  else if (data == null) lua.lua_pushnil(state);
  else if (typeof data === "number") lua.lua_pushnumber(state, data);
  else if (typeof data === "boolean") lua.lua_pushboolean(state, data);
  else if (typeof data === "string") lua.lua_pushstring(state, new TextEncoder().encode(data));
  else if (data instanceof Uint8Array) lua.lua_pushstring(state, new Uint8Array(data));
  else {
    lua.lua_createtable(state, 0, 0);
    for (const [key, value] of Object.entries(data)) {
      pushData(state, Array.isArray(data) ? Number(key) + 1 : key, hasNull);
      pushData(state, value, hasNull);
      lua.lua_settable(state, -3);
    }
  }
}

function dataAt(state: unknown, place: number): unknown {
  const { lua } = fengari();
  const type = lua.lua_type(state, place);
  if (type === lua.LUA_TNUMBER) return lua.lua_tonumber(state, place);
  if (type === lua.LUA_TBOOLEAN) return lua.lua_toboolean(state, place);
  if (type === lua.LUA_TSTRING) return Buffer.from(lua.lua_tostring(state, place)).toString();
  if (type !== lua.LUA_TTABLE) return null;
  const table = lua.lua_absindex(state, place);
  const entries = new Map<unknown, unknown>();
  lua.lua_checkstack(state, 3);
  for (lua.lua_pushnil(state); lua.lua_next(state, table); lua.lua_pop(state, 1)) {
    entries.set(dataAt(state, -2), dataAt(state, -1));
  }
  const list = Array.from({ length: entries.size }, (_, i) => entries.get(i + 1));
  return list.length > 0 && !list.includes(undefined) ? list : Object.fromEntries(entries);
}
