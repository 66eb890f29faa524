/** Surveys a project's files, before anything is built or run. */

import { basename, posix } from "node:path";
import type { AddressFields } from "../../../src/scenario/applications/address-schema.ts";
import {
  nameOfModule,
  RESERVED_NAME,
  RESTART_POLICY,
} from "../../../src/scenario/applications/apps-schema.ts";
import { builtServices, preparationsOf, programsOf } from "./built-services.ts";
import {
  addressesOf,
  type ComposeService,
  composeServices,
  type Environment,
  serviceOfModule,
} from "./compose.ts";
import { concealedEnvironment, concealedStart } from "./conceal.ts";
import { runnableModules } from "./modules.ts";
import type { ProjectFiles } from "./project-files.ts";
import type { RunnableModule } from "./runnable-module.ts";
import { brokerVariables, unsetVariables } from "./unset-variables.ts";

/** An entry of a scenario's `apps`. */
export interface ApplicationEntry extends AddressFields {
  readonly name: string;
  readonly module?: string;
  readonly command?: readonly string[];
  readonly env?: Environment;
  readonly load?: boolean;
  readonly dependsOn?: { readonly [name: string]: string };
}

export interface FoundApplication {
  readonly entry: ApplicationEntry;
  readonly module: RunnableModule;
  readonly service: ComposeService | undefined;
  /** Its position among the programs that run before the service's own. */
  readonly preparation?: number | undefined;
  /** Names the files in which the application and its environment were found. */
  readonly origin: string;
}

export interface Survey {
  readonly files: ProjectFiles;
  readonly compose: readonly ComposeService[];
  readonly applications: readonly FoundApplication[];
  /** Notes about unreadable files, each as a label and a sentence. */
  readonly remarks: readonly [string, string][];
  readonly notCovered: readonly string[];
}

/** A longer project name would crowd the screens. */
const LONGEST_NAME = 20;
const SAMPLE_ENV = /(^|\/)\.?env\.(example|sample|template|dist)$/;
const IN_PROCESS_STORE = /\b(h2|hsqldb|derby|sqlite|rocksdb|leveldb|bbolt|badger)/i;
const BUILD_FILE =
  /(^|\/)(pom\.xml|build\.gradle(\.kts)?|package\.json|go\.mod|requirements[\w-]*\.txt|pyproject\.toml)$/;

/** The text of the files that list a folder's dependencies. */
export function dependenciesOf(files: ProjectFiles, folder: string): string {
  const paths = files.matching(BUILD_FILE, folder).filter((path) => posix.dirname(path) === folder);
  return paths.map((path) => files.text(path)).join("\n");
}

function environmentOf(
  files: ProjectFiles,
  { folder, envFiles, env: required }: RunnableModule,
  service: ComposeService | undefined,
): { readonly env: Environment; readonly from: readonly string[] } {
  // Without a .env file, the sample is what a developer would copy to it.
  const own = posix.join(folder, ".env");
  const samples = files.matching(SAMPLE_ENV).filter((path) => posix.dirname(path) === folder);
  const sources = [...(files.has(own) ? [] : samples.slice(0, 1)), ...envFiles];
  const env = concealedEnvironment(files, sources, service);
  return {
    env: { ...env, ...required, ...brokerVariables(unsetVariables(files, folder, env)) },
    from: [...sources, ...(Object.keys(service?.env ?? {}).length > 0 ? ["Compose"] : [])],
  };
}

type Program = Pick<FoundApplication, "module" | "service" | "preparation">;

function plainName({ root }: ProjectFiles, { name }: RunnableModule): string {
  return nameOfModule(name || (basename(root).length > LONGEST_NAME ? "service" : basename(root)));
}

/** The modules that use Kafka, once for each service that runs them, and then the other built ones. */
function programsIn(files: ProjectFiles, compose: readonly ComposeService[]): Program[] {
  const modules = runnableModules(files);
  const programs = programsOf(files, builtServices(compose));
  const built = [...programs].flatMap(([service, main]): Program[] => [
    { service, module: main },
    ...(service.build === null ? [] : preparationsOf(files, service.build)).map(
      (module, preparation) => ({ service, module, preparation }),
    ),
  ]);
  const unmatched = compose.filter((service) => !programs.has(service));
  const found = modules.flatMap((module): Program[] => {
    const { module: path, folder } = module;
    // A Dockerfile's bare command has its folder as its path.
    const isBare =
      path === folder && module.command !== undefined && module.goPackage === undefined;
    const stated = built.filter(
      (other) => path === (isBare ? other.module.folder : other.module.module),
    );
    if (stated.length > 0) return stated;
    const isAlone = modules.filter((one) => one.folder === folder).length === 1;
    // The service of `cmd/app` is often called `app`, although that word does not name the module.
    const word = posix.parse(path).name;
    const service =
      serviceOfModule(unmatched, isAlone ? folder : path, plainName(files, module)) ??
      unmatched.find(({ name, folders }) => name === word && folders.includes(folder));
    return [{ module, service }];
  });
  return [...new Set([...found, ...built])];
}

