/**
 * The routes of a schema registry that Confluent's and Apicurio's serializers use. It stores schemas as text,
 * and considers any two compatible.
 */

import { orElse } from "../../../../src/util/or-else.ts";
import type { SchemaSource } from "../schemas/codec.ts";

export interface RegistryResponse {
  readonly status: number;
  /** Text is sent as it is, and anything else as JSON. */
  readonly body: unknown;
}

interface Schema {
  readonly id: number;
  readonly schema: string;
  readonly schemaType: string;
  readonly references: unknown;
}

/** Confluent's references name a subject, and Apicurio's an artifact. */
interface Reference {
  readonly name: string;
  readonly subject?: string;
  readonly groupId?: string;
  readonly artifactId?: string;
  readonly version: number | string;
}

export interface RegistryRequest {
  readonly method: string;
  readonly headers: { readonly [name: string]: string };
  readonly body: string;
}

const ok = (body: unknown): RegistryResponse => ({ status: 200, body });
const notFound = (code: number, message: string): RegistryResponse => ({
  status: 404,
  body: { error_code: code, message },
});
const NO_SUBJECT = notFound(40401, "Subject not found");
const NO_SCHEMA = notFound(40403, "Schema not found");

function jsonOf(text: string): { readonly [name: string]: unknown } {
  return orElse(() => JSON.parse(text) ?? {}, {});
}

/** Schemas that differ only in whitespace are the same. */
const canonical = (schema: string): string => schema.replace(/\s+/g, "");

export class SchemaRegistry {
  readonly #schemas: Schema[] = [];
  /** The versions of each subject, oldest first. */
  readonly #subjects = new Map<string, Schema[]>();
  readonly #serialized: (id: number) => string | undefined;

  /** `serialized` returns the descriptor of a Protobuf schema, for clients that cannot parse its text. */
  constructor(serialized: (id: number) => string | undefined = () => undefined) {
    this.#serialized = serialized;
  }

  /** Registers a schema after those that it imports, and returns its ID. */
  add(subject: string, { imports, ...fields }: SchemaSource): number {
    const references = [...imports].map(([name, source]) => {
      const id = this.add(name, source);
      return { name, subject: name, version: this.#numberOf(name, this.#schemas[id - 1]) };
    });
    return this.#register(subject, { ...fields, references }).id;
  }

  has(id: number): boolean {
    return this.#schemas[id - 1] !== undefined;
  }

  /** Throws if the schema, or one that it refers to, is unknown. */
  sourceOf(id: number): SchemaSource {
    const found = this.#schemas[id - 1];
    if (found === undefined) throw new Error(`no schema has the ID ${id}`);
    const { schema, schemaType, references } = found;
    const imports = ((references ?? []) as Reference[]).map(
      ({ name, subject, groupId, artifactId, version }) => {
        const other = this.#version(
          subject ?? `${groupId ?? "default"}/${artifactId}`,
          String(version),
        );
        return [name, this.sourceOf(other?.id ?? 0)] as const;
      },
    );
    return { schema, schemaType, imports: new Map(imports) };
  }

  /** Returns null for a route that it does not have. */
  respond(url: string, request: RegistryRequest): RegistryResponse | null {
    const response = this.#route(url, request);
    const { id, schema, schemaType } = (response?.body ?? {}) as Schema;
    if (schemaType !== "PROTOBUF" || !/[?&]format=serialized/.test(url)) return response;
    return ok({
      ...(response?.body as Schema),
      schema: orElse(() => this.#serialized(id), schema) ?? schema,
    });
  }

  #route(url: string, request: RegistryRequest): RegistryResponse | null {
    const segments = url
      .replace(/\?.*/, "")
      .split("/")
      .filter(Boolean)
      .map((part) => orElse(() => decodeURIComponent(part), part));
    if (segments[0] !== "apis") return this.#confluent(segments, request);
    const [, api, version, ...rest] = segments;
    return api === "ccompat"
      ? this.#confluent(rest, request)
      : this.#apicurio(rest, request, version === "v3");
  }

