/** Collects a project's sample requests and records. */
import { posix } from "node:path";
import { parseDocument } from "yaml";
import { unknownPlaceholder } from "../../../../src/scenario/applications/http-schema.ts";
import { jsonOf } from "../../../../src/util/or-else.ts";
import { withEnvFile } from "../../../settings-files/containers/env-file.ts";
import { isCredential } from "../../secrets/named-values.ts";
import { concealedSample } from "../conceal.ts";
import { objectOf, type ProjectFiles } from "../project-files.ts";
import { httpFileSamples, postmanSamples } from "./collections.ts";
import { curlSamples } from "./curl.ts";
import { openApiSamples } from "./openapi.ts";
import { pythonAndGoRouteSamples } from "./python-go-routes.ts";
import { routeSamples } from "./routes.ts";
import type { Sample } from "./sample.ts";

/** A GET request is tried only if its path suggests that it has an effect. */
const ACTION = /send|publish|produce|emit|push|trigger|create|message|event/i;
const MAX_SAMPLES = 16;
const MAX_PER_FILE = 100;
const HTTP_FILE = /\.(http|rest)$/;
const DATA_FILE = /\.(json|ya?ml)$/;
const HTTP_ENVIRONMENTS = ["http-client.env.json", "http-client.private.env.json"];

function documentSamples(files: ProjectFiles, path: string): Sample[] {
  const text = files.text(path);
  if (/schema\.(get)?postman\.com/.test(text)) return postmanSamples(jsonOf(text), path);
  if (!/^[\s{]*"?(openapi|swagger)"?\s*:/m.test(text)) return [];
  const document = parseDocument(text);
  if (document.errors.length > 0) return [];
  // Aliases share their values, and examples are built to a limited depth.
  return openApiSamples(objectOf(document.toJS({ maxAliasCount: -1 })), path);
}

/** The variables of `.env`, and of the first environment of each of the editor's files. */
function httpEnvironment(read: (name: string) => string): Map<string, string> {
  const environments = HTTP_ENVIRONMENTS.map((name) => objectOf(jsonOf(read(name))));
  const [chosen = ""] = environments.flatMap(Object.keys).filter((name) => name !== "$shared");
  const layers = environments.flatMap((one) => [one["$shared"], one[chosen]]).map(objectOf);
  const all = Object.assign({}, withEnvFile(read(".env"), {}), ...layers);
  return new Map(Object.entries(all).map(([name, value]) => [name, String(value)]));
}

/** The requests that a file shows, with references in place of their credentials. */
function samplesIn(files: ProjectFiles, path: string): Sample[] {
  const companions: string[] = [];
  const read = (name: string): string => {
    companions.push(posix.join(posix.dirname(path), name));
    return files.text(companions.at(-1) as string);
  };
  let samples: Sample[];
  if (HTTP_FILE.test(path))
    samples = httpFileSamples(files.text(path), path, httpEnvironment(read), read);
  else if (DATA_FILE.test(path)) samples = documentSamples(files, path);
  else samples = curlSamples(files.text(path), path, read);
  return samples.slice(0, MAX_PER_FILE).map((one) => concealedSample(files, one, companions));
}

/** Documented requests come before those that are guessed from the source of the modules in `folders`. */
export function findSamples(files: ProjectFiles, folders: readonly string[]): Sample[] {
  const samples = [
    ...files.paths.filter((path) => HTTP_FILE.test(path)),
    ...files.matching(/\.(md|adoc|txt|sh)$|Makefile$/),
    ...files.matching(DATA_FILE),
  ].flatMap((path) => samplesIn(files, path));
  const guessed = [...new Set(folders)].flatMap((folder) => [
    ...routeSamples(files, folder),
    ...pythonAndGoRouteSamples(files, folder),
  ]);
  return [samples, guessed].flatMap((some) => {
    const useful = some.filter(
      (one) =>
        (one.method !== "get" || ACTION.test(one.path)) && unknownPlaceholder(one) === undefined,
    );
    const routeOf = ({ method, path, port }: Sample): string =>
      `${method} ${port} ${path.replace(/\?.*/, "")}`;
    const distinct = useful.filter(
      (sample, i) => useful.findIndex((one) => routeOf(one) === routeOf(sample)) === i,
    );
    return distinct
      .sort((a, b) => Number(b.method === "post") - Number(a.method === "post"))
      .slice(0, MAX_SAMPLES / 2);
  });
}

/** A record is stored and shown as it is, so it cannot refer to a secret. */
function withoutCredentials(json: string): string {
  return json.replace(
    /"([\w-]+)"\s*:\s*"((?:\\.|[^"\\])*)"/g,
    (field, name: string, value: string) =>
      isCredential(name, value) ? `"${name}": "sample"` : field,
  );
}

/** The JSON values that the project's documents show near the name of a topic. */
export function findRecordSamples(files: ProjectFiles, topic: string): string[] {
  return files.matching(/\.(md|adoc|txt|sh)$/).flatMap((path) => {
    const text = files.text(path);
    const after = text
      .split(topic)
      .slice(1)
      .map((part) => part.slice(0, 1_000));
    const objects = after.flatMap((part) => /\{(?:[^{}]|\{[^{}]*\})*\}/.exec(part) ?? []);
    return objects
      .filter((one) => jsonOf(one) !== undefined)
      .slice(0, 1)
      .map(withoutCredentials);
  });
}
