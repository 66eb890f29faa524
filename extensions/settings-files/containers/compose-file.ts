/** Reads the services of a Compose file, with the files that they extend and include. */

import { folderOf, pathIn } from "../contents.ts";
import type { Entry } from "../text/properties.ts";
import { at, fieldsOf, itemsOf, type Tree, textAt, withLines, yamlTrees } from "../text/tree.ts";
import { type Interpolated, interpolate, type Variables } from "../text/variables.ts";
import { composeText } from "./compose-scalars.ts";
import { type Assignment, assignmentsIn, literal, withEnvFile } from "./env-file.ts";

/** The surroundings of a Compose file. Paths here and in the services are relative to its folder. */
export interface ComposeSource {
  readonly variables: Variables;
  /** Returns null if there is no such file. */
  read(path: string): string | null;
  warn(line: number, text: string): void;
  /** The name of the project's folder, if it is known. */
  readonly folderName?: string | undefined;
  /** Numbers the lines of another file, and returns the number of lines before it. */
  readonly include?: (path: string, text: string) => number;
  /** Is called for each use of a variable that has neither a value nor a default. */
  readonly onUnset?: (name: string) => void;
}

/** A file or folder of the host that a container sees. */
export interface Mount {
  readonly source: string;
  readonly target: string;
  readonly line: number;
}

/** A service's own definition, or one that it extends. */
interface Layer {
  readonly tree: Tree;
  /** The folder of the file that it is in. */
  readonly folder: string;
}

/** Limits chains of `extends` and `include`, which may be circular. */
const DEPTH_MAX = 8;

/** A service, merged with those that it extends or overrides. */
export class ComposeDefinition {
  readonly name: string;
  /** The service's own definition is the last. */
  readonly #layers: readonly Layer[];
  readonly #source: ComposeSource;

  constructor(name: string, layers: readonly Layer[], source: ComposeSource) {
    this.name = name;
    this.#layers = layers;
    this.#source = source;
  }

  get line(): number {
    return (this.#layers.at(-1) as Layer).tree.line;
  }

  /** Returns the value of a field that replaces, rather than adds to, the one that it extends. */
  field(...path: string[]): Tree | undefined {
    return this.#layers.map(({ tree }) => at(tree, ...path)).findLast(Boolean);
  }

  /** Returns such a value with its variables expanded, or "" if it is absent. */
  text(...path: string[]): string {
    return this.expand(textAt(this.field(...path)));
  }

  expand(text: string | undefined): string {
    return expand(text, this.#source);
  }

  /** Null if the service is not built. */
  get build(): { readonly context: string; readonly dockerfile: string } | null {
    const contextOf = ({ tree }: Layer) =>
      textAt(tree, "build") ?? textAt(tree, "build", "context");
    const built = this.#layers.filter(({ tree }) => at(tree, "build") !== undefined);
    const layer = built.findLast(contextOf) ?? built[0];
    if (layer === undefined) return null;
    const context = pathIn(layer.folder, this.expand(contextOf(layer) ?? "."));
    return {
      context,
      dockerfile: pathIn(context, this.text("build", "dockerfile") || "Dockerfile"),
    };
  }

  /** The service always starts if it has none. */
  get profiles(): string[] {
    return this.#items("profiles").map(({ item }) => this.expand(item.text));
  }

  /** The host names under which other containers reach it. */
  get hostNames(): string[] {
    const aliases = this.#layers
      .flatMap(({ tree }) => fieldsOf(at(tree, "networks")))
      .flatMap(([, network]) => itemsOf(at(network, "aliases")))
      .map(({ text }) => this.expand(text));
    const names = [this.name, this.text("container_name"), this.text("hostname"), ...aliases];
    return [...new Set(names.filter(Boolean))];
  }

  /** The conditions in the long form of `depends_on`, by service. */
  get conditions(): Map<string, string> {
    const stated = this.#layers.flatMap(({ tree }) => fieldsOf(at(tree, "depends_on")));
    return new Map(stated.map(([name, entry]) => [name, this.expand(textAt(entry, "condition"))]));
  }

  get replicas(): number {
    const count = Number(this.text("deploy", "replicas") || this.text("scale") || 1);
    return Number.isInteger(count) && count >= 0 ? count : 1;
  }

  /** As `restart` spells it, or "" if none is stated. `deploy.restart_policy` takes precedence. */
  get restartPolicy(): string {
    const deployed = (key: string): string => this.text("deploy", "restart_policy", key);
    const [condition, attempts] = [deployed("condition"), deployed("max_attempts")];
    if (condition === "on-failure" && attempts !== "") return `${condition}:${attempts}`;
    return { none: "no", any: "always" }[condition] ?? (condition || this.text("restart"));
  }

  /** Container ports by published port. */
  get ports(): Map<number, number> {
    const ports = this.#items("ports").map(({ item }): [number, number] => {
      const spec = item.text ?? `${textAt(item, "published")}:${textAt(item, "target")}`;
      const numbers = this.expand(spec)
        .split(":")
        .map((one) => Number.parseInt(one, 10));
      return [numbers.at(-2) ?? Number.NaN, numbers.at(-1) ?? Number.NaN];
    });
    return new Map(ports.filter(([published]) => !Number.isNaN(published)));
  }

