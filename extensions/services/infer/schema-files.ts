/** Finds the SQL files that a developer applies by hand, or with a migration tool, before a first start. */
import { posix } from "node:path";
import type { ProjectFiles } from "./project-files.ts";

const SOURCE =
  /\.(java|kt|py|go|[cm]?[jt]s|properties)$|application[\w-]*\.ya?ml$|pom\.xml$|\.gradle(\.kts)?$/;
/** Programs that run apart from the services. */
const CHORE = /(^|\/)(scripts?|tools|(cmd|bin)\/[^/]*migrat[^/]*)\/|_test\.go$/;
const CREATES_SCHEMA = [
  /create table|\.sql["'`]|go:embed .*(sql|migrat)/i,
  /flyway|liquibase|ddl-auto\W+(create|update)|sql\.init/,
  /migrate\.New|goose\.(Up|Run)|AutoMigrate|create_all|synchronize: *true|\.sync\(/,
];
const UNDO = /down\.sql$|rollback|undo|drop|\/U\d|src\/main\/resources\//i;
const TABLE = /create table (?:if not exists )?([\w."`]+)/gi;

/** Returns nothing if the applications seem to create their tables themselves. */
export function schemaFiles(files: ProjectFiles): string[] {
  const sources = files.matching(SOURCE).filter((path) => !CHORE.test(path));
  if (sources.some((path) => CREATES_SCHEMA.some((sign) => sign.test(files.text(path))))) return [];
  const scripts = files.matching(/\.sql$/).filter((path) => !UNDO.test(path));
  // Prisma has a folder for each migration.
  const folderOf = (path: string): string => posix.dirname(path.replace(/\/migration\.sql$/, ""));
  const tablesOf = (path: string): string[] =>
    [...files.text(path).replace(/\s+/g, " ").matchAll(TABLE)].map(([, name = ""]) => name);
  const created = new Set<string>();
  return [...new Set(scripts.map(folderOf))].flatMap((folder) => {
    const isSeries = /migrat/i.test(folder);
    const paths = scripts
      .filter((path) => folderOf(path) === folder && (isSeries || tablesOf(path).length > 0))
      .sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
    const tables = paths.flatMap(tablesOf);
    // A second folder with the same tables is another copy of the schema.
    if (tables.length === 0 || tables.some((table) => created.has(table))) return [];
    for (const table of tables) created.add(table);
    return paths;
  });
}
