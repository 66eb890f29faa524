/** Tests that a login is found where Kafka's tools find it. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { readCommandConfig } from "../../serve/client/security/command-config.ts";

const folder = mkdtempSync(join(tmpdir(), "logins-"));
afterAll(() => rmSync(folder, { recursive: true }));

function loginOf(inline, file, options = "-Xmx1g -Djava.security.auth.login.config=jaas.conf") {
  writeFileSync(join(folder, "jaas.conf"), file);
  const text = `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${inline}`;
  return readCommandConfig(text, "client.properties", folder, options).login;
}

const OTHER = 'M required username="other" password="old";';

test.each([
  'M required username=ann password="a//b;/*" /* password="old" */;',
  `M required /* it's new */ username = 'ann' password="a//b;/*"; // password="old"`,
])("comments and other entries are skipped around %s", (module) => {
  const login = { username: "ann", password: "a//b;/*" };
  expect(loginOf(module, `KafkaClient { ${OTHER} };`)).toMatchObject(login);
  const file = `// KafkaClient {\nKafkaServer { ${OTHER} };\nKafkaClient{\n${module}\n};\nClient { ${OTHER} };`;
  expect(loginOf("", file)).toMatchObject(login);
});

test("a missing login is reported where it was looked for", () => {
  expect(() => loginOf("", `Client { ${OTHER} };`)).toThrow(/jaas.conf.*KafkaClient/);
  expect(() => loginOf("", "", "")).toThrow(/sasl.jaas.config.*KAFKA_OPTS/);
  expect(() => loginOf("", "", "-Djava.security.auth.login.config=no")).toThrow(/cannot read/);
});
