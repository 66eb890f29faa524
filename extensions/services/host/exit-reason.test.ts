import { describe, expect, it } from "vitest";
import { exitReason, lastException, withAdvice } from "./exit-reason.ts";
import { missingNeighbor } from "./missing-neighbors.ts";

const reason = (text: string, stream: "out" | "err" = "err") =>
  exitReason(
    text.split("\n").map((line) => ({ text: line, stream })),
    1,
  );

describe("the reason for an exit", () => {
  it("is the innermost cause of a Java exception", () => {
    const trace = `Exception in thread "main" java.lang.IllegalStateException: no database
\tat Service.main(Service.java:9)
Caused by: org.postgresql.util.PSQLException: Connection refused
Caused by: java.net.ConnectException: Connection refused
\t... 12 more`;
    expect(reason(trace)).toBe("java.net.ConnectException: Connection refused");
  });

  it("is Spring Boot's description, if it prints one", () => {
    const report =
      "APPLICATION FAILED TO START\n\nDescription:\n\nFailed to configure a DataSource\n\nAction:\n\nConsider";
    expect(reason(report, "out")).toBe("Failed to configure a DataSource");
  });

  it("is a logged error without its color, or else the last line of error output", () => {
    expect(
      reason("\x1b[31m12:00 TypeError: url is undefined\x1b[0m\n    at main (a.js:1)\nbye", "out"),
    ).toBe("TypeError: url is undefined");
    expect(reason("starting\nMissing variable: DB_HOST")).toBe("Missing variable: DB_HOST");
  });

  it.each(["", "\n    at main"])("ends with its message in a line of JSON", (rest) => {
    const line = JSON.stringify({ message: `Crash: TypeError: no URL${rest}`, groupId: "g" });
    expect(reason(line)).toBe("TypeError: no URL");
  });

  it.each(["╰───╯", "=====", "});", "  ^^^", "+--+--+"])("is not the decoration %s", (line) => {
    expect(reason(`Нет команды\n${line}`)).toBe("Нет команды");
  });

  it("falls back to the exit code and the last output", () => {
    expect(reason("starting", "out")).toBe('it exited with code 1 after printing "starting"');
    expect(exitReason([], 3)).toBe("it exited with code 3 and printed nothing");
  });

  it("is the message of a Go panic", () => {
    const trace =
      "panic: no connection\n\ngoroutine 1 [running]:\nmain.main()\n\t/a/main.go:8 +0x13";
    const lines = trace.split("\n").map((text) => ({ text, stream: "err" as const }));
    expect(exitReason(lines, 2)).toBe("panic: no connection");
  });

  it("takes the error of a structured log line for an exception", () => {
    const text = '{"level":"error","error":"no such table","message":"cannot save"}';
    expect(lastException([{ text, stream: "err" }])).toBe("no such table");
  });

  it("advises building a package of the project", () => {
    expect(withAdvice("Cannot find module 'shared/dist/index.js'")).toContain("build it first");
  });
});

it.each([
  ["localhost", 5432, "add services: [{ postgres: 17 }]"],
  ["redis-cache", 6380, "add services: [{ redis: 7, port: 6380 }]"],
  ["registry", 8081, "add http: { schemaRegistry: 8081 }"],
  ["search", 9200, "Elasticsearch, which a trial does not have"],
  ["keycloak", 8080, "an OIDC provider, which a trial does not have"],
  ["api.example.com", 443, '"ANY https://api.example.com/*"'],
])("a refused connection to %s:%d comes with advice", (host, port, advice) => {
  expect(
    missingNeighbor([
      { host: "zipkin", port: 9411 },
      { host, port },
    ]),
  ).toContain(advice);
});

it("an exception is placed at the innermost frame of the user's own code", () => {
  const trace = [
    "Traceback (most recent call last):",
    '  File "/shop/api.py", line 4, in add',
    '  File "/shop/prices.py", line 9, in total',
    '  File "/shop/.venv/lib/python3.11/site-packages/lib.py", line 1, in get',
    "KeyError: 'cents'",
  ];
  expect(lastException(trace.map((text) => ({ text, stream: "err" })))).toBe(
    "KeyError: 'cents' (at /shop/prices.py:9)",
  );
});
