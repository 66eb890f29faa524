/** Leaves a gap in every sequence, as a rollback does, so that a twin shows which fields they number. */
import type { Flow } from "../../../src/sim/index.ts";
import { SEQUENCE_GAP } from "../host/neighbors/service-host.ts";

/**
 * Each of these generates one statement per sequence that has room for the gap. The gap depends on the
 * name, so that two sequences no longer agree by chance. It starts from a round number, so that twins which
 * have used a few more or fewer numbers continue alike.
 */
export const POSTGRES_SEQUENCES = `select format('select setval(%L, %s)',
    format('%I.%I', schemaname, sequencename), (coalesce(last_value, start_value) / ${SEQUENCE_GAP} + 2) * ${SEQUENCE_GAP} + (hashtext(sequencename) & 65535))
  from pg_sequences where max_value - ${3 * SEQUENCE_GAP} > coalesce(last_value, start_value) order by 1`;

export const MYSQL_SEQUENCES = `select concat('alter table \`', table_schema, '\`.\`', table_name,
    '\` auto_increment = ', (coalesce(t.auto_increment, 1) div ${SEQUENCE_GAP} + 2) * ${SEQUENCE_GAP} + (crc32(table_name) & 65535))
  from information_schema.columns c join information_schema.tables t using (table_schema, table_name)
  where c.extra like '%auto_increment%' and c.data_type in ('mediumint', 'int', 'bigint')
    and table_schema not in ('mysql', 'sys') order by 1`;

export function* advanceSequences(
  statements: string,
  query: (sql: string) => Flow<string[]>,
): Flow<void> {
  for (const sql of yield* query(statements)) yield* query(sql);
}