  /** Named volumes are left out. */
  get mounts(): Mount[] {
    return this.#volumes().flatMap(({ isOfHost, source, target, line }) =>
      isOfHost ? { source, target, line } : [],
    );
  }

  /** The paths in the container of all mounts and named volumes. */
  get volumeTargets(): string[] {
    return this.#volumes().flatMap(({ target }) => target || []);
  }

  /** The paths in the container that are held in memory. `names` are the project's volumes of that kind. */
  tmpfsTargets(names: readonly string[]): string[] {
    return [
      ...this.#items("tmpfs").map(({ item }) => this.expand(item.text).replace(/:.*/, "")),
      ...this.#volumes()
        .filter(({ name, type }) => type === "tmpfs" || names.includes(name))
        .map(({ target }) => target),
    ].filter(Boolean);
  }

  #volumes(): (Mount & {
    readonly isOfHost: boolean;
    readonly name: string;
    readonly type: string | undefined;
  })[] {
    const mounts = this.#items("volumes").map(({ item, folder }) => {
      const spec = item.text ?? `${textAt(item, "source")}:${textAt(item, "target")}`;
      // The colon after a Windows drive letter separates nothing.
      const [source = "", target = ""] = this.expand(spec.replace(/^\$\{?PWD\}?/, ".")).split(
        /(?<!^[A-Za-z](?=:[\\/].*:[/])):/,
      );
      const type = textAt(item, "type");
      const isOfHost = /^[.~]|\/./.test(source) || type === "bind";
      return {
        source: pathIn(folder, source),
        target,
        line: item.line,
        isOfHost,
        name: source,
        type,
      };
    });
    // A later mount replaces an earlier one with the same target.
    const byTarget = new Map(mounts.map((one) => [one.target, one]));
    return [...byTarget.values()];
  }

  /**
   * `environment` takes precedence over `env_file`. An entry that refers to an unset variable stays as
   * written, while `values` has what the container gets. `missing` lists the required files that do not exist.
   */
  environment(): {
    readonly entries: Entry[];
    readonly values: { readonly [name: string]: string };
    readonly missing: string[];
  } {
    const { variables, read } = this.#source;
    const values: { [name: string]: string } = {};
    const resolved = (entry: Entry, known: Variables): Entry => {
      const { text, unset } = interpolated(entry.value, { ...this.#source, variables: known });
      values[entry.name] = text;
      return unset.length > 0 ? { ...entry, isUnset: true } : { ...entry, value: text };
    };
    const passedOn = (name: string, line: number): Entry[] => {
      const value = variables[name];
      if (value === undefined) return [];
      values[name] = value;
      return [{ name, value, line }];
    };
    const written = this.#layers.flatMap(({ tree }) => {
      const environment = at(tree, "environment");
      if (environment?.text !== undefined) {
        this.#source.warn(
          environment.line,
          `the environment of ${this.name} is neither a list nor a map`,
        );
      }
      const listed = (environment?.items ?? []).flatMap(({ text = "", line }) => {
        const assignment = listedAssignment(text, this.#source);
        return assignment.name === "" ? [] : [{ ...assignment, line }];
      });
      const mapped = fieldsOf(environment).map(([name, one]) => ({
        name,
        value: composeText(one),
        line: one.line,
      }));
      return [...listed, ...mapped];
    });
    // An env_file can refer to the service's `environment`.
    const own = Object.fromEntries(
      written.flatMap(({ name, value }) =>
        value === undefined ? [] : [[name, this.expand(value)]],
      ),
    );
    const missing: string[] = [];
    const ofFiles = this.#items("env_file").flatMap(({ item, folder }) => {
      const path = this.expand(item.text ?? textAt(item, "path"));
      const text = read(pathIn(folder, path));
      if (text === null && textAt(item, "required") !== "false") missing.push(path);
      const before = text === null ? undefined : this.#source.include?.(pathIn(folder, path), text);
      return assignmentsIn(text ?? "", textAt(item, "format") === "raw").flatMap((one) => {
        const { name, value } = one;
        const line = before === undefined ? item.line : before + one.line;
        return value === undefined
          ? passedOn(name, line)
          : resolved({ name, value, line }, { ...values, ...own, ...variables });
      });
    });
    const byName = new Map(ofFiles.map((one) => [one.name, one]));
    for (const { name, value, line } of written) {
      // A name without a value gets the project's variable. If there is none, it is unset.
      const [entry] =
        value === undefined ? passedOn(name, line) : [resolved({ name, value, line }, variables)];
      if (entry === undefined) {
        byName.delete(name);
        delete values[name];
      } else byName.set(name, entry);
    }
    return { entries: [...byName.values()], values, missing };
  }

  /** The items of a list that adds to the one that it extends. */
  #items(key: string): { readonly item: Tree; readonly folder: string }[] {
    return this.#layers.flatMap(({ tree, folder }) =>
      itemsOf(at(tree, key)).map((item) => ({ item, folder })),
    );
  }
}

