/**
 * Chooses the shell's variables that reach the container. Scenarios and Compose files can read any of them, so
 * all are passed on, apart from those that describe the host and its tools.
 */
import { existsSync } from "node:fs";
import { isAbsolute } from "node:path";
import { isWithin, type Mount } from "./mounts.ts";

const OF_HOST = [
  /^(_|PATH|HOME|TMPDIR|LANG|PWD|OLDPWD|SHELL|SHLVL|HOSTNAME|CC|CXX|(C|CPP|CXX|LD)FLAGS)$/,
  /^(LC|XDG|LD|DYLD|NODE|npm|_?JAVA|JDK|MAVEN|GRADLE|CGO|DOCKER|CONDA)_|^(PYTHON|VIRTUAL_ENV)/,
  /^GO(ROOT|PATH|OS|ARCH|BIN|CACHE|MODCACHE)$/,
  // The engine has its own settings for proxies, whose addresses differ in a container.
  /^(https?|all|no)_proxy$/i,
  /^KAFKA_TRIAL_(ENGINE|IMAGE)$/,
];

/** These have the names of a tool's variables, but describe the project or its registry. */
const OF_PROJECT = /^(NODE_(ENV|AUTH_TOKEN)|npm_config_registry)$/;

/** `KAFKA_TRIAL_ENV` lists variables to pass on regardless. */
export function variablesFor(mounts: readonly Mount[]): string[] {
  const listed = process.env["KAFKA_TRIAL_ENV"]?.split(",") ?? [];
  const isOutside = (value: string): boolean =>
    isAbsolute(value) && existsSync(value) && !mounts.some(({ target }) => isWithin(value, target));
  const isPortable = (name: string, value = ""): boolean =>
    /^\w+$/.test(name) && !OF_HOST.some((names) => names.test(name)) && !isOutside(value);
  return Object.keys(process.env).filter(
    (name) => listed.includes(name) || OF_PROJECT.test(name) || isPortable(name, process.env[name]),
  );
}
