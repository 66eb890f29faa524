// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the inputs have variables of Compose and Spring.
/** Tests the inference from a project's files alone: modules, Compose services and sample requests. */
import fs, { mkdirSync, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { mapSecretFiles } from "../../../src/scenario/applications/secret-references.ts";
import { temporaryFolder } from "../../runtime/temporary-folder.ts";
import { Secrets } from "../host/secrets.ts";
import { readSecrets } from "../secrets/read-secrets.ts";
import { composeServices, declaredTopics, serviceOfModule } from "./compose.ts";
import { concealedEnvironment } from "./conceal.ts";
import { runnableModules } from "./modules.ts";
import { ProjectFiles } from "./project-files.ts";
import { findRecordSamples, findSamples } from "./samples/find-samples.ts";
import { uniqueVersions } from "./samples/unique-ids.ts";
import { brokerVariables, unsetVariables } from "./unset-variables.ts";

function project(files: { readonly [path: string]: string | object }): ProjectFiles {
  const { path, remove } = temporaryFolder("project");
  onTestFinished(remove);
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(path, name)), { recursive: true });
    writeFileSync(
      join(path, name),
      typeof content === "string" ? content : JSON.stringify(content),
    );
  }
  return new ProjectFiles(path);
}

const KAFKAJS = { "node_modules/kafkajs/index.js": "" };
const manifest = (scripts: object, more = {}) => ({
  scripts,
  dependencies: { kafkajs: "2", ...more },
});
const entries = (files: Parameters<typeof project>[0]) =>
  runnableModules(project(files)).map(({ module }) => module);
const MAIN = "class A { public static void main(String[] args) {} }";

describe("modules", () => {
  it("are the sources of what the npm scripts run", () => {
    const scripts = {
      start: "node dist/main.js",
      dev: "nodemon --exec ts-node src/main.ts",
      worker: "tsx watch src/worker.ts",
      seed: "node seed.js",
    };
    const sources = {
      "src/main.ts": "",
      "src/worker.ts": "",
      "seed.js": "",
      "tsconfig.json": "{}",
    };
    expect(entries({ ...KAFKAJS, ...sources, "package.json": manifest(scripts) })).toEqual([
      "src/main.ts",
      "src/worker.ts",
    ]);
  });

  it("are the programs that use Kafka, if no script runs them", () => {
    const client = 'const { Kafka } = require("kafkajs");\nmodule.exports = new Kafka();';
    const sources = {
      "client.js": client,
      "a/index.js": 'require("../client");',
      "b.js": 'require("./client.js");',
      "util.js": "",
    };
    expect(entries({ ...KAFKAJS, ...sources, "package.json": manifest({}) })).toEqual([
      "a/index.js",
      "b.js",
    ]);
  });

  it("are the Java modules with a main method, without those that do not use Kafka", () => {
    const files = {
      "pom.xml": "",
      "common/pom.xml": "",
      "common/src/main/java/B.java": "import org.apache.kafka.common.Node;",
      "gateway/pom.xml": "",
      "gateway/src/main/java/A.java": MAIN,
      "orders/build.gradle": "implementation 'org.springframework.kafka:spring-kafka'",
      "orders/src/main/java/build/A.java": MAIN,
    };
    expect(entries(files)).toEqual(["orders"]);
  });

  it("say what keeps them from running", () => {
    const obstacle = (more: object) =>
      runnableModules(
        project({ ...KAFKAJS, "a.js": "", "package.json": manifest({ start: "node a" }, more) }),
      )[0]?.obstacle;
    expect(obstacle({})).toBeNull();
    expect(obstacle({ "not-there": "1" })).toContain("not-there is not installed: run npm install");
    const old = {
      "a.js": "",
      "package.json": { main: "a.js", dependencies: { "kafka-node": "5" } },
    };
    expect(runnableModules(project(old))[0].obstacle).toContain("too old for the brokers");
  });
});

