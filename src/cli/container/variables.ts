/** Chooses the shell's variables that reach the container. The others may be secret, or describe the host. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { variableOf } from "../../apps/secrets/read-secrets.ts";
import { replaceReferences } from "../../scenario/secret-references.ts";

const ALWAYS =
  /^(NO_COLOR|FORCE_COLOR|TERM|GITHUB_(ACTIONS|WORKSPACE)|COMPOSE_\w+|KAFKA_TRIAL_CALLS)$/;
/** The image has its own values for these. */
const OF_IMAGE = ["PATH", "HOME", "TMPDIR", "LANG", "XDG_CACHE_HOME"];
const SETTINGS_FILE = /\.(ya?ml|json|properties|env)$/;
const LARGEST_FILE = 50e6;
const INTERPOLATED = /\$\{?([A-Za-z_]\w*)/g;

/** The text of a scenario, a failure file or a settings file, or of those in a folder. */
function textsAt(path: string, isNamed = true): string[] {
  try {
    const found = statSync(path);
    if (found.isDirectory())
      return isNamed ? readdirSync(path).flatMap((name) => textsAt(join(path, name), false)) : [];
    return SETTINGS_FILE.test(path) && found.size < LARGEST_FILE
      ? [readFileSync(path, "utf8")]
      : [];
  } catch {
    return [];
  }
}

/** `paths` are those that the arguments may name. Returns only variables that are set. */
export function variablesFor(words: readonly string[], paths: readonly string[]): string[] {
  const texts = [...words, ...paths.flatMap((path) => textsAt(path))];
  const named = new Set(process.env["KAFKA_TRIAL_ENV"]?.split(","));
  replaceReferences(texts, (reference) => {
    named.add(variableOf(reference));
    return "";
  });
  for (const text of texts)
    for (const [, name = ""] of text.matchAll(INTERPOLATED)) named.add(name);
  return Object.keys(process.env).filter(
    (name) => ALWAYS.test(name) || (named.has(name) && !OF_IMAGE.includes(name)),
  );
}
