/** Finds the environment variables that a module reads without a default, and that nothing sets. */
import { posix } from "node:path";
import { type Environment, envFile } from "./compose.ts";
import type { ProjectFiles } from "./project-files.ts";

const NODE_VARIABLE = /process\.env\.([A-Z]\w*)\b(?![\w\s)!]*(?:\|\||\?|[=!]=|&&))/g;
const PYTHON_VARIABLE = /(?:environ\[|environ\.get\(|getenv\()["']([A-Z]\w*)["'][\])](?! +or\b)/g;
const GO_VARIABLE = /os\.Getenv\("([A-Z]\w*)"\)/g;
/** A struct tag of the usual configuration libraries, for a field without a default. */
const GO_TAG = /`(?![^`]*efault)[^`\n]*\benv(?:config)?:"([A-Z]\w*)[^`\n]*required[^`\n]*`/g;
const SETTINGS_CLASS = /^class \w+\(BaseSettings\):\n((?:[ \t].*\n?|\n)*)/gm;
const SPRING_VARIABLE = /\$\{([A-Z]\w*)\}/g;
/** Every application gets these. */
const PROVIDED = ["HOSTNAME", "KAFKA_BROKERS", "NODE_ENV"];
const BROKER_ADDRESS = /(BOOTSTRAP|BROKER)(_?(SERVER|URL|ADDRESS|LIST))?S?$/;

/** Pydantic reads each field of a settings class from the variable of that name. */
function requiredSettings(text: string): string[] {
  return [...text.matchAll(SETTINGS_CLASS)].flatMap(([, body = ""]) => {
    const [, prefix = ""] = /env_prefix *= *["'](\w+)/.exec(body) ?? [];
    const fields = [...body.matchAll(/^(?: {2,4}|\t)(\w+) *: *\w[^=\n]*$/gm)];
    return fields.map(([, name]) => `${prefix}${name}`.toUpperCase());
  });
}

export function unsetVariables(files: ProjectFiles, folder: string, env: Environment): string[] {
  const namesIn = (paths: RegExp, variable: RegExp): string[] =>
    files
      .matching(paths, folder)
      .flatMap((path) => [...files.text(path).matchAll(variable)].map(([, name = ""]) => name));
  const read = [
    ...namesIn(/\.[cm]?[jt]s$/, NODE_VARIABLE),
    ...namesIn(/\.py$/, PYTHON_VARIABLE),
    ...namesIn(/(?<!_test)\.go$/, GO_VARIABLE),
    ...namesIn(/(?<!_test)\.go$/, GO_TAG),
    ...files.matching(/\.py$/, folder).flatMap((path) => requiredSettings(files.text(path))),
    ...namesIn(/\/application\.(properties|ya?ml)$/, SPRING_VARIABLE),
  ];
  const known = { ...envFile(files, posix.join(folder, ".env")), ...env };
  return [...new Set(read)].filter((name) => !known[name] && !PROVIDED.includes(name));
}

/** Values for the variables that can only mean the brokers' address. */
export function brokerVariables(names: readonly string[]): Environment {
  const wanted = names.filter((name) => BROKER_ADDRESS.test(name));
  return Object.fromEntries(wanted.map((name) => [name, "kafka:9092"]));
}
