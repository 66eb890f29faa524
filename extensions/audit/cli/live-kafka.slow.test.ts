/** Audits ordinary Kafka processes on loopback. Kafka's own request log shows what the audit sends. */
import { pbkdf2Sync } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { ExitCode } from "../../../src/cli/exit-code.ts";
import { soakOnly } from "../../../src/util/testing/samples.ts";
import { missingTools } from "../../real-kafka/install/required-tools.ts";
import { KafkaClient } from "../../serve/client/client.ts";
import { reassign } from "../../serve/client/placement.ts";
import { allow } from "../../serve/describe/testing/acls.ts";
import {
  assertReadBack,
  type Configuration,
  configure,
} from "../../serve/describe/testing/configured.ts";
import { createStores, KEY_PASSWORD, STORE_PASSWORD } from "../../serve/describe/testing/stores.ts";
import { RealCluster } from "../../serve/testing/real-cluster.ts";

const lacksTools = missingTools().length > 0;
const folder = new TestFolder();
const textOf = (name: string): string => readFileSync(join(folder.path, name), "utf8");
beforeAll(() => (lacksTools ? undefined : createStores(folder.path)));
afterAll(() => folder.remove());

const PASSWORD = "login-secret, =;";
const PATIENCE = { timeout: 60_000, interval: 500 };
const SECURITY = "org.apache.kafka.common.security";

function configuration(release: string, voters: number[]): Configuration {
  const common = { "min.insync.replicas": 2, "replica.lag.time.max.ms": 25_000 };
  const users = ["reader", "partial", "nobody"]
    .map((user) => `user_${user}="${PASSWORD}"`)
    .join(" ");
  const scram = `${SECURITY}.scram.ScramLoginModule required;`;
  const config = {
    ...common,
    "authorizer.class.name":
      voters.length > 0
        ? "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
        : "kafka.security.authorizer.AclAuthorizer",
    "super.users": "User:ANONYMOUS;User:CN=client",
    "ssl.keystore.type": "PEM",
    "ssl.keystore.location": join(folder.path, "broker.pem"),
    "ssl.truststore.location": join(folder.path, "trust.jks"),
    "ssl.truststore.password": STORE_PASSWORD,
    "ssl.client.auth": "required",
    "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
    "listener.name.sasl_ssl.plain.sasl.jaas.config": `${SECURITY}.plain.PlainLoginModule required ${users};`,
    "listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config": scram,
    "listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config": scram,
    // Kafka does not treat this one as sensitive.
    "sasl.oauthbearer.expected.issuer": "visible-secret",
  };
  return {
    ...{
      release,
      voters,
      common,
      isDynamic: true,
      protocols: ["SSL", "SASL_SSL"],
      logsRequests: true,
    },
    brokers: Object.entries({ 0: "east", 7: "west", 21: "east" }).map(([id, rack]) => ({
      id: Number(id),
      config: { ...config, "broker.rack": rack },
    })),
    clusterWide: { "log.retention.ms": 86_400_000 },
    topics: [
      { name: "clicks", replicas: [[21, 0]], config: { "min.insync.replicas": 1 } },
      { name: "logs", replicas: [[0]], config: { "unclean.leader.election.enable": true } },
      {
        name: "orders.v1",
        replicas: [
          [7, 21, 0],
          [0, 7, 21],
        ],
        config: { "cleanup.policy": "compact,delete" },
      },
    ],
  };
}

const store = (kind: string, file: string, password = STORE_PASSWORD): string =>
  `ssl.${kind}store.location=${file}\nssl.${kind}store.password=${password}\n`;
const TRUST = store("trust", "trust.jks");
const KEY = `ssl.key.password=${KEY_PASSWORD}\n`;
const login = (mechanism: string, user = "reader", password = PASSWORD): string =>
  `${TRUST}sasl.mechanism=${mechanism}\nsasl.jaas.config=Module required \\\n  username='${user}' \\\n  password="${password}";`;

const CLUSTERS = [["4.4.0", [7]], ...soakOnly(["3.9.2", []])];

