/** Builds sample requests from an OpenAPI or Swagger document, using its examples where it has them. */
import { type Json, listOf, objectOf } from "../project-files.ts";
import { plausibleValue } from "./plausible-value.ts";
import { type Sample, sampleOf } from "./sample.ts";

/** Schemas may be recursive. */
const MAX_DEPTH = 6;

class Document {
  readonly #root: Json;

  constructor(root: Json) {
    this.#root = root;
  }

  resolved(value: unknown): Json {
    const { $ref } = objectOf(value);
    if (typeof $ref !== "string") return objectOf(value);
    return objectOf(
      $ref
        .split("/")
        .slice(1)
        .reduce((part: unknown, name) => objectOf(part)[name], this.#root),
    );
  }

  /** `holder` is a schema, or a parameter or media type that has one. */
  example(holder: unknown, name: string, depth = 0): unknown {
    const fields = this.resolved(holder);
    const { schema, properties, items, allOf, oneOf, anyOf, type, format, examples } = fields;
    const named = Array.isArray(examples)
      ? examples[0]
      : this.resolved(Object.values(objectOf(examples))[0])["value"];
    const given = fields["example"] ?? named ?? fields["default"] ?? listOf(fields["enum"])[0];
    if (given !== undefined || depth > MAX_DEPTH) return given;
    const inner = schema ?? listOf(oneOf ?? anyOf)[0];
    if (inner !== undefined) return this.example(inner, name, depth + 1);
    if (allOf !== undefined)
      return Object.assign({}, ...listOf(allOf).map((part) => this.example(part, name, depth + 1)));
    if (items !== undefined) return listOf(this.example(items, name, depth + 1));
    if (properties === undefined && type !== "object") {
      return (
        fields["minimum"] ??
        plausibleValue(name, String(type === "string" ? (format ?? type) : (type ?? "")))
      );
    }
    const written = Object.entries(objectOf(properties)).filter(
      ([, one]) => this.resolved(one)["readOnly"] !== true,
    );
    return Object.fromEntries(
      written.map(([key, one]) => [key, this.example(one, key, depth + 1)]),
    );
  }
}

export function openApiSamples(root: Json, source: string): Sample[] {
  const document = new Document(root);
  const base = String(
    objectOf(listOf(root["servers"])[0])["url"] ?? root["basePath"] ?? "",
  ).replace(/\/$/, "");
  return Object.entries(objectOf(root["paths"])).flatMap(([template, item]) =>
    ["post", "put", "patch"].flatMap((method) => {
      const operation = objectOf(item)[method];
      if (operation === undefined) return [];
      const { parameters, requestBody } = objectOf(operation);
      const all = [...listOf(objectOf(item)["parameters"]), ...listOf(parameters)].map((one) =>
        document.resolved(one),
      );
      const required = (place: string): [string, string][] =>
        all
          .filter((one) => one["in"] === place && one["required"] === true)
          .map((one) => [String(one["name"]), String(document.example(one, String(one["name"])))]);
      const path = required("path").reduce(
        (text, [name, value]) => text.replace(`{${name}}`, value),
        template,
      );
      const query = required("query")
        .map((pair) => pair.join("="))
        .join("&");
      const media =
        objectOf(document.resolved(requestBody)["content"])["application/json"] ??
        all.find((one) => one["in"] === "body");
      const body = media === undefined ? "" : JSON.stringify(document.example(media, ""));
      const url = `${base}${path}${query === "" ? "" : `?${query}`}`;
      return sampleOf({ method, url, headers: required("header"), body }, source);
    }),
  );
}
