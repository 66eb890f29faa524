/** Stores flat objects of one shape by column, which keeps their JSON short and easy to compress. */
import { DeltaColumn, fromDeltas, type StringTable } from "./columns.ts";

/** Integers as deltas, strings as the deltas of their indexes, and anything else as it is. */
type Column =
  | { readonly integers: readonly number[] }
  | { readonly strings: readonly number[] }
  | { readonly values: readonly unknown[] };

export interface PackedTable {
  readonly [field: string]: Column;
}

export interface TableRow {
  [field: string]: unknown;
}

export class Table {
  readonly #fields: readonly string[];
  /** Row after row. With thousands of tables, an array for each column would miss the CPU cache. */
  readonly #cells: unknown[] = [];

  constructor(fields: readonly string[]) {
    this.#fields = fields;
  }

  /** A field that the row lacks is stored as null. */
  push(row: object): void {
    for (const field of this.#fields) this.#cells.push((row as TableRow)[field] ?? null);
  }

  packed(strings: StringTable): PackedTable {
    return Object.fromEntries(
      this.#fields.map((field, index) => [field, packedColumn(this.#column(index), strings)]),
    );
  }

  #column(index: number): unknown[] {
    const values: unknown[] = [];
    for (let i = index; i < this.#cells.length; i += this.#fields.length)
      values.push(this.#cells[i]);
    return values;
  }
}

function packedColumn(values: readonly unknown[], strings: StringTable): Column {
  const deltas = new DeltaColumn();
  if (values.every(Number.isSafeInteger)) {
    for (const value of values) deltas.push(value as number);
    return { integers: deltas.values };
  }
  if (!values.every((value) => value === null || typeof value === "string")) return { values };
  for (const value of values) deltas.push(strings.position(value));
  return { strings: deltas.values };
}

export function rowsOf(table: PackedTable, strings: readonly string[]): TableRow[] {
  const rows: TableRow[] = [];
  for (const [field, column] of Object.entries(table)) {
    const values =
      "values" in column
        ? column.values
        : "integers" in column
          ? fromDeltas(column.integers)
          : Array.from(fromDeltas(column.strings), (index) => strings[index] ?? null);
    for (let i = 0; i < values.length; i++) (rows[i] ??= {})[field] = values[i];
  }
  return rows;
}