/** The first format of Compose files had the services at the top. */
function servicesIn(root: Tree | undefined): Tree | undefined {
  const isService = ([, one]: [string, Tree]) => textAt(one, "image") ?? at(one, "build");
  const all = fieldsOf(root);
  const isFirstFormat =
    all.length > 0 && all.every(isService) && all.some(([, one]) => at(one, "environment"));
  return at(root, "services") ?? (isFirstFormat ? root : undefined);
}

export function isCompose(root: Tree): boolean {
  const isService = ([, one]: [string, Tree]) =>
    ["image", "build", "environment", "command", "extends", "env_file"].some((key) => at(one, key));
  return fieldsOf(servicesIn(root)).some(isService) || at(root, "include")?.items !== undefined;
}

/** An override file may have nothing by which `isCompose` would know it, such as only `ports`. */
export function canOverride(root: Tree): boolean {
  return isCompose(root) || at(root, "services")?.fields !== undefined;
}

const OVERRIDE_NAMES = [
  "compose.override.yml",
  "compose.override.yaml",
  "docker-compose.override.yml",
  "docker-compose.override.yaml",
];

/** Returns the file that Compose applies to the one named `name` if it is run without `-f`. */
export function overrideFileOf(
  name: string,
  exists: (name: string) => boolean,
): string | undefined {
  return /^(docker-)?compose\.ya?ml$/.test(name) ? OVERRIDE_NAMES.find(exists) : undefined;
}

/** Tells whether Compose starts a service with these profiles. */
export function isActive(profiles: readonly string[], variables: Variables): boolean {
  const active = (variables["COMPOSE_PROFILES"] ?? "").split(",").map((one) => one.trim());
  return profiles.length === 0 || active.some((one) => one === "*" || profiles.includes(one));
}

function interpolated(text: string, { variables, onUnset }: ComposeSource): Interpolated {
  const result = interpolate(text, variables, "compose");
  // Anything else after a dollar sign is more likely the rest of a password, which must not be printed.
  const isMeant = (name: string): boolean => text.includes(`\${${name}`) || /^[A-Z_]+$/.test(name);
  for (const name of result.unset.filter(isMeant)) onUnset?.(name);
  return result;
}

function expand(text: string | undefined, source: ComposeSource): string {
  return interpolated(text ?? "", source).text;
}

/** Compose expands an item of `environment` before it splits it, so a variable may supply the name. */
function listedAssignment(item: string, source: ComposeSource): Assignment {
  const split = (text: string): Assignment => {
    const [, name = "", value] = /^([^=]*)(?:=(.*))?$/s.exec(text) ?? [];
    return { name: name.trim(), value };
  };
  const { name, value } = split(expand(item, source));
  if (value === undefined) return { name, value };
  // The value stays as written where it can, so that its unset variables are still reported.
  const written = split(item).value;
  const isSame =
    written !== undefined && interpolate(written, source.variables, "compose").text === value;
  return { name, value: isSame ? written : literal(value) };
}

/** COMPOSE_PROJECT_NAME defaults to the last top-level `name`, and then to the folder's name. */
function withProjectName(roots: readonly Tree[], source: ComposeSource): ComposeSource {
  if (source.variables["COMPOSE_PROJECT_NAME"]) return source;
  const written = roots.map((root) => textAt(root, "name")).findLast(Boolean);
  const name = [expand(written, source), source.folderName ?? ""]
    .map((one) =>
      one
        .toLowerCase()
        .replace(/[^a-z0-9_-]/g, "")
        .replace(/^[_-]+/, ""),
    )
    .find(Boolean);
  return {
    ...source,
    variables: { ...source.variables, ...(name && { COMPOSE_PROJECT_NAME: name }) },
  };
}

/** Reads another Compose file. Without `source.include`, its values get the line that refers to it. */
function otherFile(path: string, line: number, source: ComposeSource): Tree | undefined {
  const text = source.read(path);
  if (text === null) return undefined;
  const [root] = yamlTrees(text, path);
  const before = source.include?.(path, text);
  return root && withLines(root, (own) => (before === undefined ? line : before + own));
}

/**
 * Reads the files of one project, of which each overrides those before it. Throws ScenarioError if
 * another file is malformed.
 */