it("Compose gives environments, ports, init scripts and topics", () => {
  const files = project({
    ".env": "DB=shop",
    "api/api.env": "A=1\nB=2",
    "sql/1.sql": "",
    "compose.yaml": `services:
  orders: { build: ./api, env_file: api/api.env, environment: ["B=$\{DB}", "URL=a=b"], ports: ["127.0.0.1:8090:8080"] }
  db: { image: "postgres:16", volumes: ["./sql:/docker-entrypoint-initdb.d:ro"] }
  kafka: { image: kafka, environment: { KAFKA_CREATE_TOPICS: "a:3:1" } }`,
    "README.md": "kafka-topics --create \\\r\n  --topic b --partitions 6",
    "topics.sh": "k --create --topic c && k --create --topic d-$ENV; k --describe --topic e",
  });
  const services = composeServices(files, expect.fail);
  expect(serviceOfModule(services, "api", "api")).toMatchObject({
    name: "orders",
    env: { A: "1", B: "shop", URL: "a=b" },
    ports: new Map([[8090, 8080]]),
  });
  expect(serviceOfModule(services, "kafka", "kafka")).toBeUndefined();
  expect(services[1]?.initScripts).toEqual(["sql/1.sql"]);
  expect([...declaredTopics(files, services)]).toEqual([
    ["a", 3],
    ["b", 6],
    ["c", 1],
  ]);
});

it("Compose services come from the files that they extend and include", () => {
  const files = project({
    "compose.yaml": `include: [infra/stack.yml]
services:
  orders: { extends: { file: base/apps.yml, service: app }, environment: { B: own } }`,
    "base/apps.yml": `services:
  app: { build: ../api, env_file: app.env, environment: [A=1, B=2], ports: ["8090:8080"] }`,
    "base/app.env": "PASSWORD='pa$word'",
    "infra/.env": "TAG=16",
    "infra/sql/1.sql": "",
    "infra/stack.yml": `services:
  db: { image: "postgres:$TAG", volumes: ["./sql:/docker-entrypoint-initdb.d", "data:/data"] }`,
  });
  expect(composeServices(files, expect.fail)).toMatchObject([
    { name: "db", image: "postgres:16", folders: ["infra/sql"], initScripts: ["infra/sql/1.sql"] },
    {
      name: "orders",
      folders: ["api", "api"],
      env: { A: "1", B: "own", PASSWORD: "pa$word" },
      ports: new Map([[8090, 8080]]),
    },
  ]);
});

const onlyUnset = (note) => expect(note).toContain("these variables are empty");

it("Compose interpolates environment files once", () => {
  const files = project({
    ".env": "A=1\nC=${A}3 # note\nP='a${A}$b'",
    "a.env": 'G=${A}7\nH="$G\\t\\$A"\nU=$G$NOPE',
    "raw.env": 'R="$A"',
    "compose.yaml": `services:
  s: { env_file: [a.env, { path: raw.env, format: raw }], environment: [C=$C, "Q=$\{P}", P] }`,
  });
  const [P, Q] = ["a${A}$b", "a${A}$b"];
  const env = { C: "13", G: "17", H: "17\t$A", U: "17", R: '"$A"', P, Q };
  expect(composeServices(files, onlyUnset, {})[0]?.env).toEqual(env);
});

it("a Compose include has its own files, folder and variables", () => {
  const files = project({
    ".env": "B=outer",
    "compose.yaml": `include:
  - { path: [i/a.yml, i/b.yml], env_file: [i/1.env, i/2.env] }
  - { path: i/c.yml, project_directory: p }`,
    "i/.env": "D=unused",
    "i/1.env": "A=1\nB=1",
    "i/2.env": "A=${A}2",
    "i/a.yml": "services: { s: { image: x, environment: [A=$A, B=$B, D=$D, E=1] } }",
    "i/b.yml": "services: { s: { environment: [E=2] } }",
    "i/c.yml": "services: { t: { build: api, environment: [D=$D] } }",
    "p/.env": "D=p",
  });
  expect(composeServices(files, onlyUnset, {})).toMatchObject([
    { image: "x", env: { A: "12", B: "outer", D: "", E: "2" } },
    { folders: ["p/api", "p/api"], env: { D: "p" } },
  ]);
});

