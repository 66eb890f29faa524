/** Tests `trial audit --bootstrap-server` with bad input and against servers that need no Java. */
import { once } from "node:events";
import { createServer } from "node:net";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { startCluster } from "../../../entries/testing.ts";
import { ExitCode } from "../../../src/cli/exit-code.ts";
import { scram } from "../../serve/client/security/sasl.ts";

const folder = new TestFolder();
const silent = createServer((socket) => socket.on("error", () => {}).resume());
beforeAll(async () => {
  await once(silent.listen(0, "127.0.0.1"), "listening");
});
afterAll(() => {
  silent.close();
  folder.remove();
});

test("a saved snapshot reads as the cluster did, and a scenario runs on it", async () => {
  const cluster = await startCluster({ set: { kafka: "4.1", brokers: "4", racks: "a,b" } });
  onTestFinished(() => cluster.stop());
  const settingsOf = async (...args: string[]) => {
    const { out, err } = await folder.trial("audit", ...args, "--dry-run", "--json");
    expect(err).toBe("");
    return JSON.parse(out).settings.map(({ key, value }) => `${key}=${value}`);
  };
  const live = await settingsOf(
    "--bootstrap-server",
    `PLAINTEXT://${cluster.bootstrapServers}`,
    "--snapshot",
    "c.json",
  );
  expect(live).toEqual(expect.arrayContaining(["kafka=4.1", "cluster.racks=a,b,a,b"]));
  expect(await settingsOf("c.json")).toEqual(live);
  const run = "run healthy --seed 1 --config c.json --set duration=3s".split(" ");
  const [{ remedy }] = JSON.parse((await folder.trial(...run, "--json")).out).untested;
  const { code, out } = await folder.trial(...run, "--set", /--set (\S+),/.exec(remedy)[1]);
  expect([code, out]).toEqual([0, expect.stringMatching(/Kafka 4\.1.*4 brokers/s)]);
});

const SASL = "security.protocol=sasl_plaintext\nsasl.mechanism=";

test.each([
  ["request.timeout.ms=50", /no response.* within 50 ms/],
  ["request.timeout.ms=50\nsecurity.protocol=SSL", /no response within 50 ms/],
  ["request.timeout.ms=soon", /:1: request.timeout.ms: expected a number/],
  ["security.protocol=SSL \\\nssl.key.password=secret", /:1: security.protocol: expected one of/],
  [`${SASL}GSSAPI`, /:2: sasl.mechanism: expected one of PLAIN/],
  [
    `${SASL}PLAIN\nsasl.jaas.config=M required password="secret";`,
    /:3: sasl.jaas.config: expected a login/,
  ],
  [
    `${SASL}PLAIN\nconfig.providers=file\nsasl.jaas.config=\${file:secret}`,
    /:4: .*config providers/,
  ],
  ["security.protocol=SSL\nssl.truststore.location=missing.jks", /:2: .*readable file/],
  ["security.protocol=SSL\nssl.keystore.key=secret", /:2: ssl.keystore.key: expected a JKS/],
])("explains %j without quoting a secret", async (properties, message) => {
  folder.write("client.properties", properties);
  const line = `audit --bootstrap-server 127.0.0.1:${silent.address().port} --command-config client.properties`;
  const { code, err } = await folder.trial(...line.split(" "));
  expect([code, err]).toEqual([ExitCode.USAGE, expect.stringMatching(message)]);
  expect(err).not.toContain("secret");
});

test.each([
  ["audit", /expected files, a folder or --bootstrap-server/],
  ["audit --snapshot c.json", /run trial audit c.json/],
  ["audit --command-config client.properties", /needs --bootstrap-server/],
  ["audit --bootstrap-server 127.0.0.1:port", /expected HOST:PORT/],
])("rejects %s", async (line, message) => {
  const { code, err } = await folder.trial(...line.split(" "));
  expect([code, err]).toEqual([ExitCode.USAGE, expect.stringMatching(message)]);
});

test.each([
  ["r=other,s=c2FsdA==,i=4096", "challenge"],
  ["r=NONCE,s=c2FsdA==,i=1", "challenge"],
  ["r=NONCE,s=c2FsdA==,i=4096", "signature"],
])("SCRAM rejects a server that only ever responds with %s", async (response, part) => {
  const login = { mechanism: "SCRAM-SHA-256", username: "user", password: "secret" };
  const exchange = async (message: string) => response.replace("NONCE", message.split(",r=")[1]);
  await expect(scram(login, exchange)).rejects.toThrow(`${part} is invalid`);
});