  #find(schema: string): Schema | undefined {
    return this.#schemas.find((one) => canonical(one.schema) === canonical(schema));
  }

  #register(subject: string, fields: Omit<Schema, "id">): Schema {
    const schema = this.#find(fields.schema) ?? { ...fields, id: this.#schemas.length + 1 };
    this.#schemas[schema.id - 1] = schema;
    const versions = this.#subjects.get(subject) ?? [];
    if (!versions.includes(schema)) this.#subjects.set(subject, [...versions, schema]);
    return schema;
  }

  #version(subject: string, version: string): Schema | undefined {
    const versions = this.#subjects.get(subject);
    return versions?.at(/^[1-9]\d*$/.test(version) ? Number(version) - 1 : -1);
  }

  #numberOf(subject: string, schema: Schema | undefined): number {
    return schema === undefined ? 0 : (this.#subjects.get(subject)?.indexOf(schema) ?? -1) + 1;
  }

  #confluent(
    segments: readonly string[],
    { method, body }: RegistryRequest,
  ): RegistryResponse | null {
    const [root, subject, third, version, fifth] = segments;
    const sent = jsonOf(body);
    if (root === "config") return ok(method === "GET" ? { compatibilityLevel: "BACKWARD" } : sent);
    // Without an association, newer clients name a subject after its topic.
    if (root === "associations" && method === "GET") return ok([]);
    if (root === "compatibility") return ok({ is_compatible: true });
    if (root === "schemas" && subject === "ids") {
      const schema = this.#schemas[Number(third) - 1];
      if (schema === undefined) return NO_SCHEMA;
      if (version !== "versions") return ok(schema);
      const uses = [...this.#subjects.keys()].map((one) => ({
        subject: one,
        version: this.#numberOf(one, schema),
      }));
      return ok(uses.filter((use) => use.version > 0));
    }
    if (root !== "subjects") return null;
    if (subject === undefined) return ok([...this.#subjects.keys()]);
    const described = (schema: Schema | undefined): RegistryResponse => {
      const number = this.#numberOf(subject, schema);
      return number === 0 ? NO_SCHEMA : ok({ subject, version: number, ...schema });
    };
    if (method === "POST" && third === "versions") {
      const { schema, schemaType = "AVRO", references = [] } = sent;
      if (typeof schema !== "string")
        return { status: 422, body: { error_code: 42201, message: "Invalid schema" } };
      return described(
        this.#register(subject, { schema, schemaType: String(schemaType), references }),
      );
    }
    const versions = this.#subjects.get(subject);
    if (versions === undefined) return NO_SUBJECT;
    if (method === "POST") return described(this.#find(String(sent["schema"])));
    if (method !== "GET" || third !== "versions") return null;
    if (version === undefined) return ok(versions.map((_, i) => i + 1));
    const schema = this.#version(subject, version);
    return fifth === "schema" && schema !== undefined ? ok(schema.schema) : described(schema);
  }

  #apicurio(
    segments: readonly string[],
    request: RegistryRequest,
    isV3: boolean,
  ): RegistryResponse | null {
    const [root, groupId = "", third, artifactId, ...rest] = segments;
    if (root === "ids" && groupId !== "contentHashes") {
      const schema = this.#schemas[Number(third) - 1];
      if (schema === undefined) return NO_SCHEMA;
      return ok(artifactId === "references" ? schema.references : schema.schema);
    }
    if (root !== "groups" || third !== "artifacts") return null;
    const metadata = (id: string, schema: Schema | undefined): object => {
      const version = String(this.#numberOf(`${groupId}/${id}`, schema));
      const type = schema?.schemaType;
      const names = isV3 ? { artifactId: id, artifactType: type } : { id, type };
      return {
        groupId,
        ...names,
        version,
        globalId: schema?.id,
        contentId: schema?.id,
        state: "ENABLED",
      };
    };
    if (artifactId === undefined) {
      if (request.method !== "POST") return null;
      const { id, ...fields } = isV3 ? createdInV3(request) : createdInV2(request);
      const version = metadata(id, this.#register(`${groupId}/${id}`, fields));
      return ok(isV3 ? { artifact: { groupId, artifactId: id }, version } : version);
    }
    const subject = `${groupId}/${artifactId}`;
    const isSearch = request.method === "POST";
    const schema = isSearch
      ? this.#find(createdInV2(request).schema)
      : this.#version(subject, rest[0] === "versions" ? (rest[1] ?? "") : "");
    if (schema === undefined || this.#numberOf(subject, schema) === 0) return NO_SCHEMA;
    const last = rest.at(-1);
    if (last === "references") return ok(schema.references);
    const wantsContent = isV3 ? last === "content" : last !== "meta";
    return ok(wantsContent ? schema.schema : metadata(artifactId, schema));
  }
}

type Created = Omit<Schema, "id"> & { readonly id: string };

/** The body is the schema itself, unless it has references. */
function createdInV2({ headers, body }: RegistryRequest): Created {
  const isWrapped = headers["content-type"]?.includes("extended") === true;
  const { content = body, references = [] } = isWrapped ? jsonOf(body) : {};
  const schemaType = headers["x-registry-artifacttype"] ?? "AVRO";
  return {
    id: headers["x-registry-artifactid"] ?? "",
    schema: String(content),
    schemaType,
    references,
  };
}

function createdInV3({ body }: RegistryRequest): Created {
  const { artifactId, artifactType = "AVRO", firstVersion } = jsonOf(body);
  const { content = "", references = [] } =
    (firstVersion as { content?: { content?: string; references?: unknown } } | undefined)
      ?.content ?? {};
  return { id: String(artifactId), schema: content, schemaType: String(artifactType), references };
}
