/** Tests real database servers. The tests of a server that is not installed are skipped. */
import { describe, expect, it } from "vitest";
import {
  failureFile,
  formatFailureFile,
  parseFailureFile,
} from "../../../../src/analysis/replay/failure-file.ts";
import {
  SERVICE_KINDS,
  type ServiceKind,
} from "../../../../src/scenario/applications/services-schema.ts";
import { isMissing, runScenario, writersOf } from "../testing/scenarios.ts";

const LOGIN = { user: "app", password: "secret" };
/** With these settings, a server syncs every write before it acknowledges it, or only once a second. */
const SYNCING: { readonly [kind in ServiceKind]?: { always: object; rarely: object } } = {
  postgres: { always: {}, rarely: { synchronous_commit: "off", wal_writer_delay: "1s" } },
  redis: { always: { appendonly: true, appendfsync: "always" }, rarely: { appendonly: true } },
  mariadb: { always: {}, rarely: { innodb_flush_log_at_trx_commit: 2 } },
};

describe.for(SERVICE_KINDS)("real %s", (kind) => {
  const machine = `${kind}1`;
  const { always = {}, rarely } = SYNCING[kind] ?? {};
  const powerLoss = (at: string) => ({ "power-off": machine, at, for: "200ms", unsynced: "lost" });

  it.skipIf(isMissing(kind))("keeps acknowledged writes under faults, and repeats exactly", () => {
    const faults = [
      { kill: machine, at: "1s", for: "200ms" },
      { pause: machine, at: "3s", for: "500ms" },
      powerLoss("4s"),
    ];
    const more = kind === "mariadb" ? { database: "shop", init: ["./init-mysql.sql"] } : {};
    // After a crash, MySQL takes about 20 simulated seconds to accept connections again.
    const longer = kind === "mysql" ? { duration: "32s" } : {};
    const scenario = { ...writersOf(kind, faults, { config: always, ...more }), ...longer };
    const first = runScenario(scenario);
    expect([first.verdict, first.why]).toEqual(["held", null]);
    expect(first.committed.length).toBeGreaterThan(20);
    expect(runScenario(scenario).fingerprint).toBe(first.fingerprint);
  });

  if (rarely === undefined) return;
  it.skipIf(isMissing(kind))("loses unsynced writes on power loss, but not on a kill", () => {
    const settings = { config: rarely, ...LOGIN };
    const lost = runScenario(writersOf(kind, [powerLoss("2900ms"), powerLoss("5700ms")], settings));
    expect(lost.violations[0]?.observed).toMatch(/^\d+ acknowledged writes are lost/);
    // Postgres keeps such writes in its own memory, so a kill loses them too.
    if (kind === "postgres") return;
    const kill = { kill: machine, at: "2900ms", for: "200ms" };
    expect(runScenario(writersOf(kind, [kill], settings)).verdict).toBe("held");
  });
});

describe.skipIf(isMissing("postgres"))("setting up real Postgres", () => {
  const run = (service: object) =>
    runScenario({
      services: [{ postgres: "latest", engine: "real", init: ["./init.sql"], ...service }],
      apps: [{ module: "./accounts.cjs" }],
    });

  it("runs init scripts, keeps databases apart, and accepts any login", () => {
    expect(run({}).printed).toEqual(["14 semi;colon", "it's", "42P01", "42501", "1", "7"]);
  });

  it("checks passwords and database names if the scenario sets them", () => {
    const { printed } = run({ ...LOGIN, database: "shop" });
    expect(printed).toEqual(["14 semi;colon", "it's", "42P01", "42501", "28P01", "3D000"]);
  });

  it("is inconclusive if the server rejects an init script or a setting", () => {
    expect(run({ init: ["./accounts.cjs"] }).why).toMatch(
      /cannot start: .*accounts.cjs: syntax error/,
    );
    expect(run({ config: { speed: 1 } }).why).toMatch(/cannot start: .*parameter "speed"/);
  });

  it("pins the engine and version in a failure file, and reads older files as embedded", () => {
    const result = run({ postgres: "1", engine: undefined, init: [] });
    const [{ version } = { version: "" }] = result.services ?? [];
    expect(result.limits).toContain(
      `postgres runs Postgres ${version}, because version 1 is not installed`,
    );
    expect(run({ postgres: "1", init: [] }).requirements).toContainEqual(
      expect.objectContaining({ kind: "release", state: "untested" }),
    );
    const text = formatFailureFile(failureFile(result, { version: "0", build: "0" }));
    const serviceIn = (json: string) => parseFailureFile(json, "failure.json").scenario.services[0];
    expect(serviceIn(text)).toMatchObject({ postgres: version, engine: "real" });
    const older = JSON.parse(text);
    older.scenario.services = [{ postgres: "17" }];
    expect(serviceIn(JSON.stringify(older))).toEqual({ postgres: "17", engine: "embedded" });
  });
});
