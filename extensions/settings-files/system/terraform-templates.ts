/** Fills in the YAML files that Terraform's modules pass to `templatefile`. */

import { ScenarioError } from "../../../src/scenario/scenario-error.ts";
import { groupBy } from "../../../src/util/group-by.ts";
import { folderOf, pathFrom } from "../contents.ts";
import { isYaml } from "../formats.ts";
import { isPassedOn, mentionsIn } from "../mentions.ts";
import type { Disk } from "../sources.ts";
import { COMPUTED } from "../terraform/hcl-values.ts";
import { renderedTemplates } from "../terraform/terraform.ts";
import { textOf } from "./leftovers.ts";

interface Rendered {
  readonly text: string;
  /** The files of the module that fills it in. */
  readonly module: readonly string[];
}

export class TerraformTemplates {
  /** Returns each template's output instead of its text. A computed value is an unset variable there. */
  readonly disk: Disk;
  /** The Kafka resources that the named modules fill in, which count as named too. */
  readonly ofNamedModules: readonly string[];
  readonly #rendered = new Map<string, Rendered>();

  constructor(named: readonly string[], inFolders: readonly string[], disk: Disk) {
    const values = named.filter((file) => file.endsWith(".tfvars")).map((file) => disk.read(file));
    const files = [...new Set([...named, ...inFolders])].filter((file) => file.endsWith(".tf"));
    // The values that a caller gives take precedence over a module's defaults.
    for (const [, module] of [...groupBy(files, folderOf)].sort(([a], [b]) => b.length - a.length))
      this.#render(module, module.some((file) => named.includes(file)) ? values : [], disk);
    this.disk = {
      ...disk,
      read: (file) => this.#rendered.get(pathFrom("", file))?.text ?? disk.read(file),
    };
    const known = new Set(named.map((file) => pathFrom("", file)));
    this.ofNamedModules = [...this.#rendered].flatMap(([file, { text, module }]) =>
      !known.has(file) && /^kind: *"?Kafka/m.test(text) && module.some((one) => named.includes(one))
        ? file
        : [],
    );
  }

  get files(): string[] {
    return [...this.#rendered.keys()];
  }

  /** Returns the modules' files whose only mentions of settings are values for the templates in `used`. */
  modulesOf(used: readonly string[]): string[] {
    const templates = used.flatMap((file) => this.#rendered.get(pathFrom("", file)) ?? []);
    const passed = mentionsIn(templates.flatMap(({ text }) => text.split("\n")));
    return [...new Set(templates.flatMap(({ module }) => module))].filter((file) =>
      mentionsIn(textOf(file, this.disk).split("\n")).every((one) => isPassedOn(one, passed)),
    );
  }

  #render(module: readonly string[], values: readonly string[], disk: Disk): void {
    const [first, ...others] = module.map((file) => ({ file, text: textOf(file, disk) }));
    if (first === undefined) return;
    try {
      const outputs = renderedTemplates([first, ...others], values, disk.neighborsOf(first.file));
      for (const [file, output] of outputs) {
        const text = output.replaceAll(COMPUTED, "$COMPUTED_BY_TERRAFORM");
        if (isYaml({ file, text })) this.#rendered.set(file, { text, module });
      }
    } catch (error) {
      // A malformed module is reported when it is read.
      if (!(error instanceof ScenarioError)) throw error;
    }
  }
}
