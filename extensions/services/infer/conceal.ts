/** Replaces the private values that were found in a project with references to where they are. */

import { posix } from "node:path";
import { formatReference } from "../../../src/scenario/applications/secret-references.ts";
import { isCredential, type NamedValue, namedValues } from "../secrets/named-values.ts";
import { type ComposeService, type Environment, envFile } from "./compose.ts";
import type { ProjectFiles } from "./project-files.ts";
import type { RunnableModule } from "./runnable-module.ts";
import type { Sample } from "./samples/sample.ts";

interface Located extends NamedValue {
  readonly file: string;
}

/** A shorter value would also match by coincidence. */
const SHORTEST_PART = 4;
/** An option without its value, such as `--api-key`, or nothing. */
const OPTION_NAME = /^(-[a-zA-Z]|--[a-z-]*=?)?$/;
/** Headers that describe a request, and never grant access. */
const PLAIN_HEADER = /^(content-|accept|cache-control|origin|referer)|idempoten|request-id/i;

function locatedIn(files: ProjectFiles, paths: readonly string[]): Located[] {
  return [...new Set(paths)].flatMap((file) =>
    namedValues(file, files.text(file)).map((one) => ({ ...one, file })),
  );
}

/** Never replaces a part of a placeholder. With `wholeWords`, it also spares the names of fields. */
function withReferences(text: string, secrets: readonly Located[], wholeWords = true): string {
  const usable = secrets
    .filter(({ value }) => value.length >= SHORTEST_PART && !value.includes("{{"))
    .sort((a, b) => b.value.length - a.value.length);
  if (usable.length === 0) return text;
  const values = usable.map(({ value }) => value.replace(/[^\w\s]/g, "\\$&")).join("|");
  const sought = wholeWords ? `(?<![a-zA-Z0-9])(?:${values})(?![a-zA-Z0-9=]|" *:)` : values;
  const pattern = new RegExp(`\\{\\{[^{}]*\\}\\}|${sought}`, "g");
  return text.replace(pattern, (found) => {
    const secret = usable.find(({ value }) => value === found);
    return secret === undefined ? found : formatReference(secret);
  });
}

/** Refers to every value of the environment files at `paths`, and then to those of a Compose service. */
export function concealedEnvironment(
  files: ProjectFiles,
  paths: readonly string[],
  service: ComposeService | undefined,
): Environment {
  const entries = paths.flatMap((file) =>
    Object.entries(envFile(files, file)).map(([name, value]) => [
      name,
      value && formatReference({ file, name, nth: 1 }),
    ]),
  );
  return { ...Object.fromEntries(entries), ...(service && concealedService(files, service)) };
}

/** The values in a Compose project's environment files, and those of them that its files interpolate. */
function valuesOf(
  files: ProjectFiles,
  service: ComposeService,
): { readonly own: Located[]; readonly interpolated: Located[] } {
  const own = locatedIn(
    files,
    service.sources.filter((path) => !/\.ya?ml$/.test(path)),
  );
  const texts = service.sources.map((path) => files.text(path)).join("\n");
  const variables = new Set([...texts.matchAll(/\$\{?(\w+)/g)].map(([, name]) => name));
  const interpolated = own.filter(
    ({ file, name, value }) =>
      file === posix.join(service.origin, "../.env") && variables.has(name) && value !== "",
  );
  return { own, interpolated };
}

/** Refers to the arguments that Compose gives a program. Only `args` can hold references. */
export function concealedStart(
  files: ProjectFiles,
  { command = [], args = [], folder }: RunnableModule,
  service: ComposeService | undefined,
): Pick<RunnableModule, "command" | "args"> {
  const secrets = service?.build?.isOverridden ? valuesOf(files, service).interpolated : [];
  const words = [...command, ...args].map((word, i, all) => {
    if (i === 0 && command.length > 0) return word;
    const isProgram =
      i < command.length && (all[i - 1] === "-m" || files.has(posix.join(folder, word)));
    const stated = service?.words.find(({ value }) => value === word);
    const partly = withReferences(word, secrets, false);
    const isPublic = OPTION_NAME.test(partly.replace(/\{\{secret [^}]*\}\}$/, ""));
    if (service === undefined || stated === undefined || isProgram || isPublic) return partly;
    // A variable that is missing would also shift the words after it.
    const needs = secrets
      .filter((part) => service.words.some(({ value }) => value.includes(part.value)))
      .map(({ name }) => name);
    return formatReference({ ...stated, file: service.origin, service: service.name, needs });
  });
  const changed = command.findIndex((word, i) => word !== words[i]);
  const end = changed < 0 ? command.length : changed;
  return {
    ...(end > 0 && { command: words.slice(0, end) }),
    ...(end < words.length && { args: words.slice(end) }),
  };
}

/** A value from an environment file refers to that file, so that a machine without it asks for the value. */
function concealedService(files: ProjectFiles, service: ComposeService): Environment {
  const { own, interpolated } = valuesOf(files, service);
  const entries = Object.entries(service.env).map(([name, value]) => {
    const direct = own.find((found) => found.name === name && found.value === value);
    const needs = interpolated
      .filter((part) => value.includes(part.value))
      .map((part) => part.name);
    const inCompose = { file: service.origin, service: service.name, name, nth: 1, needs };
    return [name, value && formatReference(direct ?? inCompose)];
  });
  return Object.fromEntries(entries);
}

/** `companions` are the files that its variables and body may have come from. */
export function concealedSample(
  files: ProjectFiles,
  sample: Sample,
  companions: readonly string[],
): Sample {
  const all = locatedIn(files, [...companions, sample.source]);
  const secrets = all.filter(
    ({ file, name, value }) => isCredential(name, value) || /private|(^|\/)\.env$/.test(file),
  );
  const headers = Object.entries(sample.headers).flatMap(([name, value]) => {
    const isPrivate =
      isCredential(name, value) || (!PLAIN_HEADER.test(name) && /\S{16}/.test(value));
    if (!isPrivate || value.includes("{{")) return [[name, withReferences(value, secrets)]];
    const [, scheme = "", token] = /^((?:Bearer|Basic|Token) +)?(.*)/i.exec(value) ?? [];
    const whole = all.find((one) => one.value === value);
    if (whole !== undefined) return [[name, formatReference(whole)]];
    const part = all.find((one) => one.value === token);
    return part === undefined ? [] : [[name, scheme + formatReference(part)]];
  });
  return {
    ...sample,
    path: withReferences(sample.path, secrets),
    headers: Object.fromEntries(headers),
    body: withReferences(sample.body, secrets),
  };
}
