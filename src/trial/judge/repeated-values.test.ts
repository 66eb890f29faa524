import { expect, it } from "vitest";
import { story } from "../../checks/checkers/testing/story.ts";
import { HistoryTable } from "../../observe/history/table.ts";
import { withDistinctValues } from "./repeated-values.ts";

/** Lists each op's sent and polled values with their offsets. */
function reported(text: string): string[] {
  const history = withDistinctValues(HistoryTable.from(story(text))).list();
  return history.flatMap(({ type, value }) => {
    const words = value.flatMap((micro) => {
      const all = micro.f === "poll" ? micro.records : [micro];
      return all.map((one) => `${one.value}@${one.offset ?? "?"}`);
    });
    return type === "invoke" || words.length === 0 ? [] : [words.join(" ")];
  });
}

it("a polled value is attributed to the send acknowledged at its offset", () => {
  const history = `
    0 ok send: send x a@0
    0 ok send: send x a@2
    0 ok send: send x b@1
    0 ok send: send y a@0
    1 ok poll: poll x a@0 b@1 a@2, poll y a@0
  `;
  expect(reported(history)).toEqual(["a@0", "a (2)@2", "b@1", "a@0", "a@0 b@1 a (2)@2 a@0"]);
});

it("other copies are attributed to indeterminate sends, one each, and are then duplicates", () => {
  const history = `
    0 ok send: send x a@0
    0 info send: send x a
    0 fail send: send x a
    1 ok poll: poll x a@0 a@1 a@2 a@3
    2 ok poll: poll x a@3 a@1
  `;
  const [, , , first, second] = reported(history);
  expect([first, second]).toEqual(["a@0 a (2)@1 a (3)@2 a@3", "a@3 a (2)@1"]);
});

it("two values at one offset keep their own names", () => {
  const history = `
    0 ok send: send x a@0
    0 ok send: send x a@1
    0 ok send: send x b@1
    0 ok send: send x b@2
    1 ok poll: poll x a@0 a@1
    2 ok poll: poll x a@0 b@1 b@2
  `;
  expect(reported(history).slice(4)).toEqual(["a@0 a (2)@1", "a@0 b@1 b (2)@2"]);
});
