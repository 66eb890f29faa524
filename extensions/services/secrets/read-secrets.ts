/** Reads the values that a scenario refers to, from the user's files and shell. */

import { existsSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { decodeText } from "../../../src/campaign/files/text-file.ts";
import {
  formatReference,
  referencesIn,
  replaceReferences,
  type SecretReference,
} from "../../../src/scenario/applications/secret-references.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import { getOrCreate } from "../../../src/util/maps.ts";
import { orElse } from "../../../src/util/or-else.ts";
import type { Variables } from "../../settings-files/text/variables.ts";
import type { MaskedTexts } from "../host/masks.ts";
import type { SecretValues } from "../host/secrets.ts";
import { argumentsOf } from "./compose-command.ts";
import { listedProject, projectAt, readProject } from "./compose-project.ts";
import { encodingsOf } from "./encodings.ts";
import { credentialsIn, type NamedValue, namedValues } from "./named-values.ts";
import { partsOf } from "./value-parts.ts";

/** Masking a value such as `3000` or `production` would garble unrelated output. */
const COMMON_TEXT = /^(.{0,5}|[A-Z]?[a-z]{1,11}|[A-Z]{1,11})$/;

const NOT_READ = 'envFile needs the "trial" command, or expectTrial from "kafka-trial/testing"';

const BUILD_FILES = [
  "package.json",
  "pom.xml",
  "go.mod",
  "pyproject.toml",
  "requirements.txt",
  ".git",
];

/** A file that cannot be read has no values, so they are asked for. */
function textOf(path: string): string {
  const bytes = orElse(() => (statSync(path).isFile() ? readFileSync(path) : null), null);
  return bytes === null ? "" : orElse(() => decodeText(bytes, path), bytes.toString());
}

const valuesIn = (path: string): NamedValue[] => orElse(() => namedValues(path, textOf(path)), []);

/** The environment and arguments that Compose gives a service. `origin` is the file that defines the project. */
function valuesOfService(origin: string, service: string, shell: Variables): NamedValue[] {
  const files = { root: ".", has: existsSync, text: textOf };
  const ignore = (): void => {};
  const [project] =
    basename(origin) === ".env" ? listedProject(files, origin, ignore) : [projectAt(files, origin)];
  if (project === undefined) return [];
  const { services } = readProject(files, project, shell, { warn: ignore, onUnset: ignore });
  const definition = services.find(({ name }) => name === service);
  if (definition === undefined) return [];
  const variables = Object.entries(definition.environment().values);
  return [
    ...variables.map(([name, value]) => ({ name, value, nth: 1 })),
    ...argumentsOf(definition),
  ];
}

const variableOf = ({ name }: SecretReference): string => name.replace(/\W/g, "_");

type Referring = Parameters<typeof referencesIn>[0];
type Resolved = SecretReference & { readonly value: string | undefined };

/** The shell supplies what a file lacks, as on a machine that has only the failure file. */
function resolveReferences(scenario: Referring): Resolved[] {
  const sources = new Map<string, NamedValue[]>();
  const inFile = (file: string): NamedValue[] => getOrCreate(sources, file, () => valuesIn(file));
  const among = (values: readonly NamedValue[], reference: SecretReference): Resolved => {
    const found = values.find(({ name, nth }) => name === reference.name && nth === reference.nth);
    return { ...reference, value: found?.value ?? process.env[variableOf(reference)] };
  };
  return referencesIn(scenario).flatMap((reference) => {
    const { file, service, needs = [] } = reference;
    if (file === null || service === undefined)
      return among(file === null ? [] : inFile(file), reference);
    const envFile = join(file, "../.env");
    const parts = needs.map((name) => among(inFile(envFile), { file: envFile, name, nth: 1 }));
    const absent = parts.filter((part) => !inFile(envFile).some(({ name }) => name === part.name));
    const shell = Object.fromEntries(absent.map(({ name, value = "?" }) => [name, value]));
    const values = getOrCreate(sources, `${file}#${service} ${Object.keys(shell)}`, () =>
      orElse(() => valuesOfService(file, service, shell), []),
    );
    return [...parts, among(values, reference)];
  });
}

/** Asks for every value that the scenario refers to and that cannot be read. Null if there is none. */
export function lackOfSecrets(scenario: Referring): string | null {
  return lackAmong(resolveReferences(scenario));
}

function lackAmong(references: readonly Resolved[]): string | null {
  const lacking = references.filter(({ value }) => value === undefined);
  if (lacking.length === 0) return null;
  const names = lacking.map(({ name, file }) => (file === null ? name : `${name} in ${file}`));
  const example = [...new Set(lacking.map((one) => `${variableOf(one)}=...`))].join(" ");
  return `no value for ${[...new Set(names)].join(", ")}. Secrets are not stored with a scenario: restore them, or put ${example} before the command`;
}

/** The `.env` file that an application may load by itself. */
function ownEnvFile(path: string): string {
  const isTop =
    dirname(path) === path || [".env", ...BUILD_FILES].some((name) => existsSync(join(path, name)));
  return isTop ? join(path, ".env") : ownEnvFile(dirname(path));
}

/** Where two variables have the same text, the later one names it. */
function masksOf(
  values: readonly NamedValue[],
  textsOf: (one: NamedValue) => string[],
): MaskedTexts {
  return new Map(
    values.flatMap((one) =>
      textsOf(one)
        .flatMap(encodingsOf)
        .map((text) => [text, one.nth === 1 ? one.name : `${one.name} ${one.nth}`] as const),
    ),
  );
}

/** Numbers the different values of each name, as when two services each have a `GROUP_ID`. */
function numbered(values: readonly NamedValue[]): NamedValue[] {
  return values.map(({ name, value }) => {
    const distinct = new Set(values.flatMap((one) => (one.name === name ? one.value : [])));
    return { name, value, nth: [...distinct].indexOf(value) + 1 };
  });
}

/**
 * What a scenario spells out is in its failure file anyway, and has to mean the same to applications, clients
 * and faults. Paths and learned rules are left out, because they differ between runs of one scenario.
 */
function spelledOut(scenario: Scenario): string {
  const { apps, services, topics, producers, consumers, admin, faults, http } = scenario;
  const names = [...apps, ...services].map(({ name }) => name);
  const parts = [names, topics, producers, consumers, admin, faults, http];
  return JSON.stringify(replaceReferences(parts, () => ""));
}

export function readSecrets(scenario: Scenario): SecretValues {
  const { apps } = scenario;
  const references = resolveReferences(scenario);
  const referred = references.map((one) => ({ ...one, value: one.value ?? "" }));
  const envFiles = new Set([
    ...apps.map(({ module }) => ownEnvFile(resolve(module))),
    ...references.flatMap(({ file, service }) => (file && service ? resolve(file, "../.env") : [])),
  ]);
  const loaded = [...envFiles].flatMap(valuesIn);
  const credentials = masksOf(
    [...loaded, ...referred].map((one) => ({ ...one, nth: 1 })),
    ({ name, value }) => credentialsIn(name, value),
  );
  const values = new Map(referred.map((one) => [formatReference(one), one.value]));
  const lack = apps.some(({ envFile }) => envFile) ? NOT_READ : lackAmong(references);
  const all = numbered([...referred, ...loaded]).reverse();
  const spelled = spelledOut(scenario);
  const masked = masksOf(all, ({ name, value }) =>
    [
      ...partsOf(value).filter((part) => !COMMON_TEXT.test(part)),
      ...credentialsIn(name, value),
    ].filter((part) => !spelled.includes(part)),
  );
  const forms = new Map<string, string[]>();
  for (const { name, value } of all) {
    const own = partsOf(value).flatMap((part) => [part, ...encodingsOf(part)]);
    getOrCreate(forms, name, () => []).push(...own);
  }
  return { values, lack, masked, credentials, forms };
}
