declare module "fengari" {
  type State = unknown;
  type Text = Uint8Array;
  export const lua: {
    readonly LUA_TNUMBER: number;
    readonly LUA_TBOOLEAN: number;
    readonly LUA_TSTRING: number;
    readonly LUA_TTABLE: number;
    lua_call(state: State, words: number, results: number): void;
    lua_checkstack(state: State, more: number): boolean;
    lua_getglobal(state: State, name: Text): number;
    lua_isnil(state: State, place: number): boolean;
    lua_next(state: State, place: number): number;
    lua_pushlightuserdata(state: State, value: unknown): void;
    lua_pushnil(state: State): void;
    lua_settable(state: State, place: number): void;
    lua_settop(state: State, place: number): void;
    lua_absindex(state: State, place: number): number;
    lua_createtable(state: State, list: number, fields: number): void;
    lua_error(state: State): number;
    lua_getfield(state: State, place: number, name: Text): void;
    lua_gettop(state: State): number;
    lua_pcall(state: State, words: number, results: number, handler: number): number;
    lua_pop(state: State, count: number): void;
    lua_pushboolean(state: State, value: boolean): void;
    lua_pushcfunction(state: State, work: (state: State) => number): void;
    lua_pushnumber(state: State, value: number): void;
    lua_pushstring(state: State, text: Text): void;
    lua_rawgeti(state: State, place: number, index: number): void;
    lua_rawseti(state: State, place: number, index: number): void;
    lua_setfield(state: State, place: number, name: Text): void;
    lua_setglobal(state: State, name: Text): void;
    lua_toboolean(state: State, place: number): boolean;
    lua_tonumber(state: State, place: number): number;
    lua_tostring(state: State, place: number): Text;
    lua_type(state: State, place: number): number;
  };
  export const lauxlib: {
    luaL_loadstring(state: State, text: Text): number;
    luaL_newstate(): State;
    luaL_requiref(state: State, name: Text, open: unknown, global: number): void;
  };
  export const lualib: {
    readonly luaopen_base: unknown;
    readonly luaopen_math: unknown;
    readonly luaopen_string: unknown;
    readonly luaopen_table: unknown;
  };
}
