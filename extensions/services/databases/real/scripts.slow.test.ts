import { expect, it } from "vitest";
import { batchesOfScript } from "./mysql-session.ts";
import { stepsOfScript } from "./psql-script.ts";

it.for([
  "select ';', E'\\';', \"a;b\"",
  "do $a$ begin perform $$;$$; end $a$",
  "create rule r as on insert to t do (select 1; select 2)",
  "create function f() returns int begin atomic select case when true then 1 end; end",
])("does not split the psql statement %s", (sql) => {
  const steps = stepsOfScript(`begin; /* a /* nested; */ one; */ ${sql}; -- the end;`);
  expect(steps).toEqual([
    { kind: "sql", sql: "begin" },
    { kind: "sql", sql },
  ]);
});

it("rejects a psql command that it cannot run", () => {
  expect(() => stepsOfScript("\\i other.sql")).toThrow(
    "the psql command \\i other.sql is not supported",
  );
});

it("splits a MySQL script at a custom delimiter", () => {
  const script = "a; b;\nDELIMITER $$\nc; d$$\ne$$\n-- done\ndelimiter ;\nf;";
  expect(batchesOfScript(script).map((batch) => batch.trim())).toEqual([
    "a; b;",
    "c; d",
    "e",
    "f;",
  ]);
});
