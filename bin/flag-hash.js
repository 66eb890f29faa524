// V8 rejects a code cache that was recorded under other flags. Ours do not affect bytecode, so a cache that was valid
// before they were set is marked as still valid. The command can then share one with the library, which sets none.
import vm from "node:vm";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";

/** The position of the flags' hash in the header of a code cache. Flags are only set on Node 20. */
const OFFSET = 12;
const ORIGINAL = "kafka-trial.flag-hash";

function currentHash() {
  return new vm.Script("").createCachedData().readUInt32LE(OFFSET);
}

export function rememberFlags() {
  setEnvironmentData(ORIGINAL, getEnvironmentData(ORIGINAL) ?? currentHash());
}

export function forCurrentFlags(cache) {
  if (cache.length >= OFFSET + 4 && cache.readUInt32LE(OFFSET) === getEnvironmentData(ORIGINAL))
    cache.writeUInt32LE(currentHash(), OFFSET);
  return cache;
}