it("Compose's override file is applied, and the shell's values are only mentioned", () => {
  const notes = [];
  const files = project({
    "compose.yaml": 'services: { s: { image: x, environment: ["A=${SH:-3}", G=1] } }',
    "compose.override.yaml": "services: { s: { environment: { G: 7 } } }",
  });
  const services = composeServices(files, (text) => notes.push(text), { SH: "secret" });
  expect(services).toMatchObject([{ image: "x", env: { A: "3", G: "7" } }]);
  expect(notes).toEqual(["the shell's variables are not used, but would change A of s"]);
});

it("a Compose variable without a value comes from the project, or is unset", () => {
  const files = project({
    ".env": "A=project",
    "a.env": "A\nB=file\nC=file\nC\nSH",
    "compose.yaml": "services: { s: { env_file: a.env, environment: { B: } } }",
  });
  const [{ env }] = composeServices(files, () => {}, { SH: "secret" });
  expect(env).toEqual({ A: "project", C: "file" });
});

it.each([
  ["${NO:-{}}", "{}"],
  ['${NO:-{"k":{"n":2}}}!', '{"k":{"n":2}}!'],
  ["${SET:-{x}y}z", "vz"],
  ['{"k":${NO:-2}}', '{"k":2}'],
  ["${NO:-$SET$$SET}", "v$SET"],
  ["18446744073709551615", "18446744073709551615"],
])("the Compose value %s is %s", (written, value) => {
  const files = project({
    ".env": "SET=v",
    "compose.yaml": `services:\n  s:\n    environment:\n      V: ${written.replace(/^\{.*/, "'$&'")}`,
  });
  expect(composeServices(files, expect.fail, {})[0].env).toEqual({ V: value });
});

it("Compose's !reset and !override remove what is extended, included or overridden", () => {
  const files = project({
    "more.yml": "services: { inc: { image: i, environment: { A: 1, B: 1 } } }",
    "compose.yaml": `include: [more.yml]
services:
  base: { image: x, environment: { A: 1, B: 1 }, ports: ["1:2"] }
  child: { extends: base, environment: !override { C: 1 }, ports: !reset [] }
  gone: { image: x }`,
    "compose.override.yaml": `services:
  inc: { environment: { B: 2 } }
  base: { environment: { A: !reset null }, ports: !override ["3:4"] }
  gone: !reset null`,
  });
  const services = composeServices(files, expect.fail, {});
  expect(services.map(({ name, env, ports }) => [name, env, [...ports.keys()]])).toEqual([
    ["inc", { A: "1", B: "2" }, []],
    ["base", { B: "1" }, [3]],
    ["child", { C: "1" }, []],
  ]);
});

it.each([
  ["", "app"],
  ["COMPOSE_PROFILES=x, debug", "debug"],
])("with the .env %j, a module is the Compose service %s", (env, name) => {
  const files = project({
    ".env": env,
    "compose.yaml": "services: { debug: { build: ., profiles: [debug] }, app: { build: . } }",
  });
  expect(serviceOfModule(composeServices(files, expect.fail, {}), ".", "debug").name).toBe(name);
});

const service = (environment, more = "") =>
  `services: { s: { image: x, ${more} environment: ${JSON.stringify(environment)} } }\n`;
const NAMED = service({ N: "${COMPOSE_PROJECT_NAME}" });

