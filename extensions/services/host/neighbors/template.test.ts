import { expect, it } from "vitest";
import { resolveScenario } from "../../../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../../../src/scenario/scenario-file.ts";
import { RandomStreams } from "../../../../src/sim/index.ts";
import { filled, textOfTemplate } from "../../../../src/workloads/template.ts";

it("escapes the request's fields in JSON, and keeps their types", () => {
  const template = textOfTemplate({ said: "is {{body.text}}", amount: "{{body.amount}}" });
  const request = { text: 'a "quote"', amount: 20 };
  const text = filled(template, {
    random: new RandomStreams("1").stream("test"),
    number: 1,
    request,
  });
  expect(JSON.parse(text)).toEqual({ said: 'is a "quote"', amount: 20 });
});

it.for([
  ['"200 {{uid}}"', /no placeholder "uid"/],
  ['"999 x"', /http.yaml:3: .*status/],
] as const)("rejects the answer %s", ([response, message]) => {
  const text = `name: http\ndescription: A test.\nhttp: { answers: { "GET http://a/": ${response} } }\napps: [{ module: a.js }]\ntopics: []`;
  expect(() => resolveScenario(parseScenarioFile(text, "http.yaml"), "1")).toThrow(message);
});