export function readCompose(roots: readonly Tree[], source: ComposeSource): ComposeDefinition[] {
  return readProject(roots, withProjectName(roots, source), ".", 0).map(
    (one) => new ComposeDefinition(one.name, one.layers, one.source),
  );
}

interface LayeredService {
  readonly name: string;
  readonly layers: readonly Layer[];
  readonly source: ComposeSource;
}

function readProject(
  roots: readonly Tree[],
  source: ComposeSource,
  folder: string,
  depth: number,
): LayeredService[] {
  const services = new Map<string, LayeredService>();
  for (const root of roots) {
    if (servicesIn(root)?.tag !== undefined) services.clear();
    const kept = withoutResets(root);
    for (const item of itemsOf(at(kept, "include"))) {
      for (const one of readIncluded(item, source, folder, depth)) services.set(one.name, one);
    }
    for (const [name, tree] of fieldsOf(servicesIn(root))) {
      if (at(servicesIn(kept), name) === undefined) {
        services.delete(name);
        continue;
      }
      const before = services.get(name) ?? { name, layers: [], source };
      const own = layersOf(name, { tree, folder }, root, source);
      services.set(name, { ...before, layers: [...beneath(before.layers, tree), ...own] });
    }
  }
  return [...services.values()];
}

/** Returns what is left of `layers` after the tags in `over` have removed their values. */
function beneath(layers: readonly Layer[], over: Tree): Layer[] {
  const left = (tree: Tree, tagged: Tree | undefined): Tree[] => {
    if (tagged?.tag !== undefined) return [];
    if (tagged?.fields === undefined || tree.fields === undefined) return [tree];
    const fields = fieldsOf(tree).flatMap(([key, one]) =>
      left(one, at(tagged, key)).map((rest) => [key, rest] as const),
    );
    return [{ ...tree, fields: new Map(fields) }];
  };
  return layers.flatMap((layer) => left(layer.tree, over).map((tree) => ({ ...layer, tree })));
}

function withoutResets(tree: Tree): Tree {
  const isKept = ({ tag }: Tree): boolean => tag !== "!reset";
  const fields = fieldsOf(tree).flatMap(([key, one]) =>
    isKept(one) ? [[key, withoutResets(one)] as const] : [],
  );
  return {
    ...tree,
    ...(tree.items && { items: tree.items.filter(isKept).map(withoutResets) }),
    ...(tree.fields && { fields: new Map(fields) }),
  };
}

/** An item of `include` is a project with its own folder and its own defaults for variables. */
function readIncluded(
  item: Tree,
  source: ComposeSource,
  folder: string,
  depth: number,
): LayeredService[] {
  const pathOf = ({ text }: Tree): string => pathIn(folder, expand(text, source));
  const paths = itemsOf(at(item, "path") ?? item);
  if (paths[0] === undefined) return [];
  const roots = paths.flatMap((one) => {
    const root = depth < DEPTH_MAX ? otherFile(pathOf(one), one.line, source) : undefined;
    if (root === undefined) source.warn(one.line, `the included file ${one.text} is not read`);
    return root ?? [];
  });
  const directory = at(item, "project_directory");
  const project = directory === undefined ? folderOf(pathOf(paths[0])) : pathOf(directory);
  const named = itemsOf(at(item, "env_file")).map((one) => {
    const text = source.read(pathOf(one));
    if (text === null) source.warn(one.line, `the env_file ${one.text} is not read`);
    return text ?? "";
  });
  const defaults = named.length > 0 ? named.join("\n") : source.read(pathIn(project, ".env"));
  const variables = withEnvFile(defaults ?? "", source.variables);
  return readProject(roots, { ...source, variables }, project, depth + 1);
}

/** Returns the definitions that a service extends, followed by its own. */
function layersOf(name: string, own: Layer, root: Tree, source: ComposeSource): Layer[] {
  const layers = [own];
  for (let file: Tree | undefined = root; layers.length <= DEPTH_MAX; ) {
    const layer = layers[0] as Layer;
    const base = at(layer.tree, "extends");
    if (base === undefined) break;
    const other = textAt(base, "file");
    const path = pathIn(layer.folder, expand(other, source));
    if (other !== undefined) file = otherFile(path, base.line, source);
    const found = at(servicesIn(file), base.text ?? textAt(base, "service") ?? "");
    if (found === undefined) {
      source.warn(base.line, `the service that ${name} extends is not read`);
      break;
    }
    layers.unshift({ tree: found, folder: other === undefined ? layer.folder : folderOf(path) });
  }
  return layers.reduce<Layer[]>(
    (bases, { tree, folder }) => [
      // A tag on the whole service is about earlier files, and not about what it extends.
      ...beneath(bases, { line: tree.line, fields: new Map(tree.fields) }),
      { tree: withoutResets(tree), folder },
    ],
    [],
  );
}