function statedFields(service: ComposeService, name: string): AddressFields {
  const { replicas, restartPolicy } = service;
  return {
    ...(replicas > 1 && { count: replicas }),
    ...addressesOf(service, name),
    ...(RESTART_POLICY.test(restartPolicy) && { restartPolicy }),
  };
}

/** Names each service that Compose builds, and that none of the `running` applications stands for. */
export function absentServices(
  compose: readonly ComposeService[],
  running: readonly Pick<FoundApplication, "entry" | "service">[],
): string[] {
  return builtServices(compose)
    .filter(
      (built) =>
        !running.some(
          ({ entry, service }) => service === built || entry.name === nameOfModule(built.name),
        ),
    )
    .map(({ name }) => `${name}, which Compose builds, but which is not among the scenario's apps`);
}

function applicationsOf(
  files: ProjectFiles,
  compose: readonly ComposeService[],
): FoundApplication[] {
  const names: string[] = [];
  return programsIn(files, compose).map(({ module, service, preparation }) => {
    const { module: path, folder, command } = module;
    const isMain = preparation === undefined;
    const stem = service === undefined ? plainName(files, module) : nameOfModule(service.name);
    const found = isMain ? stem : `${stem}-setup`;
    const wanted = RESERVED_NAME.test(found) ? `${found}-app` : found;
    const name = names.includes(wanted)
      ? `${wanted}-${String.fromCharCode(97 + (names.length % 26))}`
      : wanted;
    names.push(name);
    const { env, from } = environmentOf(files, module, service);
    const place = command === undefined ? path : folder;
    const entry = {
      name,
      module: place === "." ? "." : `./${place}`,
      ...concealedStart(files, module, service),
      ...(service && isMain && statedFields(service, name)),
      ...(Object.keys(env).length > 0 && { env }),
    };
    const withEnv = from.length > 0 ? `, with the environment from ${from.join(" and ")}` : "";
    return {
      entry,
      module,
      service,
      preparation,
      origin: `${name} is ${path === "." ? "this folder" : path}${withEnv}`,
    };
  });
}

/** An application waits for what its service depends on, and for the earlier programs of its command. */
function inOrder(applications: readonly FoundApplication[]): FoundApplication[] {
  const rank = ({ preparation = Number.POSITIVE_INFINITY }: FoundApplication): number =>
    preparation;
  return applications.map((application) => {
    const { entry, service } = application;
    const awaited = applications.flatMap((other) => {
      const isEarlier = other.service === service && rank(other) < rank(application);
      const condition =
        other.preparation === undefined && service?.conditions.get(other.service?.name ?? "");
      if (isEarlier || condition === "service_completed_successfully")
        return [[other.entry.name, "completed"]];
      return condition === "service_healthy" ? [[other.entry.name, "ready"]] : [];
    });
    if (awaited.length === 0) return application;
    return { ...application, entry: { ...entry, dependsOn: Object.fromEntries(awaited) } };
  });
}

export function surveyOf(files: ProjectFiles): Survey {
  const remarks = files.unreadable.map((folder): [string, string] => [
    "Skipped",
    `${folder}: no permission to read the folder`,
  ]);
  const compose = composeServices(files, (text) => remarks.push(["Compose", text]));
  const applications = inOrder(applicationsOf(files, compose));
  const connectors = compose
    .filter(({ image }) => /debezium\/(connect|server)|kafka-connect(?!-ui)/.test(image))
    .map(
      ({ name, image }) =>
        `${image.includes("debezium") ? "Debezium" : "Kafka Connect"} (${name} in Compose) does not run in a trial`,
    );
  const stores = applications.flatMap(({ entry, module }) => {
    const [store] = IN_PROCESS_STORE.exec(dependenciesOf(files, module.folder)) ?? [];
    return store === undefined
      ? []
      : `whatever ${entry.name} keeps in ${store}, which is inside its process`;
  });
  return { files, compose, applications, remarks, notCovered: [...connectors, ...stores] };
}
