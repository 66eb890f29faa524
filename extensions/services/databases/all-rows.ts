/** Reads every row of a SQL database, for the checks of `effects`. */

import type { Flow } from "../../../src/sim/index.ts";
import { parseExactly } from "../host/effects/exact-json.ts";
import type { Row } from "../host/neighbors/service-host.ts";

/** Generates one query per table, each of which returns its rows as `Row` objects in JSON. */
export const POSTGRES_QUERIES = `select format(
    'select json_build_object(''table'', %L, ''columns'', row_to_json(t.*)) from %I.%I t', tablename, schemaname, tablename)
  from pg_tables where schemaname not in ('pg_catalog', 'information_schema') order by schemaname, tablename`;

/** The same for MySQL, where UUIDs are often stored as bytes. */
export const MYSQL_QUERIES = `set session group_concat_max_len = 1000000;
  select concat('select json_object(''table'', ', quote(table_name), ', ''columns'', json_object(',
    group_concat(quote(column_name), ', ', if(data_type regexp 'binary|blob|bit', 'hex', ''), '(\`', column_name, '\`)'
      order by ordinal_position),
    ')) from \`', table_schema, '\`.\`', table_name, '\`')
  from information_schema.columns
  where table_schema not in ('mysql', 'information_schema', 'performance_schema', 'sys')
  group by table_schema, table_name order by table_schema, table_name`;

export function* allRows(queries: string, query: (sql: string) => Flow<string[]>): Flow<Row[]> {
  const rows: Row[] = [];
  for (const sql of yield* query(queries)) {
    for (const text of yield* query(sql)) rows.push(parseExactly(text) as Row);
  }
  return rows;
}
