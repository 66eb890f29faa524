/** Guesses requests from the routes of FastAPI, Flask and Go's routers, and from their types. */
import type { ProjectFiles } from "../project-files.ts";
import { plausibleValue } from "./plausible-value.ts";
import { type Sample, sampleOf } from "./sample.ts";

const MAX_DEPTH = 3;
const DECORATOR =
  /^@\w+\.(post|put|route)\(\s*["']([^"']*)["'](.*?)\bdef \w+\((.*?)\)\s*(?:->[^:]*)?:$/ms;
const PYTHON_PREFIX = /prefix *= *["'](\/[^"']*)/g;
const PYTHON_FIELD = /(?:(?<=[\w)])\[|(?<!environ)\.get\()["']([a-z]\w*)["']/g;
const FORM_FIELD = /request\.form(?:\[|\.get\()["'](\w+)["']/g;
const FORM_TYPE = ["Content-Type", "application/x-www-form-urlencoded"] as const;
const GO_ROUTE = /\.(POST|Post|PUT|Put|HandleFunc)\(\s*"(?:(POST|PUT) )?(\/[^"]*|)"/g;
const GO_PREFIX = /\.(?:Group|Route|PathPrefix)\(\s*"(\/[^"]*)"/g;
const GO_DECODED = /(?:Decode|Bind\w*|BodyParser)\(&?(\w+)\)/g;

/** Returns the names and types of a type's fields, or null if the project does not declare it. */
type FieldsOf = (type: string) => (readonly [name: string, type: string])[] | null;

function exampleOf(name: string, type: string, fieldsOf: FieldsOf, depth = 0): unknown {
  const [, element] = /^(?:\[\]\*?|[lL]ist\[)([\w.]+)/.exec(type) ?? [];
  if (element !== undefined) return [exampleOf(name, element, fieldsOf, depth)];
  const plain = /(?:Optional\[|\*)?(?:\w+\.)?(\w+)/.exec(type)?.[1] ?? "";
  const fields = depth < MAX_DEPTH ? fieldsOf(plain) : null;
  if (fields !== null)
    return Object.fromEntries(
      fields.map(([key, one]) => [key, exampleOf(key, one, fieldsOf, depth + 1)]),
    );
  const known = plain
    .replace(/^u?(int|float)\d*$|^Decimal$/, "number")
    .replace(/^(Time|datetime)$/, "instant");
  return /^dict$/i.test(plain) ? { id: "sample" } : plausibleValue(name, known);
}

/** Routers are mounted under prefixes that are declared elsewhere, so each is tried, and each pair. */
function mounted(path: string, prefixes: readonly string[]): string[] {
  const pairs = prefixes.flatMap((outer) =>
    prefixes.flatMap((inner) => (inner === outer ? [] : outer + inner)),
  );
  const all = ["", ...prefixes, ...(prefixes.length > 3 ? [] : pairs)];
  return [...new Set(all)].map((prefix) =>
    `${prefix}${path}`.replace(/\{[^}]*\}|<[^>]*>|:\w+/g, "{{integer}}"),
  );
}

const captured = (text: string, form: RegExp): string[] => [
  ...new Set([...text.matchAll(form)].map(([, one = ""]) => one)),
];

function pythonRoutes(text: string, source: string, all: string): Sample[] {
  const fieldsOf: FieldsOf = (type) => {
    const [, base = "", body] =
      new RegExp(`^class ${type}\\((\\w*).*:\\n((?:[ \\t].*\\n?|\\n)*)`, "m").exec(all) ?? [];
    if (body === undefined || base === "str" || base.endsWith("Enum")) return null;
    const own = [...body.matchAll(/^(?: {2,4}|\t)(\w+) *: *(.+)/gm)].map(
      ([, name = "", one = ""]) => [name, one] as const,
    );
    return [...((base !== type && fieldsOf(base)) || []), ...own];
  };
  // A router that states its prefix needs no other, unless it is mounted under one too.
  const own = captured(text, /(?:APIRouter|Blueprint)\([^)]*prefix *= *["'](\/[^"']*)/g);
  const outer = captured(
    all,
    /(?:include_router|register_blueprint)\([^)]*prefix *= *["'](\/[^"']*)/g,
  );
  const prefixes = own.length > 0 ? [...own, ...outer] : captured(all, PYTHON_PREFIX);
  return text.split(/(?<=\n\n)(?=\S)|^(?=@\w+\.\w+\(\s*["'])/m).flatMap((code) => {
    const [, verb, path = "", options = "", parameters = ""] = DECORATOR.exec(code) ?? [];
    const method = verb === "route" ? /POST|PUT/.exec(options)?.[0] : verb;
    if (method === undefined) return [];
    const typed = [...parameters.matchAll(/(\w+) *: *(\w+)(?=\s*(?:,|$|= *Query\())/g)];
    const model = typed.find(([, , type = ""]) => type === "dict" || fieldsOf(type) !== null)?.[2];
    // A handler that names no field passes the request on to another function.
    const scope = captured(code, PYTHON_FIELD).length > 0 ? code : text;
    const valuesOf = (form: RegExp) =>
      Object.fromEntries(captured(scope, form).map((name) => [name, plausibleValue(name)]));
    const form = Object.entries(valuesOf(FORM_FIELD)).map((pair) => pair.join("="));
    if (model === undefined && form.length > 0)
      return mounted(path, prefixes).flatMap((url) =>
        sampleOf({ method, url, headers: [FORM_TYPE], body: form.join("&") }, source),
      );
    const body =
      model === undefined
        ? { id: "sample", ...valuesOf(PYTHON_FIELD) }
        : exampleOf("", model, fieldsOf);
    const query = typed
      .filter(
        ([, name, type = ""]) => /^(str|int|float)$/.test(type) && !path.includes(`{${name}}`),
      )
      .map(([, name = "", type]) => `${name}=${plausibleValue(name, type)}`)
      .join("&");
    const content = query !== "" && model === undefined ? "" : JSON.stringify(body);
    return mounted(path, prefixes).flatMap((url) =>
      sampleOf({ method, url: query === "" ? url : `${url}?${query}`, body: content }, source),
    );
  });
}

/** Handlers are often declared far from their routes, so the decoded type that a path names is preferred. */
function goRoutes(text: string, source: string, all: string): Sample[] {
  const fieldsOf: FieldsOf = (type) => {
    const body = new RegExp(`^type ${type} struct \\{([^}]*)`, "m").exec(all)?.[1];
    const fields = body?.matchAll(/^\s*([A-Z]\w*)[ \t]+(\S+)(?:.*json:"(\w+))?/gm);
    return fields === undefined
      ? null
      : [...fields].map(([, name = "", one = "", tag]) => [tag ?? name, one] as const);
  };
  const types = captured(all, GO_DECODED).flatMap((variable) =>
    captured(
      all,
      new RegExp(`\\b${variable} (?::= (?:new\\(|&)?)?(?:\\w+\\.)?([A-Z]\\w*)`, "g"),
    ).filter(fieldsOf),
  );
  return [...text.matchAll(GO_ROUTE)].flatMap(([, verb = "", stated, path = ""]) => {
    const word = /([a-z]+?)s?\W*$/i.exec(path)?.[1]?.toLowerCase() ?? "";
    const type = types.find((one) => one.toLowerCase().includes(word)) ?? types[0];
    const body = JSON.stringify(
      type === undefined ? { id: "sample" } : exampleOf("", type, fieldsOf),
    );
    const method = stated ?? (verb === "HandleFunc" ? "post" : verb);
    return mounted(path, captured(all, GO_PREFIX)).flatMap((url) =>
      sampleOf({ method, url, body }, source),
    );
  });
}

export function pythonAndGoRouteSamples(files: ProjectFiles, folder: string): Sample[] {
  const languages = [
    [/\.py$/, pythonRoutes],
    [/(?<!_test)\.go$/, goRoutes],
  ] as const;
  return languages.flatMap(([extension, routesIn]) => {
    const paths = files.matching(extension, folder);
    const all = paths.map((path) => files.text(path)).join("\n");
    return paths.flatMap((path) => routesIn(files.text(path), path, all));
  });
}