it.each([
  [
    "documents",
    { "compose.yaml": `${service({ A: 1, B: 1 })}---\n${service({ B: 2 })}` },
    { A: "1", B: "2" },
  ],
  ["folder's name", { "_My.App/compose.yaml": NAMED }, { N: "myapp" }],
  ["name", { "compose.yaml": `name: Shop\n${NAMED}` }, { N: "shop" }],
  [
    "COMPOSE_PROJECT_NAME",
    { "compose.yaml": `name: shop\n${NAMED}`, ".env": "COMPOSE_PROJECT_NAME=own" },
    { N: "own" },
  ],
  [
    "references from an env_file",
    {
      "compose.yaml": service({ X: "own", Y: "own" }, "env_file: a.env,"),
      "a.env": "X=file\nA=$X\nB=$Y",
      ".env": "Y=project",
    },
    { X: "own", Y: "own", A: "own", B: "project" },
  ],
  [
    "list items",
    {
      "compose.yaml": service(["${N}=1", "${PAIR}", "${BARE}", "${NO:-D=4}", "${NO}"]),
      ".env": "N=A\nPAIR='B=$2'\nBARE=C\nC=3",
    },
    { A: "1", B: "$2", C: "3", D: "4" },
  ],
  [
    "COMPOSE_FILE",
    {
      ".env": "COMPOSE_FILE=compose.yaml:./prod.yaml",
      "compose.yaml": service({ A: 1, B: 1 }),
      "compose.override.yaml": service({ C: 1 }),
      "prod.yaml": service({ B: 2 }),
    },
    { A: "1", B: "2" },
  ],
  [
    "COMPOSE_FILE in a subfolder",
    {
      ".env": "COMPOSE_FILE=ops/stack.yaml\nV=2",
      "compose.yaml": service({ A: 1 }),
      "ops/stack.yaml": service({ B: "$V" }),
    },
    { B: "2" },
  ],
])("a service's environment follows Compose's %s", (_, files, env) => {
  expect(composeServices(project(files), onlyUnset, {}).map((one) => one.env)).toEqual([env]);
});

it("missing Compose files and required variables get a note each", () => {
  const notes = [];
  const files = project({
    ".env": "COMPOSE_FILE=compose.yaml:gone.yaml",
    "compose.yaml": service(
      { A: "${P:?need P}", B: "${P?}${Q}$R$x7Kq${S:-}" },
      "env_file: [a.env, { path: b.env, required: false }],",
    ),
  });
  expect(composeServices(files, (text) => notes.push(text), {})[0].env).toEqual({ A: "", B: "" });
  expect(notes).toEqual([
    ".env: gone.yaml in COMPOSE_FILE is not read",
    "compose.yaml: the env_file a.env of s is not read",
    "compose.yaml: these variables are empty unless .env sets them: P, Q, R",
  ]);
});

it("an unreadable folder is skipped, and an unreadable file is named", () => {
  const { root } = project({ "a.js": "", "data/b.js": "" });
  // File modes do not stop root, who may be running the tests.
  const denied = [join(root, "data"), join(root, "a.js")];
  const access = vi.spyOn(fs, "accessSync").mockImplementation((path) => {
    if (denied.includes(path)) throw Object.assign(new Error("denied"), { code: "EACCES" });
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    access.mockRestore();
    syncBuiltinESMExports();
  });
  const files = new ProjectFiles(root);
  expect(files).toMatchObject({ paths: ["a.js"], unreadable: ["data"] });
  expect(() => files.text("a.js")).toThrow("a.js: no permission to read the file");
});

it("what cannot be read of a Compose file is reported", () => {
  const warnings = [];
  const files = project({
    "compose.yaml":
      "include: [gone.yml]\nservices:\n  orders: { extends: app, image: shop, environment: A=1 }",
    "compose.dev.yaml": "services: [",
  });
  expect(composeServices(files, (text) => warnings.push(text))).toMatchObject([{ image: "shop" }]);
  expect(warnings).toEqual([
    "compose.yaml:1: the included file gone.yml is not read",
    "compose.yaml:3: the service that orders extends is not read",
    "compose.yaml:3: the environment of orders is neither a list nor a map",
    expect.stringMatching(/^compose.dev.yaml is not read: compose.dev.yaml:1/),
  ]);
});

