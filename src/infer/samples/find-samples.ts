/** Collects a project's sample requests and records. */
import { posix } from "node:path";
import { parseDocument } from "yaml";
import { unknownPlaceholder } from "../../scenario/http-schema.ts";
import { jsonOf, objectOf, type ProjectFiles } from "../project-files.ts";
import { httpFileSamples, postmanSamples } from "./collections.ts";
import { curlSamples } from "./curl.ts";
import { openApiSamples } from "./openapi.ts";
import { routeSamples } from "./routes.ts";
import type { Sample } from "./sample.ts";

/** A GET request is tried only if its path suggests that it has an effect. */
const ACTION = /send|publish|produce|emit|push|trigger|create|message|event/i;
const MAX_SAMPLES = 16;

function documentSamples(files: ProjectFiles, path: string): Sample[] {
  const text = files.text(path);
  if (/schema\.(get)?postman\.com/.test(text)) return postmanSamples(jsonOf(text), path);
  if (!/^[\s{]*"?(openapi|swagger)"?\s*:/m.test(text)) return [];
  const document = parseDocument(text);
  return document.errors.length > 0 ? [] : openApiSamples(objectOf(document.toJS()), path);
}

/** What the authors wrote comes before what is guessed from the source of the modules in `folders`. */
export function findSamples(files: ProjectFiles, folders: readonly string[]): Sample[] {
  const named = (path: string, name: string): string =>
    files.text(posix.join(posix.dirname(path), name));
  const samples = [
    ...files.paths
      .filter((path) => /\.(http|rest)$/.test(path))
      .flatMap((path) => httpFileSamples(files.text(path), path)),
    ...files
      .matching(/\.(md|adoc|txt|sh)$|Makefile$/)
      .flatMap((path) => curlSamples(files.text(path), path, (name) => named(path, name))),
    ...files.matching(/\.(json|ya?ml)$/).flatMap((path) => documentSamples(files, path)),
  ];
  const guessed = [...new Set(folders)].flatMap((folder) => routeSamples(files, folder));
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

/** The JSON values that the project's documents show near the name of a topic. */
export function findRecordSamples(files: ProjectFiles, topic: string): string[] {
  return files.matching(/\.(md|adoc|txt|sh)$/).flatMap((path) => {
    const text = files.text(path);
    const after = text
      .split(topic)
      .slice(1)
      .map((part) => part.slice(0, 1_000));
    const objects = after.flatMap((part) => /\{(?:[^{}]|\{[^{}]*\})*\}/.exec(part) ?? []);
    return objects.filter((one) => jsonOf(one) !== undefined).slice(0, 1);
  });
}
