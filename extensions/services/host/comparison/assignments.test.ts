import { expect, test } from "vitest";
import { changeOf } from "./assignments.ts";

test.each([
  ["update accounts set owed = owed + $2 where name = $1", "adds"],
  ['UPDATE public."accounts" SET at = now(), "owed" = COALESCE("owed", 0) - $1', "adds"],
  ["insert into accounts values (?, ?) on duplicate key update owed = owed + values(owed)", "adds"],
  [
    "insert into accounts values ($1) on conflict (name) do update set owed = excluded.owed + 1",
    "writes",
  ],
  ["update accounts set note = 'owed = owed + 1', owed = $1", "writes"],
  ["insert into accounts values ($1, $2)", "writes"],
  ["update accounts set owed = owed + case when $1 then 5 else 0 end", "writes"],
  ["update accounts", "writes"],
  ["update accounts set at = $1 where owed = owed + 0", null],
  ["update accounts set owed = nextval('numbers')", null],
  ["update others set owed = owed + 1", null],
])("the change of accounts.owed in %s is %s", (statement, change) => {
  expect(changeOf(statement, "accounts", "owed")).toBe(change);
});