describe("sample requests", () => {
  const samples = (files: Parameters<typeof project>[0]) =>
    findSamples(project(files), ["."]).map(({ method, port, path, body }) =>
      `${method} ${port} ${path} ${body.replace(/\s+/g, "")}`.trim(),
    );

  it("come from curl commands", () => {
    const readme = `curl -XPOST 'http://localhost:8080/a' \\\n -H "Content-Type: application/json" -d "{\n \\"n\\": 1 }" | jq
Try \`curl localhost:3000/send?message=hi\` or \`curl localhost:3000/health\`.
curl --json @order.json $HOST/b`;
    expect(samples({ "README.md": readme, "order.json": { m: 2 } })).toEqual([
      'post 8080 /a {"n":1}',
      'post null /b {"m":2}',
      "get 3000 /send?message=hi",
    ]);
  });

  it.each([
    ["curl -sX PUT localhost:1/a -d'{}'", "put 1 /a {}"],
    ["curl -sSd@b.json --url localhost:1/a; echo", 'post 1 /a {"b":1}'],
    [`curl localhost:1/a -d @- <<'END'\n{"it": "isn't"}\nEND\n`, `post 1 /a {"it":"isn't"}`],
    [`curl localhost:1/a -d $'{"it":"isn\\'t"}' # it's done`, `post 1 /a {"it":"isn't"}`],
    [
      'API=localhost:1\ncurl "$API/a" -d "{\\"id\\":\\"$(uuidgen)\\"}"',
      'post 1 /a {"id":"{{uuid}}"}',
    ],
    ["echo '{}' | curl -d @- localhost:1/a && echo 'ok", "post 1 /a {}"],
    ['curl localhost:1/a -d "$(cat b.json)" > out', 'post 1 /a {"b":1}'],
    ["curl -G localhost:1/send --data-urlencode 'm=a b'", "get 1 /send?m=a%20b"],
    ["```\ncurl localhost:1/a \\ \n  -d@- < b.json\n```\nIt's done.", 'post 1 /a {"b":1}'],
    ["curl -F n=1 localhost:1/a", expect.stringContaining('form-data;name="n"1--')],
  ])("%s is read as a shell would", (command, expected) => {
    expect(samples({ "README.md": command, "b.json": { b: 1 } })).toEqual([expected]);
  });

  it("try a UUID for an ID that was guessed", () => {
    const sample = { path: "/a", headers: {}, body: '{"user_id":"sample"}' };
    expect(uniqueVersions(sample).map(({ body }) => body)).toContain('{"user_id":"{{uuid}}"}');
  });

  it("refer to the login of curl -u", () => {
    const files = project({ "README.md": "curl -su 'ann:open sesame' -d '{}' localhost:1/a" });
    expect(findSamples(files, [])[0]?.headers).toEqual({
      Authorization: "Basic {{secret README.md#basic-auth}}",
    });
  });

  it("come from .http files with environments and included bodies", () => {
    const files = {
      "a.http": "POST {{host}}/a\n\n< ./body.json\n",
      "body.json": '{"shop": "{{shop}}", "pin": "{{pin}}"}',
      "http-client.env.json": { dev: { host: "localhost:7", shop: "north" }, live: { shop: "x" } },
      "http-client.private.env.json": { dev: { pin: "9876" } },
    };
    expect(samples(files)).toEqual([
      'post 7 /a {"shop":"north","pin":"{{secrethttp-client.private.env.json#pin}}"}',
    ]);
  });

  it("come from OpenAPI with many aliases", () => {
    const paths = Array.from({ length: 150 }, (_, i) => `  /p${i}: { post: *same }`).join("\n");
    const text = `openapi: 3.0.0\nx-same: &same { responses: {} }\npaths:\n${paths}`;
    expect(samples({ "api.yaml": text })[0]).toBe("post null /p0");
  });

  it("come from .http files and Postman collections", () => {
    const http =
      '@host = http://localhost:81\r\n### Create\r\n# comment\r\nPOST {{host}}/a HTTP/1.1\r\nAccept: */*\r\n\r\n{"id": "{{$uuid}}"}\r\n\r\n> {% done %}\r\n';
    const request = {
      method: "POST",
      url: { raw: "{{base}}/b" },
      body: { raw: '{"n": {{$randomInt}}}' },
    };
    const collection = {
      info: { schema: "https://schema.getpostman.com/" },
      item: [{ item: [{ request }] }],
    };
    expect(samples({ "a.http": http, "b.json": collection })).toEqual([
      'post 81 /a {"id":"{{uuid}}"}',
      'post null /b {"n":{{integer}}}',
    ]);
  });

  it("come from OpenAPI, even with a recursive schema", () => {
    const openapi = `openapi: 3.0.0
servers: [{ url: "http://localhost:82/api" }]
paths: { /a: { post: { requestBody: { content: { application/json: { schema: { $ref: "#/components/A" } } } } } } }
components:
  A: { properties: { id: { readOnly: true }, kind: { enum: [X] }, n: { type: integer, minimum: 3 }, parent: { $ref: "#/components/A" } } }`;
    expect(samples({ "api.yaml": openapi })).toEqual([
      expect.stringMatching(/^post 82 \/api\/a \{"kind":"X","n":3,"parent":/),
    ]);
  });

  it("are guessed from Spring, NestJS and Express routes", () => {
    const spring = `@RestController\n@RequestMapping("/api")\npublic class C {
  @PostMapping(value = "/a", consumes = "application/json")
  public ResponseEntity<String> add(@Valid @RequestBody Order order, @RequestParam("tag") String t) {\n  }\n}`;
    const types = {
      "Order.java": "public record Order(@NotNull String name, Kind kind, List<Line> lines) {}",
      "Kind.java": "enum Kind { RUSH }",
      "Line.java": "class Line {\n  private int quantity;\n}",
    };
    expect(samples({ "C.java": spring, ...types })).toEqual([
      'post null /api/a?tag=sample {"name":"sample","kind":"RUSH","lines":[{"quantity":1}]}',
    ]);
    const nest =
      "@Controller('users')\nexport class U {\n  @Post()\n  add(@Body() user: Dto) {\n  }\n}\nclass Dto {\n  @IsEmail()\n  email: string;\n}";
    expect(samples({ "u.ts": nest })).toEqual(['post null /users {"email":"user@example.com"}']);
    const express = {
      "app.js": 'app.use("/v1", router);',
      "r.js": 'router.post("/pay", (req) => { const { amount } = req.body; });',
    };
    expect(samples(express)).toEqual([
      'post null /v1/pay {"amount":25}',
      'post null /pay {"amount":25}',
    ]);
  });

  it("are guessed from FastAPI and Go routes", () => {
    const python = `class Line(BaseModel):\n    count: int\nclass Order(BaseModel):\n    lines: list[Line]\n
@app.post("/a")\nasync def add(order: Order, db: Session = Depends(open)):\n    pass`;
    expect(samples({ "a.py": python })).toEqual(['post null /a {"lines":[{"count":1}]}']);
    const go =
      'type Pay struct {\n\tCents int64 `json:"cents"`\n}\nr.POST("/b", h)\nvar in Pay\nc.BindJSON(&in)';
    expect(samples({ "b.go": go })).toEqual(['post null /b {"cents":1}']);
  });

  it("are guessed under nested routers", () => {
    const files = {
      "app.js": 'app.use("/v1", all); all.use("/shop", router);',
      "r.js": 'router\n  .route("/pay")\n  .post(pay);',
    };
    expect(samples(files)).toContainEqual(expect.stringContaining("post null /v1/shop/pay "));
  });

  it("get unique IDs, but keep their references", () => {
    const body = '{"productId":7,"orderId":1,"status":"NEW","name":"Ann"}';
    const versions = uniqueVersions({
      method: "post",
      path: "/orders",
      port: null,
      headers: {},
      body,
      source: "",
    });
    expect(versions.map((one) => one.body)).toEqual([
      '{"productId":7,"orderId":{{integer}},"status":"NEW","name":"Ann-{{id}}"}',
      '{"productId":7,"orderId":{{integer}},"status":"NEW","name":"Ann"}',
      '{"productId":7,"orderId":1,"status":"NEW","name":"Ann-{{id}}"}',
      body,
    ]);
  });
});

it("finds the variables that have neither a value nor a default", () => {
  const source =
    "a(process.env.TOPIC, process.env.PORT || 80, process.env.SET, process.env.KAFKA_BROKER.split());";
  const files = project({
    "a.js": source,
    ".env": "SET=1",
    "src/application.yml": "url: $" + "{DB}:$" + "{PORT:1}",
  });
  const unset = unsetVariables(files, ".", {});
  expect(unset).toEqual(["TOPIC", "KAFKA_BROKER", "DB"]);
  expect(brokerVariables(unset)).toEqual({ KAFKA_BROKER: "kafka:9092" });
});

it("a sample record is the JSON that follows a topic's name", () => {
  expect(
    findRecordSamples(project({ "README.md": 'kcat -t users\n> {"user": {"id": 1}}' }), "users"),
  ).toEqual(['{"user": {"id": 1}}']);
});

it.each([
  {
    "compose.yaml": service({
      "Db:Url": "a=${A}",
      "list[0]": "x\ny",
      N: "${COMPOSE_PROJECT_NAME}",
    }),
    ".env": "A=1",
  },
  {
    "d/a.yml": service({ A: "$B", C: "1" }),
    "d/b.yml": service({ C: "2" }),
    ".env": "COMPOSE_FILE=d/a.yml:d/b.yml\nB=b",
  },
  {
    "compose.yaml": "include: [i/a.yml]",
    "i/a.yml": service({ X: "x" }, "env_file: a.env,"),
    "i/a.env": "A=$X\nB=b",
  },
])("references give what Compose gives: %#", (texts) => {
  const files = project(texts);
  const [found] = composeServices(files, expect.fail, {});
  const env = concealedEnvironment(files, [], found);
  for (const value of Object.values(env))
    expect(value).toMatch(/^\{\{secret \S+( needs \S+)?\}\}$/);
  const scenario = mapSecretFiles(
    { apps: [{ module: files.root, env }], topics: [], services: [] },
    (file) => `${files.root}/${file}`,
  );
  expect(new Secrets(readSecrets(scenario)).reveal(scenario.apps[0].env)).toEqual(found.env);
});

it("a variable that Compose interpolates comes from the shell without .env, and is never silently empty", () => {
  const files = project({
    "compose.yaml": service({ URL: "db?pin=$SHOP_PIN" }),
    ".env": "SHOP_PIN=1234",
  });
  const env = concealedEnvironment(files, [], composeServices(files, expect.fail, {})[0]);
  const scenario = mapSecretFiles(
    { apps: [{ module: files.root, env }], topics: [], services: [] },
    (file) => `${files.root}/${file}`,
  );
  fs.rmSync(join(files.root, ".env"));
  expect(readSecrets(scenario).lack).toContain("put SHOP_PIN=... before");
  vi.stubEnv("SHOP_PIN", "5678");
  onTestFinished(() => vi.unstubAllEnvs());
  expect(new Secrets(readSecrets(scenario)).reveal(scenario.apps[0].env)).toEqual({
    URL: "db?pin=5678",
  });
});
