import { expect, it } from "vitest";
import { SchemaRegistry } from "./schema-registry.ts";

const V1 = '{"type": "string"}';
const V2 = '{"type": "long"}';

function client() {
  const registry = new SchemaRegistry();
  return (route: string, body: unknown = "", headers = {}) => {
    const [method = "", url = ""] = route.split(" ");
    return registry.respond(url, {
      method,
      headers,
      body: typeof body === "string" ? body : JSON.stringify(body),
    });
  };
}

it("gives each schema one ID, and numbers the versions of each subject", () => {
  const send = client();
  expect(send("POST /subjects/a-value/versions", { schema: V1 })?.body).toMatchObject({
    id: 1,
    version: 1,
  });
  expect(
    send("POST /subjects/b-value/versions?normalize=false", { schema: V2 })?.body,
  ).toMatchObject({ id: 2, version: 1 });
  expect(
    send("POST /subjects/b-value/versions", { schema: '{"type":"string"}' })?.body,
  ).toMatchObject({ id: 1, version: 2 });
  expect(send("GET /schemas/ids/2")?.body).toMatchObject({ schema: V2 });
  expect(send("GET /apis/ccompat/v7/subjects/b-value/versions/latest")?.body).toMatchObject({
    id: 1,
    schema: V1,
  });
  expect(send("POST /subjects/a-value", { schema: V1 })?.body).toMatchObject({
    subject: "a-value",
    id: 1,
  });
  expect(send("GET /subjects")?.body).toEqual(["a-value", "b-value"]);
});

it("responds with Confluent's error codes, and leaves other routes alone", () => {
  const send = client();
  expect(send("GET /subjects/a/versions/latest")).toMatchObject({
    status: 404,
    body: { error_code: 40401 },
  });
  send("POST /subjects/a/versions", { schema: V1 });
  expect(send("POST /subjects/a", { schema: V2 })).toMatchObject({
    status: 404,
    body: { error_code: 40403 },
  });
  expect(send("POST /subjects/a/versions", "not JSON")?.status).toBe(422);
  expect(send("GET /associations/resources/-/a?resourceType=topic")?.body).toEqual([]);
  expect(send("GET /exporters")).toBeNull();
});

it("serves both versions of Apicurio's API", () => {
  const send = client();
  const headers = { "x-registry-artifactid": "a-value" };
  expect(
    send("POST /apis/registry/v2/groups/default/artifacts?ifExists=RETURN_OR_UPDATE", V1, headers)
      ?.body,
  ).toMatchObject({ id: "a-value", globalId: 1 });
  expect(send("GET /apis/registry/v2/ids/globalIds/1")?.body).toBe(V1);
  expect(send("GET /apis/registry/v2/groups/default/artifacts/a-value/meta")?.body).toMatchObject({
    version: "1",
  });
  const created = { artifactId: "b-value", firstVersion: { content: { content: V2 } } };
  expect(send("POST /apis/registry/v3/groups/default/artifacts", created)?.body).toMatchObject({
    version: { contentId: 2 },
  });
  expect(send("GET /apis/registry/v3/ids/contentIds/2/references")?.body).toEqual([]);
  expect(
    send("GET /apis/registry/v3/groups/default/artifacts/b-value/versions/branch=latest/content")
      ?.body,
  ).toBe(V2);
});
