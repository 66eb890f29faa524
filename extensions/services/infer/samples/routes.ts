/**
 * Guesses requests from the routes in a project's source: Spring, JAX-RS, NestJS, Express and Fastify.
 * A wrong guess does no harm, because only requests that succeed are kept.
 */
import type { ProjectFiles } from "../project-files.ts";
import { plausibleValue } from "./plausible-value.ts";
import { type Sample, sampleOf } from "./sample.ts";

const MAX_DEPTH = 4;
const ANNOTATION = /@[\w.]+(?:\((?:"(?:\\.|[^"\\])*"|\((?:[^()]|\([^()]*\))*\)|[^()"])*\))?/g;
const JAVA_FIELD = /^\s*(?!return\b|static\b)([\w.]+(?:<[^;=()]+>|\[\])?)\s+(\w+)\s*;/gm;
const COLLECTION = /^(?:(?:List|Set|Collection|Array)<(.+)>|(.+)\[\])$/;

/** Builds example values from the declarations of Java and TypeScript types. */
class Types {
  readonly #sources: readonly string[];

  constructor(sources: readonly string[]) {
    this.#sources = sources;
  }

  example(type: string, name: string, depth = 0): unknown {
    const [, generic, array] = COLLECTION.exec(type) ?? [];
    const element = generic ?? array;
    if (element !== undefined) return [this.example(element, name, depth + 1)];
    if (/^(Map<|any$|Object$|JsonNode$)/.test(type)) return { message: "sample" };
    const heading = new RegExp(
      `\\b(class|record|interface|enum|type)\\s+${type.replace(/.*\.|\W/g, "")}\\b`,
    );
    const source = this.#sources.find((text) => heading.test(text));
    if (source === undefined || depth > MAX_DEPTH) return plausibleValue(name, type);
    const declaration = source.slice(source.search(heading)).replace(ANNOTATION, "");
    if (declaration.startsWith("enum"))
      return /\{\s*(\w+)(?:\s*=\s*["'](.*?)["'])?/.exec(declaration)?.findLast(Boolean);
    return Object.fromEntries(
      fieldsOf(declaration).map(([field, own]) => [field, this.example(own, field, depth + 1)]),
    );
  }
}

/** Returns names with their types. */
function fieldsOf(declaration: string): [string, string][] {
  const [, components] = /^record[^(]*\(([^)]*)\)/.exec(declaration) ?? [];
  const body =
    components === undefined
      ? (declaration.split(/\n\}/)[0] as string)
      : components.replace(/,(?![^<]*>)|$/g, ";\n");
  const java = body.replace(/\b(private|public|protected|final) /g, "").matchAll(JAVA_FIELD);
  const typed = body.matchAll(
    /^\s*(?:(?:readonly|public|va[lr])\s+)*(\w+)[?!]?:\s*([\w.]+(?:<.+>|\[\])?)/gm,
  );
  return [
    ...[...java].map(([, type = "", name = ""]): [string, string] => [name, type]),
    ...[...typed].map(([, name = "", type = ""]): [string, string] => [name, type]),
  ];
}

const joined = (...parts: readonly string[]): string =>
  `/${parts.join("/")}`.replace(/\/+/g, "/").replace(/(?<=.)\/$/, "");
const quoted = (text = ""): string =>
  /["'`]([^"'`]*)["'`]/.exec(text.replace(/(consumes|produces)\s*=\s*"[^"]*"/g, ""))?.[1] ?? "";
const withParameters = (path: string): string =>
  path.replace(/\{(\w+)[^}]*\}|:(\w+)/g, (_, a?: string, b?: string) =>
    /id$/i.test(a ?? b ?? "") ? "1" : "sample",
  );

const HANDLER = /@(Post|Put|Get)(?:Mapping)?\b(\([^)]*\))?|@(POST|PUT)\b/g;
const SOURCE =
  /@(RequestBody|Body|RequestParam|QueryParam|Query)(\([^)]*\))?\s+(?:@\w+\s+|final\s+)*/;
const NAME_THEN_TYPE = /(\w+)\??:\s*([\w.<>[\]]+)/;
const TYPE_THEN_NAME = /([\w.]+(?:<[^>]*>+)?)\s+(\w+)/;
const PARAMETER = new RegExp(
  `${SOURCE.source}(?:${NAME_THEN_TYPE.source}|${TYPE_THEN_NAME.source})`,
  "g",
);

/** Spring, JAX-RS and NestJS declare routes with annotations. */
function annotatedRoutes(text: string, source: string, prefix: string, types: Types): Sample[] {
  const classAt = text.search(/^(export |public )?(final |open )?class /m);
  const base = quoted(
    /@(?:RequestMapping|Controller|Path)(\([^)]*\))/.exec(text.slice(0, classAt))?.[1],
  );
  return [...text.matchAll(HANDLER)].flatMap(({ 1: name, 2: values, 3: jaxRs, index }) => {
    const signature = text.slice(index).split(/\)[^(){};@]*\{\s*\n/)[0] as string;
    const query: string[] = [];
    const entity =
      jaxRs === undefined ? undefined : /\((?:@\w+\s+)?(\w+)\s+\w+$/.exec(signature)?.[1];
    let body = entity === undefined ? undefined : types.example(entity, "message");
    for (const [
      ,
      kind = "",
      given,
      tsName,
      tsType,
      type = tsType ?? "",
      own = tsName ?? "",
    ] of signature.matchAll(PARAMETER)) {
      const value = types.example(type, own);
      if (!kind.endsWith("Body")) query.push(`${quoted(given) || own}=${value}`);
      else body = quoted(given) === "" ? value : { ...(body as object), [quoted(given)]: value };
    }
    const path = joined(prefix, base, quoted(values ?? /@Path(\([^)]*\))/.exec(signature)?.[1]));
    const url = withParameters(path) + (query.length === 0 ? "" : `?${query.join("&")}`);
    const content = typeof body === "string" ? body : (JSON.stringify(body) ?? "");
    return sampleOf({ method: name ?? jaxRs ?? "", url, body: content }, source);
  });
}

/** The fields that any handler reads from a request's body. */
function bodyFields(sources: readonly string[]): string[] {
  const text = sources.join("\n");
  const destructured = [
    ...text.matchAll(/\{([\w\s,:=]+)\}(?::[^=;]+)?\s*=\s*(?:\w+\.)+body\b/g),
  ].flatMap(([, names = ""]) => names.split(","));
  const read = [...text.matchAll(/\b(?:req|request)\.body\??\.(\w+)/g)].map(
    ([, name = ""]) => name,
  );
  return [...new Set([...destructured, ...read].flatMap((one) => /\w+/.exec(one) ?? []))];
}

const CALLED_ROUTE =
  /\b(\w*(?:app|rout|server|fastify)\w*)\s*\.(post|put|get)\(\s*["'`](\/[^"'`]*)["'`]/gi;
const CHAINED_ROUTE = /\.route\(([^)]*)\)(?:\s*\.get\([^)]*\))?\s*\.(post|put)\(/g;
/** For a handler that passes the whole body on. */
const USUAL_FIELDS = ["id", "key", "value", "message", "name"];
/** With more prefixes, there are too many pairs to try. */
const MOST_NESTED_MOUNTS = 3;

/** Express mounts routers under prefixes that are declared elsewhere, so each prefix is tried. */
function calledRoutes(text: string, source: string, sources: readonly string[]): Sample[] {
  const mounts = [
    ...sources
      .join("\n")
      .matchAll(/\.use\(\s*["'`](\/[^"'`]*)["'`]\s*,|prefix:\s*["'`](\/[^"'`]*)/g),
  ];
  const own = [...new Set(mounts.map(([, a, b]) => a ?? b ?? ""))];
  const nested = own.flatMap((outer) =>
    own.flatMap((inner) => (inner === outer ? [] : outer + inner)),
  );
  const mounted = own.length <= MOST_NESTED_MOUNTS ? [...own, ...nested] : own;
  // Rewrite `router.route("/a").post(` as `router.post("/a"`.
  const calls = text.replace(CHAINED_ROUTE, ".$2($1,");
  const routes = [...calls.matchAll(CALLED_ROUTE)];
  return routes.flatMap(({ 1: owner = "", 2: method = "", 3: path = "", index }, i) => {
    const inline = bodyFields([calls.slice(index, routes[i + 1]?.index)]);
    const names = inline.length > 0 ? inline : bodyFields(sources);
    const fields =
      names.length > 0
        ? names.map((name) => [name, plausibleValue(name)])
        : USUAL_FIELDS.map((name) => [name, "{{id}}"]);
    const body = method === "get" ? "" : JSON.stringify(Object.fromEntries(fields));
    const prefixes = /rout|fastify/i.test(owner) ? [...mounted, ""] : [""];
    return [...new Set(prefixes)].flatMap((prefix) =>
      sampleOf({ method, url: withParameters(joined(prefix, path)), body }, source),
    );
  });
}

export function routeSamples(files: ProjectFiles, folder: string): Sample[] {
  const code = /\.(java|kt|[cm]?[jt]s)$/;
  const paths = files.matching(code, folder);
  const sources = paths.map((path) => files.text(path));
  const types = new Types([...sources, ...files.matching(code).map((path) => files.text(path))]);
  const settings = [
    ...sources,
    ...files.matching(/application\.(properties|ya?ml)$/, folder).map((path) => files.text(path)),
  ];
  const [, prefix = ""] =
    /(?:context-path\s*[:=]\s*|setGlobalPrefix\(\s*)["']?([\w/-]+)/.exec(settings.join("\n")) ?? [];
  return paths.flatMap((path, i) => {
    const text = sources[i] as string;
    const isAnnotated = /@(RestController|Controller|Path)\b/.test(text);
    return isAnnotated
      ? annotatedRoutes(text, path, prefix, types)
      : calledRoutes(text, path, sources);
  });
}
