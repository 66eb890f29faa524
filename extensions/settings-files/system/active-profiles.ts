/** Decides which of the files of a Spring application's profiles apply, if only their folder is named. */
import { remark, type SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import { orElse } from "../../../src/util/or-else.ts";
import { profilesIn, SPRING_FILE } from "../clients/profiles.ts";
import { withEnvFile } from "../containers/env-file.ts";
import { baseName, folderOf, type NamedText, pathFrom } from "../contents.ts";
import { mentionsIn, unknownsOf } from "../mentions.ts";
import { documentsOf } from "../settings-file.ts";
import type { Disk } from "../sources.ts";
import { listed } from "../text/listed.ts";
import { unreadNote } from "../unknown.ts";
import { selectingOtherThan } from "./applications.ts";
import { type Searcher, searcherOf, textOf } from "./leftovers.ts";

const PRODUCTION = ["prod", "production"];
/** In Spring's order of precedence. */
const COMMON_FILES = ["application", "bootstrap"].flatMap((name) =>
  ["properties", "yml", "yaml"].map((extension) => `${name}.${extension}`),
);

function profileOf({ file }: Pick<NamedText, "file">): string | undefined {
  return SPRING_FILE.exec(baseName(file))?.[1];
}

/** Spring looks for an application's files on its class path, in its own folder, and in `config` below each. */
function applicationOf(file: string): string {
  return `/${folderOf(file)}`.replace(/(\/\.)?(\/src\/main\/resources)?(\/config)?$/, "");
}

export class ActiveProfiles {
  readonly #disk: Disk;
  readonly #paths: readonly string[];
  /** By folder. */
  readonly #stated = new Map<string, readonly string[] | null>();
  readonly #mentioning: Searcher;

  /** `paths` are all files of the audit's folders. */
  constructor(paths: readonly string[], disk: Disk) {
    this.#disk = disk;
    this.#paths = paths;
    this.#mentioning = searcherOf(disk);
  }

  /** Returns the common files among those of one folder, and then those of each active profile. */
  activeAmong(files: readonly NamedText[]): NamedText[] {
    const own = files.filter(({ file }) => SPRING_FILE.test(baseName(file)));
    const active =
      this.#disk.environment["SPRING_PROFILES_ACTIVE"]?.split(",") ??
      (own[0] && this.#statedBeside(own[0].file)) ??
      PRODUCTION;
    return [undefined, ...new Set(active)].flatMap((profile) =>
      own.filter((one) => profileOf(one) === profile),
    );
  }

  /** Returns the warnings about the files of inactive profiles. */
  notesOn(inactive: readonly NamedText[]): SettingNote[] {
    const doubtful = inactive.filter((one) => this.#mayMatter(one));
    const others = inactive.filter((one) => !doubtful.includes(one)).map(({ file }) => file);
    const warning = (files: readonly string[]): string =>
      files.length > 1
        ? `${listed(files)} are not applied. To apply one, name it`
        : `${files[0]} is not applied. To apply it, name it`;
    return [
      ...doubtful.map(({ file }) => unreadNote(file, warning([file]))),
      ...(others.length > 0 ? [remark("file", warning(others), "outside")] : []),
    ];
  }

  /** Where a file selects the profiles, only an unsafe one for production casts doubt on that choice. */
  #mayMatter(inactive: NamedText): boolean {
    const mentions = mentionsIn(inactive.text.split("\n"));
    if (this.#statedBeside(inactive.file) === null) return mentions.length > 0;
    return /prod/.test(profileOf(inactive) ?? "") && unknownsOf(mentions).length > 1;
  }

  #statedBeside(file: string): readonly string[] | null {
    const folder = folderOf(file);
    if (!this.#stated.has(folder)) {
      const stated = this.#read(file);
      this.#stated.set(folder, stated === null || this.#isInDoubt(stated, file) ? null : stated);
    }
    return this.#stated.get(folder) ?? null;
  }

  /**
   * An application's default is usually the developer's. It yields to a profile for production, and to any
   * file that selects another profile, because we cannot know every way to start an application.
   */
  #isInDoubt(stated: readonly string[], file: string): boolean {
    if (stated.some((profile) => PRODUCTION.includes(profile))) return false;
    const isForProduction = (path: string): boolean =>
      PRODUCTION.includes(profileOf({ file: path }) ?? "") &&
      applicationOf(path) === applicationOf(file);
    if (this.#paths.some(isForProduction)) return true;
    const others = this.#paths.filter((path) => !SPRING_FILE.test(baseName(path)));
    const one = `(${stated.join("|")})`;
    return this.#mentioning(others, selectingOtherThan(`${one}(,${one})*`)).length > 0;
  }

  #read(file: string): string[] | null {
    const neighbors = this.#disk.neighborsOf(file);
    const documents = COMMON_FILES.flatMap((name) => {
      const text = neighbors.read(name)?.replace(/\r\n?/g, "\n");
      const part = text && { file: pathFrom(file, name), text, before: 0 };
      // A malformed file is reported when it is read.
      return part ? orElse(() => documentsOf(part), []) : [];
    });
    const ofProject = this.#paths.find(
      (path) => baseName(path) === ".env" && applicationOf(path) === applicationOf(file),
    );
    const variables = neighbors.read(".env") ?? (ofProject && textOf(ofProject, this.#disk)) ?? "";
    return profilesIn(documents, withEnvFile(variables, this.#disk.environment));
  }
}
