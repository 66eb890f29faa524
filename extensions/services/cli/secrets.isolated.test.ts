/** Plants a different value in every source, runs the commands that write files, and searches them all. */

import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, renameSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test, vi } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { packageRoot } from "../../../src/campaign/library.ts";
import { withUnpacked } from "../../../src/cli/testing/unpacked.ts";

const folder = new TestFolder();
afterAll(() => {
  folder.remove();
  vi.unstubAllEnvs();
});

const planted = (n: number) => `planted-value-${n}000`;
/** Neither their names nor their forms mark these as secrets. */
const GENERATED = fc
  .sample(
    fc.tuple(
      fc.constantFrom(
        "jdbc:db://h/shop?user=ann&password=",
        "Server=db;Key=",
        "-Xmx1g -Dpin=",
        '{"a":"',
        "first line\n",
        "https://hooks.example/",
      ),
      fc.string({ maxLength: 8 }),
    ),
    { seed: 1, numRuns: 20 },
  )
  .map(([before, after], i) => `${before}${planted(20 + i)}${after}`);
const DIGEST = createHash("sha256").update(GENERATED.join()).digest("hex");
/**
 * It refuses to work without every value, passes them on in several encodings, and responds before it has
 * written.
 */
const SHOP = `const { env } = process;
const given = [env.FROM_FILE, env.DB_URL, env.API_TOKEN, env.MAIL_PASSWORD].join();
if (given.match(/planted.value/g).length !== 4) throw new Error("bad settings");
console.log(given, require("node:fs").readFileSync(".env", "utf8"));
const generated = Array.from({ length: 20 }, (_, i) => env["V" + i]);
if (require("node:crypto").createHash("sha256").update(generated.join()).digest("hex") !== "${DIGEST}") throw new Error("bad values");
console.log("settings:", generated.join(), JSON.stringify(generated));
const encoded = ["", "a", "ab"].map((start) => Buffer.from(start + given).toString("base64")).join();
console.log(encoded, Buffer.from(given).toString("hex"));
const kafka = new (require("kafkajs").Kafka)({ brokers: ["kafka:9092"], logLevel: 0 });
const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: "g" })];
const eachMessage = async ({ message: { key, value, headers } }) => {
  if (\`\${key} \${headers.all}\` !== env.API_TOKEN + " " + given || !value.includes(encoded)) process.exit(3);
};
consumer.subscribe({ topic: "orders" }).then(() => consumer.run({ eachMessage }));
const server = require("node:http").createServer(async (request, response) => {
  let body = "";
  for await (const part of request) body += part;
  const seen = JSON.stringify([request.url, request.headers, body]);
  console.log(seen);
  response.writeHead(seen.match(/planted.value/g)?.length === 5 ? 202 : 401).end(seen);
  const value = JSON.stringify({ id: JSON.parse(body).id, given, encoded });
  const messages = [{ key: env.API_TOKEN, value, headers: { all: given } }];
  setTimeout(() => producer.send({ topic: "orders", messages }), 900);
});
producer.connect().then(() => server.listen(3000));`;

const SOURCES = {
  ".env": `DB_PASSWORD=${planted(1)}\nUNUSED_TOKEN=${planted(2)}`,
  "shop.env": `FROM_FILE=${planted(3)}`,
  "compose.yaml": `services:
  shop:
    build: .
    env_file: shop.env
    environment:
      DB_URL: db://shop:$\{DB_PASSWORD}@db/shop
      API_TOKEN: ${planted(4)}
      MAIL_PASSWORD: $\{UNSET:-${planted(5)}}`,
  "compose.override.yaml": JSON.stringify({
    services: {
      shop: { environment: GENERATED.map((value, i) => `V${i}=${value.split("$").join("$$")}`) },
    },
  }),
  "http-client.private.env.json": JSON.stringify({ dev: { tenant: planted(6) } }),
  "orders.http": `@token = ${planted(7)}
POST http://localhost:3000/orders?api_key=${planted(8)}
Authorization: Bearer {{token}}
X-Tenant: {{tenant}}
X-Partner: ${planted(9)}

{"id": "a", "password": "${planted(10)}"}`,
};

const SMALL = "--set duration=15s --set cluster.zookeeper=1 --set offsets.topic.num.partitions=1";

test("no command writes or prints a secret, and a replay asks for one that it lacks", async () => {
  vi.stubEnv("XDG_CACHE_HOME", join(folder.path, ".cache"));
  symlinkSync(join(packageRoot(), "node_modules"), join(folder.path, "node_modules"));
  folder.write("package.json", '{ "dependencies": { "kafkajs": "2" } }');
  folder.write("shop.js", SHOP);
  for (const [name, text] of Object.entries(SOURCES)) folder.write(name, text);
  mkdirSync(join(folder.path, "store"));
  const results = [await folder.trial("init")];
  renameSync(join(folder.path, "trial.yaml"), join(folder.path, "store/init.yaml"));
  for (const line of [
    `run . ${SMALL} --seed 1 --write --out store/f.json --history store/h.ndjson --junit store/j.xml --log full --json`,
    `campaign . ${SMALL} --seeds 1..2 --workers 0 --report store/c.html`,
    "view store/f.json --out store/v.html",
    "replay store/f.json",
    "shrink store/f.json --budget 3s",
  ])
    results.push(await folder.trial(...line.split(" ")));
  expect(
    results.map(({ code }) => code),
    JSON.stringify(results).slice(-3000),
  ).toEqual([0, 1, 1, 0, 1, 0]);
  expect(results[1].err).toContain("[secret API_TOKEN]");

  expect(withUnpacked(readFileSync(join(folder.path, "store/v.html"), "utf8"))).toContain(
    "#FROM_FILE",
  );
  const written = [".cache", "store"]
    .flatMap((name) =>
      readdirSync(join(folder.path, name), { recursive: true, withFileTypes: true }),
    )
    .flatMap((entry) => (entry.isFile() ? join(entry.parentPath, entry.name) : []));
  for (const path of [...written, join(folder.path, "trial.yaml")])
    expect(
      withUnpacked(readFileSync(path, "utf8")).match(/planted-value.{0,80}/)?.[0],
      path,
    ).toBeUndefined();
  expect(withUnpacked(JSON.stringify(results)).match(/planted-value.{0,80}/)?.[0]).toBeUndefined();

  renameSync(join(folder.path, "shop.env"), join(folder.path, "moved"));
  expect(await folder.trial("replay", "store/f.json")).toMatchObject({
    code: 64,
    err: expect.stringMatching(/no value for FROM_FILE in \S*shop.env.*FROM_FILE=\.\.\./),
  });
  vi.stubEnv("FROM_FILE", planted(3));
  expect((await folder.trial("replay", "store/f.json")).code).toBe(1);
}, 240_000);
