/** Reads the values that a scenario refers to, from the user's files and shell. */
import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import type { Scenario } from "../../scenario/scenario.ts";
import {
  formatReference,
  referencesIn,
  type SecretReference,
} from "../../scenario/secret-references.ts";
import type { SecretValues } from "../host/secrets.ts";
import { encodingsOf } from "./encodings.ts";
import { type NamedValue, namedValues, textsToMask } from "./named-values.ts";

const BUILD_FILES = [
  "package.json",
  "pom.xml",
  "go.mod",
  "pyproject.toml",
  "requirements.txt",
  ".git",
];

/** A file that cannot be read has no values, so they are asked for. */
function valuesIn(path: string): NamedValue[] {
  try {
    return statSync(path).isFile() ? namedValues(path, readFileSync(path, "utf8")) : [];
  } catch {
    return [];
  }
}

const variableOf = ({ name }: SecretReference): string => name.replace(/\W/g, "_");

/** The shell supplies what the file lacks, as on a machine that has only the failure file. */
function secretValue(reference: SecretReference): string | undefined {
  const { file, name, nth } = reference;
  const values = file === null ? [] : valuesIn(file);
  const found = values.find((one) => one.name === name && one.nth === nth);
  return found?.value ?? process.env[variableOf(reference)];
}

/** Asks for every value that the scenario refers to and that cannot be read. Null if there is none. */
export function lackOfSecrets(scenario: Parameters<typeof referencesIn>[0]): string | null {
  const lacking = referencesIn(scenario).filter((one) => secretValue(one) === undefined);
  if (lacking.length === 0) return null;
  const names = lacking.map(({ name, file }) => (file === null ? name : `${name} in ${file}`));
  const example = [...new Set(lacking.map((one) => `${variableOf(one)}=...`))].join(" ");
  return `no value for ${names.join(", ")}. Secrets are not stored with a scenario: restore them, or put ${example} before the command`;
}

/** The `.env` file that an application may load by itself. */
function ownEnvFile(path: string): string {
  const isTop =
    dirname(path) === path || [".env", ...BUILD_FILES].some((name) => existsSync(join(path, name)));
  return isTop ? join(path, ".env") : ownEnvFile(dirname(path));
}

export function readSecrets(scenario: Scenario): SecretValues {
  const referred = referencesIn(scenario).map((one) => ({ ...one, value: secretValue(one) ?? "" }));
  const loaded = scenario.apps.flatMap(({ module }) => valuesIn(ownEnvFile(resolve(module))));
  const masked = [...loaded, ...referred].flatMap(({ name, value }) =>
    textsToMask(name, value)
      .flatMap(encodingsOf)
      .map((text) => [text, name] as const),
  );
  return {
    values: new Map(referred.map((one) => [formatReference(one), one.value])),
    masked: new Map(masked),
    lack: lackOfSecrets(scenario),
  };
}
