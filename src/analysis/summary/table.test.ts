import { expect, test } from "vitest";
import { tableLines, tableRow } from "./table.ts";

const columns = [
  ["Topic", "left"],
  ["Lost", "right"],
] as const;

test("cells are aligned below their headings, and may have several lines", () => {
  const cells = [
    ["orders\n  and pay", "12,000"],
    ["a", "3"],
  ];
  expect(tableLines({ columns, cells })).toEqual([
    "Topic        Lost",
    "orders     12,000",
    "  and pay",
    "a               3",
  ]);
});

test("a color takes no room", () => {
  const red = "\ue000[31ma\ue000[39m";
  expect(tableLines({ columns, cells: [[red, "3"]] })).toEqual(["Topic  Lost", `${red}         3`]);
});

test("a table without cells has no lines", () => {
  expect(tableRow({ columns, cells: [] }).lines).toEqual([]);
});
