import { expect, test } from "vitest";
import { imageOf } from "./dockerfile.ts";

test.each([
  ["indented, with tabs", 'FROM node:24\n  cmd\t["node", "main.js"]'],
  ["with a comment in a continued line", 'FROM node:24\nCMD ["node", \\ \n# Why\n  "main.js"]'],
  ["with another escape character", "# escape=`\nFROM node:24\nCMD node `\n  main.js"],
  ["before a here-document", "FROM node:24\nCMD node main.js\nRUN <<END\nFROM a\nCMD b\nEND\n"],
  ["in a relative folder", "FROM node:24\nWORKDIR /srv\nWORKDIR app\nCMD node /srv/app/main.js"],
])("reads a command %s", (_, dockerfile) => {
  expect(imageOf(dockerfile)).toMatchObject({
    base: "node:24",
    command: ["node", expect.stringMatching(/^(\.\/)?main\.js$/)],
  });
});

test("a stage has the base, the command and the copies of those that it is built on", () => {
  const dockerfile = `FROM --platform=linux/amd64 python:3.12 AS base
WORKDIR /app
COPY --chown=1:1 ["my conf", "conf"]
ENTRYPOINT ["python"]
FROM golang AS other
CMD ["other"]
FROM base AS worker
COPY --from=other /bin/tool /bin
ADD worker.py /opt/
CMD ["worker.py"]
FROM nginx`;
  expect(imageOf(dockerfile).base).toBe("nginx");
  expect(imageOf(dockerfile, { target: "worker" })).toEqual({
    base: "python:3.12",
    command: ["python", "worker.py"],
    copies: [
      { source: "my conf", target: "/app/conf/my conf" },
      { source: "my conf", target: "/app/conf" },
      { source: "worker.py", target: "/opt/worker.py" },
      { source: "worker.py", target: "/opt" },
    ],
  });
});