describe.skipIf(lacksTools).each(CLUSTERS)("Kafka %s", (release, voters) => {
  const configured = configuration(release, voters);
  const isKRaft = voters.length > 0;
  let cluster: RealCluster;
  let admin: KafkaClient;

  function audit(protocol: string, properties: string, server = cluster.address(0, protocol)) {
    folder.write(
      "client.properties",
      `security.protocol=${protocol}\nrequest.timeout.ms=60000\n${properties}`,
    );
    const flags = "--command-config client.properties --snapshot cluster.json --dry-run --json";
    return folder.trial("audit", "--bootstrap-server", server, ...flags.split(" "));
  }

  async function read(protocol = "PLAINTEXT", properties = "", server?: string) {
    const { code, out, err } = await audit(protocol, properties, server);
    expect([code, err]).toEqual([0, ""]);
    const text = textOf("cluster.json");
    expect(text + out).not.toMatch(/secret|127\.0\.0\.1|User:/);
    const unknown = JSON.parse(out).unknown.map(({ key }) => key);
    return { text, unknown, snapshot: JSON.parse(text) };
  }

  beforeAll(async () => {
    cluster = await RealCluster.start(configured);
    const server = cluster.address(0);
    admin = new KafkaClient({ bootstrapServers: server });
    for (const [mechanism, bits] of [
      [1, 256],
      [2, 512],
    ]) {
      const [salt, iterations] = [Buffer.from("salt"), 4096];
      const saltedPassword = pbkdf2Sync(PASSWORD, salt, iterations, bits / 8, `sha${bits}`);
      const upsertions = [{ name: "reader", mechanism, iterations, salt, saltedPassword }];
      await admin.controller("AlterUserScramCredentials", { upsertions });
    }
    await allow(server, "partial", "Describe", ["kafka-cluster", "clicks", "orders.v1"]);
    await allow(server, "partial", "DescribeConfigs", ["orders.v1"]);
    await allow(server, "reader", "Describe", ["kafka-cluster", "*"]);
    await allow(server, "reader", "DescribeConfigs", ["kafka-cluster", "*"]);
    await configure(cluster, configured);
  }, 600_000);

  afterAll(async () => {
    await admin?.close();
    await cluster?.stop();
  });

  test("reads back what was configured, from any broker", async () => {
    for (const { id } of configured.brokers)
      assertReadBack((await read("PLAINTEXT", "", cluster.address(id))).text, configured);
  });

  test.each(["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"])(
    "logs in with %s, and needs only the documented ACLs",
    async (mechanism) => {
      assertReadBack((await read("SASL_SSL", login(mechanism))).text, configured);
      const { code, err } = await audit("SASL_SSL", login(mechanism, "reader", "wrong-secret"));
      expect([code, err]).toEqual([
        ExitCode.USAGE,
        expect.stringContaining("Authentication failed"),
      ]);
      expect(err).not.toContain("secret");
    },
  );

  test.each([
    ["trust.jks", "client.jks", KEY],
    ["trust.p12", "client.p12", ""],
    ["trust.p12", "rc2.p12", ""],
    ["trust.p12", "des.p12", ""],
    ["trust.jceks", "ber.p12", ""],
    ["trust.p12", "two-keys.p12", ""],
    ["root.crt", "client.pem", KEY],
    ["broker.crt", "client.pem", KEY],
  ])("connects with %s and %s", async (trusted, own, more) => {
    assertReadBack(
      (await read("SSL", store("trust", trusted) + store("key", own) + more)).text,
      configured,
    );
  });

  test("connects with PEM in the properties", async () => {
    const inline = (name: string, ...files: string[]): string =>
      `ssl.${name}=${files.map(textOf).join("").trim().replaceAll("\n", " \\\n")}\n`;
    const properties =
      inline("truststore.certificates", "root.crt") +
      inline("keystore.key", "encrypted.key") +
      inline("keystore.certificate.chain", "client.crt", "middle.crt");
    assertReadBack((await read("SSL", properties + KEY)).text, configured);
  });

  test("verifies the broker's name unless that is turned off", async () => {
    const server = cluster.address(0, "SASL_SSL").replace("127.0.0.1", "localhost");
    expect((await audit("SASL_SSL", login("PLAIN"), server)).err).toMatch(/localhost. is not/);
    await read("SASL_SSL", `${login("PLAIN")}\nssl.endpoint.identification.algorithm=`, server);
  });

  test.each([
    [
      "an untrusted broker",
      "SSL",
      "SSL",
      `${store("trust", "stranger.crt")}ssl.endpoint.identification.algorithm=`,
      /issuer|verify/,
    ],
    ["a missing client certificate", "SSL", "SSL", TRUST, /check\sthe\sstores/],
    [
      "a wrong JKS password",
      "SSL",
      "SSL",
      store("trust", "trust.jks", "x"),
      /:3: .*password\sis\swrong/s,
    ],
    [
      "a wrong PKCS12 password",
      "SSL",
      "SSL",
      store("key", "rc2.p12", "x"),
      /:3: .*password\sis\swrong/s,
    ],
    [
      "a wrong key password",
      "SSL",
      "SSL",
      store("key", "client.jks"),
      /ssl.key.password: expected/,
    ],
    ["a key in JCEKS", "SSL", "SSL", store("key", "client.jceks"), /JCEKS.*-importkeystore/s],
    ["plaintext on a TLS port", "PLAINTEXT", "SSL", "", /security.protocol=PLAINTEXT/],
    ["a missing login", "SSL", "SASL_SSL", TRUST, /security.protocol=SSL/],
    ["a needless login", "SASL_PLAINTEXT", "PLAINTEXT", login("PLAIN"), /no\sSASL\smechanism/],
  ])("explains %s", async (_, protocol, listener, properties, message) => {
    const { code, err } = await audit(protocol, properties, cluster.address(0, listener));
    expect([code, err]).toEqual([ExitCode.USAGE, expect.stringMatching(message)]);
  });

  test("lists what the user may not read as unknown", async () => {
    const denied = { unknown: "not authorized" };
    const partial = await read("SASL_SSL", login("PLAIN", "partial"));
    expect(partial.snapshot).toMatchObject({
      hiddenTopics: 1,
      brokers: Array(3).fill({ config: denied }),
      topics: [{ config: denied }, { config: { "min.insync.replicas": "2" } }],
    });
    expect(partial.unknown).toEqual(
      expect.arrayContaining(["topics", "topics[clicks].config.min.insync.replicas"]),
    );
    const nobody = await read("SASL_SSL", login("PLAIN", "nobody"));
    expect(nobody.snapshot).toMatchObject({
      topics: [],
      hiddenTopics: denied,
      reassigning: denied,
    });
    expect(nobody.unknown).toEqual(
      expect.arrayContaining(["topics", isKRaft ? "cluster.controllers" : "cluster.zookeeper"]),
    );
  });

  test("keeps a broker that is down, and leaves out a replica that is being added to it", async () => {
    await cluster.stopBroker(21);
    await admin.metadata([]);
    await reassign(admin, [{ topic: "logs", partition: 0, replicas: [0, 21] }]).catch((error) => {
      // With ZooKeeper, Kafka rejects a reassignment to a broker that is down.
      if (isKRaft) throw error;
    });
    await vi.waitFor(async () => {
      const { snapshot, unknown } = await read(
        "PLAINTEXT",
        "",
        `${cluster.address(21)},${cluster.address(0)}`,
      );
      const down = { unknown: "down" };
      expect(snapshot.brokers[2]).toEqual({ id: 21, rack: isKRaft ? "east" : down, config: down });
      expect(snapshot.topics).toMatchObject(
        configured.topics.map(({ replicas }) => ({ replicas })),
      );
      expect([snapshot.reassigning, snapshot.underReplicated]).toEqual(isKRaft ? [1, 4] : [0, 3]);
      expect(snapshot.topics[0]).toMatchObject({ leaders: [0], isr: [[0]] });
      expect(unknown.includes("cluster.racks")).toBe(!isKRaft);
    }, PATIENCE);
  });

  test("has sent only requests that describe, and created no topic although the brokers would", async () => {
    await read("SASL_SSL", login("PLAIN"));
    const lines = cluster.log
      .split("\n")
      .filter((line) => line.includes('"clientId":"kafka-trial-audit"'));
    const apis = new Set(lines.map((line) => /"requestApiKeyName":"(\w+)"/.exec(line)?.[1]));
    // Kafka logs a handshake only on a listener that does not expect one.
    apis.delete("SASL_HANDSHAKE");
    expect([...apis].sort()).toEqual([
      "API_VERSIONS",
      "DESCRIBE_CLUSTER",
      "DESCRIBE_CONFIGS",
      "DESCRIBE_LOG_DIRS",
      ...(isKRaft ? ["DESCRIBE_QUORUM"] : []),
      "LIST_GROUPS",
      "LIST_PARTITION_REASSIGNMENTS",
      "METADATA",
    ]);
    for (const line of lines.filter((one) => one.includes('"METADATA"')))
      expect(line).toContain('"topics":null,"allowAutoTopicCreation":false');
    const names = async () => (await admin.metadata(null)).topics.map(({ name }) => name).sort();
    expect(await names()).toEqual(configured.topics.map(({ name }) => name));
    await admin.metadata(["control"], true);
    await vi.waitFor(async () => expect(await names()).toContain("control"), PATIENCE);
  });
});
