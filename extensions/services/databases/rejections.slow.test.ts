/** A rejected write fails without an effect, and its connection stays usable. */
import { expect, test } from "vitest";
import { SMALL_CLUSTER } from "../testing/small-cluster.ts";
import { isMissing, runScenario } from "./testing/scenarios.ts";

test.for([
  ["postgres", "real", "select raise_by"],
  ["postgres", "embedded", "select raise_by"],
  ["mysql", "real", "update total"],
  ["redis", "real", "SET"],
  ["redis", "embedded", "SET"],
  ["mongodb", "real", "insert total"],
  ["mongodb", "embedded", "insert total"],
])("%s (%s) rejects %s", { timeout: 300_000 }, ([kind, engine, request], { skip }) => {
  skip(engine === "real" && isMissing(kind));
  const { printed, committed, why } = runScenario({
    cluster: SMALL_CLUSTER,
    services: [{ [kind]: "latest", engine }],
    apps: [{ module: "./rejected.cjs", env: { STORE: kind } }],
    faults: [{ "reject-requests": `${kind}1`, request, at: "0s", times: 2 }],
  });
  expect(printed, why).toEqual(["failed", "failed", "done", "total 1"]);
  // The server says which of two SELECT statements wrote.
  if (kind === "postgres" && engine === "real")
    expect(committed.slice(1)).toEqual(["select raise_by($1)"]);
});
