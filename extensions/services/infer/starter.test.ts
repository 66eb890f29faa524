/** What `trial init` writes for each kind of project, and the lines that a run suggests. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { temporaryFolder } from "../../runtime/temporary-folder.ts";
import { ProjectFiles } from "./project-files.ts";
import { starterText } from "./starter.ts";
import { surveyOf } from "./survey.ts";

function starter(files: { readonly [path: string]: string }): string {
  const { path, remove } = temporaryFolder("project");
  onTestFinished(remove);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(path, name)), { recursive: true });
    writeFileSync(join(path, name), text);
  }
  return starterText(surveyOf(new ProjectFiles(path)));
}

const scenarioOf = (text: string) =>
  resolveScenario(parseScenarioFile(text, "trial.yaml"), "1").scenario;
const commands = (files) =>
  scenarioOf(starter(files)).apps.map(({ module, command }) => `${module}: ${command.join(" ")}`);

it("starts Python programs as their Dockerfile or their framework does", () => {
  const files = {
    ".venv/bin/python": "",
    "api/requirements.txt": "",
    "api/app/main.py":
      "from .bus import send\ndef make_app():\n  return FastAPI()\napp = make_app()",
    "api/app/bus.py": "import aiokafka\nconnect()",
    "worker/Dockerfile": 'FROM python\nCMD ["python", "-u", "work.py", "--fast"]',
    "worker/work.py": "from kafka import KafkaConsumer",
    "worker/report.py": "print(1)",
  };
  expect(commands(files)).toEqual([
    "./api: ../.venv/bin/python -m uvicorn app.main:app --host 0.0.0.0",
    "./worker: ../.venv/bin/python -u work.py --fast",
  ]);
});

it.each(["shop", "kafka-postgres-sink", "redis-feeder:1", "acme/mongo-sync"])(
  "takes the built image %s for what it builds on",
  (image) => {
    const { apps, services } = scenarioOf(
      starter({
        "compose.yaml": JSON.stringify({
          services: { sink: { build: "sink", image }, copy: { image }, db: { build: "db" } },
        }),
        "db/Dockerfile": "FROM postgres:16",
        "sink/Dockerfile": 'FROM python\nCMD ["python", "main.py"]',
        "sink/requirements.txt": "psycopg2\nredis\npymongo",
        "sink/main.py": "from kafka import KafkaConsumer",
      }),
    );
    expect(apps).toMatchObject([{ name: "sink" }]);
    expect(services).toMatchObject([{ postgres: "16", name: "db" }]);
  },
);

it("renames an application whose folder has a name that other machines use", () => {
  const files = {
    "http/Dockerfile": 'FROM python\nCMD ["python", "main.py"]',
    "http/main.py": "from kafka import KafkaConsumer",
  };
  expect(scenarioOf(starter(files)).apps.map(({ name }) => name)).toEqual(["http-app"]);
});

it("leaves out a benchmark with a Dockerfile, and a script that resets the database", () => {
  const files = {
    "benchmark/Dockerfile": 'FROM python\nCMD ["python", "run.py"]',
    "benchmark/run.py": "import kafka\nrun()",
    "worker/requirements.txt": "",
    "worker/work.py": "import kafka\nrun()",
    "worker/reset_db.py": "import kafka\nrun()",
  };
  expect(commands(files)).toEqual(["./worker: python3 work.py"]);
});

it("names the binaries of the Go programs that reach a Kafka client", () => {
  const main = (path: string) => `package main\nimport "${path}"\nfunc main() {}`;
  const files = {
    "go.mod": "module example.com/kafka-shop",
    "cmd/orders/main.go": main("example.com/kafka-shop/bus"),
    "cmd/web/main.go": main("example.com/kafka-shop/pages"),
    "bus/bus.go": 'package bus\nimport "github.com/IBM/sarama"',
  };
  expect(commands(files)).toEqual([".: .trial/bin/cmd-orders"]);
});

it("takes any other project's command from its Dockerfile", () => {
  expect(
    commands({ Dockerfile: "FROM a\nCMD x\nFROM ruby\nWORKDIR /srv\nCMD ruby /srv/app.rb" }),
  ).toEqual([".: ruby ./app.rb"]);
});

it("writes databases, faults and checks, and candidates that are valid once uncommented", () => {
  const text = starter({
    "requirements.txt": "psycopg",
    "main.py":
      'import kafka, os\nrun(KafkaConsumer("jobs"), os.getenv("ZONE"), os.getenv("LEVEL", "a"))',
    "compose.yaml": "services: { db: { image: postgres }, cache: { image: redis } }",
    "topics.sh": "kafka-topics --create --topic jobs",
    "README.md": `curl localhost/jobs -d '{"id": "a"}'`,
  });
  expect(scenarioOf(text)).toMatchObject({
    services: [{ name: "db" }],
    effects: "learn",
    nemesis: { clients: "only" },
  });
  const edited = text
    .replace(/# (?=env:|http:|producers:| {2})/g, "")
    .replace("topics: []", "topics: [{ name: jobs }]");
  const { apps, http, producers } = scenarioOf(edited);
  expect(apps[0].env).toEqual({ ZONE: "" });
  expect(http.requests).toMatchObject([{ post: "/jobs", body: '{"id":"a-{{id}}"}' }]);
  expect(producers).toMatchObject([{ topics: ["jobs"] }]);
});

it("imports Python code from the folder that its imports start in", () => {
  const text = starter({
    "pyproject.toml": "",
    "src/worker/worker.py": "from worker.bus import run\nrun()",
    "src/worker/bus.py":
      "import kafka\nclass Settings(BaseSettings):\n    db_url: str\n    level: int = 1\n",
  });
  expect(scenarioOf(text).apps).toMatchObject([
    { command: ["python3", "-m", "worker.worker"], env: { PYTHONPATH: "src" } },
  ]);
  expect(text.match(/# \w+: ""/g)).toEqual(['# DB_URL: ""']);
});

it("proposes a form for a Flask route that reads one", () => {
  const route = "@app.route('/a', methods=['POST'])\ndef add():\n    return save(request)";
  const source = `import kafka\napp = Flask(__name__)\n\n${route}\n\ndef save(request):\n    request.form['name']`;
  expect(starter({ "app.py": source })).toContain('body: "name=sample-{{id}}"');
});

it("initializes a database with the migrations, unless the service applies them", () => {
  const main = 'package main\nimport "github.com/IBM/sarama"\nfunc main() {}\n';
  const files = {
    "go.mod": "module shop\nrequire github.com/lib/pq v1",
    "compose.yaml": "services: { postgres: { image: postgres } }",
    "migrations/2_orders.up.sql": "CREATE TABLE orders ()",
    "migrations/2_orders.down.sql": "DROP TABLE orders",
    "migrations/10_paid.up.sql": "ALTER TABLE orders ADD paid bool",
    "schema/dump.sql": "CREATE TABLE orders ()",
  };
  const initOf = (source: string) =>
    scenarioOf(starter({ ...files, "main.go": source })).services[0].init;
  expect(initOf(main)).toEqual(["./migrations/2_orders.up.sql", "./migrations/10_paid.up.sql"]);
  expect(initOf(`${main}var err = goose.Up(db, dir)`)).toBeUndefined();
});

it("takes every service that Compose builds, with its command, addresses and restart policy", () => {
  const text = starter({
    ".env": "TOKEN=k3yQ81zzPw",
    "compose.yaml": `services:
  order_api: { build: shop, ports: ["80:3000"], container_name: front, restart: "no" }
  admin: { build: shop, command: "npm run admin -- -t$TOKEN 'a b'", deploy: { replicas: 2, restart_policy: { condition: on-failure, max_attempts: 3 } } }
  mailer: { build: { context: mail, target: live }, restart: always, networks: { inner: { aliases: [post] } } }
  sweeper: { build: tool, command: [sweep] }
  debugger: { build: shop, profiles: [debug] }`,
    "compose.test.yaml": "services: { tests: { build: shop } }",
    "shop/Dockerfile": 'FROM node\nWORKDIR /app\nCMD ["node", "/app/api.js", "admin"]',
    "shop/package.json": '{ "scripts": { "admin": "tsc && node admin.js" } }',
    "shop/api.js": "",
    "shop/admin.js": "",
    "mail/Dockerfile":
      "FROM python AS base\nCMD python send.py\nFROM base AS live\nFROM base\nCMD pytest",
    "mail/send.py": "",
    "tool/Dockerfile": 'FROM scratch\nENTRYPOINT ["/tool"]\nCMD ["serve"]',
    "tool/go.mod": "module tool",
    "tool/main.go": 'package main\nimport "github.com/IBM/sarama"\nfunc main() {}',
  });
  expect(text).not.toContain("k3yQ");
  expect(scenarioOf(text).apps).toMatchObject([
    {
      name: "sweeper",
      command: ["../.trial/bin/tool"],
      args: ["{{secret compose.yaml#sweeper/command.1}}"],
    },
    {
      module: "./shop/api.js",
      args: ["admin"],
      aliases: ["order_api", "front"],
      ports: ["80:3000"],
      restartPolicy: "no",
    },
    {
      module: "./shop/admin.js",
      args: ["-t{{secret .env#TOKEN}}", expect.stringMatching(/command\.\d needs TOKEN/)],
      count: 2,
      restartPolicy: "on-failure:3",
    },
    { command: ["python3", "send.py"], aliases: ["post"], restartPolicy: "always" },
  ]);
});

it("orders the applications as Compose and their commands do", () => {
  const text = starter({
    "compose.yaml": `services:
  api: { build: ., restart: always, command: "sh -c 'sleep 5; node migrate.js up && node seed.js && node api.js'" }
  job: { build: ., command: node job.js, depends_on: { api: { condition: service_healthy } } }
  last: { build: ., command: node job.js, depends_on: { job: { condition: service_completed_successfully } } }
  free: { build: ., command: node job.js, depends_on: [api] }`,
    "package.json": "{}",
    ...Object.fromEntries(["api", "job", "migrate", "seed"].map((name) => [`${name}.js`, ""])),
  });
  expect(scenarioOf(text).apps.map((app) => [app.name, app.restartPolicy, app.dependsOn])).toEqual([
    ["api", "always", { "api-setup": "completed", "api-setup-c": "completed" }],
    ["api-setup", undefined, undefined],
    ["api-setup-c", undefined, { "api-setup": "completed" }],
    ["job", undefined, { api: "ready" }],
    ["last", undefined, { job: "completed" }],
    ["free", undefined, undefined],
  ]);
});

it.each([
  ["COPY conf/b.ini /etc/a.ini", "", "./conf/b.ini"],
  ["COPY --chown=app conf/a.ini conf/b.ini /etc/", "", "./conf/a.ini"],
  ['WORKDIR /etc\nCOPY ["conf", "."]\nWORKDIR /app', "", "./conf/a.ini"],
  ["COPY conf /etc", "./tool/conf/b.ini:/etc/a.ini", "./conf/b.ini"],
  ["COPY --from=build conf /etc", "", null],
])("finds the source of an argument after %j", (copy, mount, path) => {
  const text = starter({
    "compose.yaml": `services: { tool: { build: tool, command: [/tool, /etc/a.ini, -f=/etc/a.ini], volumes: [${mount}] } }`,
    "tool/Dockerfile": `FROM scratch\n${copy}`,
    "tool/go.mod": "module tool",
    "tool/main.go": "package main\nfunc main() {}",
    "tool/conf/a.ini": "",
    "tool/conf/b.ini": "",
  });
  const reference = expect.stringContaining("{{secret compose.yaml#");
  const args = path === null ? [reference, reference] : [path, `-f=${path}`];
  expect(scenarioOf(text).apps[0].args).toEqual(args);
});

it("keeps Compose's databases apart, each with all of its addresses", () => {
  const text = starter({
    "requirements.txt": "psycopg",
    "main.py": "import kafka\nrun()",
    "compose.yaml": `services:
  db_1: { image: postgres, ports: ["5432:5432"] }
  db_2: { image: "postgres:15.2-alpine", ports: ["5433:5432"] }`,
  });
  expect(scenarioOf(text).services).toEqual([
    { postgres: "17", aliases: ["db_1"], ports: ["5432:5432"] },
    { postgres: "15", name: "postgres-b", aliases: ["db_2"], ports: ["5433:5432"] },
  ]);
});
