/**
 * Accepts a MongoDB login without knowing the password in advance. In SCRAM the server must prove that
 * it knows the password too. A JavaScript client reveals it (see login.ts). For a Java client, it is
 * looked for in the application's environment, arguments and settings files.
 */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Login } from "../../../src/cluster/wire/wire-login.ts";
import type { ServiceHost } from "../host/neighbors/service-host.ts";
import { loginBy } from "../login.ts";

const SETTINGS_FILE = /\.(properties|ya?ml|conf)$/;
const IN_URL = /:\/\/[^:/@\s]*:([^@\s]+)@/g;
/** Also matches the default in Spring's `${NAME:default}`. */
const IN_SETTING = /(?:password|pwd|secret)\w*["']?\s*[=:]\s*["']?(?:\$\{[^:}]*:)?([^\s"'}]+)/gi;

export function mongoLogin(mechanism: string, host: ServiceHost, client: string): Login {
  const login = loginBy(mechanism, (user) =>
    passwordsOf(host, client).map((password) =>
      mechanism === "SCRAM-SHA-1"
        ? createHash("md5").update(`${user}:mongo:${password}`).digest("hex")
        : password,
    ),
  );
  return (bytes) => {
    const response = login(bytes);
    if (response === null) {
      host.inconclusive(
        `${host.context.name} cannot verify the password of ${client}: set the service's password, or leave it out of the application`,
      );
    }
    return response;
  };
}

function passwordsOf(host: ServiceHost, client: string): string[] {
  const { module = "", env = {}, args = [] } = host.applicationOf(client) ?? {};
  const resources = join(module, "src/main/resources");
  const files = (existsSync(resources) ? readdirSync(resources) : [])
    .filter((name) => SETTINGS_FILE.test(name))
    .map((name) => readFileSync(join(resources, name), "utf8"));
  const values = [...Object.values(env), ...args];
  const text = [...values, ...files].join("\n");
  const found = [IN_URL, IN_SETTING].flatMap((pattern) =>
    Array.from(text.matchAll(pattern), ([, password = ""]) => password),
  );
  const declared = host.spec.password === undefined ? [] : [host.spec.password];
  return [...new Set([...declared, ...found.map(unescaped), ...found, ...values])];
}

function unescaped(text: string): string {
  return text.replace(/(%[0-9a-f]{2})+/gi, (run) =>
    Buffer.from(run.replaceAll("%", ""), "hex").toString(),
  );
}
