import { expect, test } from "vitest";
import { writesIn } from "./statements.ts";

const PREFIXES = [
  "",
  "-- name: Don't update twice :exec\n",
  `/* ${"delete me ".repeat(20)} */`,
  "WITH due AS (\n  SELECT id FROM outbox WHERE status = 'update pending' ORDER BY created_at\n  FOR UPDATE SKIP LOCKED\n)\n",
];

test.each([
  ["UPDATE\n  stock s SET note = 'it''s -- delete all ' WHERE id = $1", "update stock"],
  [
    'insert into "shop"."orders"(id) values (1) on conflict (id) do update set n = 1',
    "insert shop.orders",
  ],
  ["INSERT INTO `log` VALUES ('a\\' delete b ') ON DUPLICATE KEY UPDATE n = 1", "insert log"],
  ["MERGE INTO stock USING x ON true WHEN MATCHED THEN UPDATE SET n = 1", "merge stock"],
  ["DELETE FROM ONLY outbox", "delete outbox"],
])("%j writes one table, whatever comes before it", (statement, write) => {
  for (const prefix of PREFIXES) expect(writesIn(prefix + statement)).toEqual([write]);
});
