/** Counts how often a run changed a stored field, which its final value does not show if it is noisy. */
import type { Micros } from "../../../../src/sim/index.ts";
import { accumulates, placeOfKey } from "../effects/key-writes.ts";
import type { EffectNames } from "../effects/names.ts";
import type { KeyWrite } from "../neighbors/service-host.ts";
import { bareTable, requestName } from "../neighbors/statements.ts";
import { type Change, changeOf, writesTable } from "./assignments.ts";
import type { Field } from "./end-state.ts";

type StoredField = Pick<Field, "kind" | "place" | "path">;

/** These leave a value that exists as it is. */
const KEEPS_VALUE = /NX$|EXPIRE|^PERSIST$/;
const HASH_WRITE = /^H(M?SET|INCRBY)/;

const columnOf = ({ path }: StoredField): string => path.replace(/\..*/, "").toLowerCase();

export class StoreTraffic {
  readonly #changes: readonly string[];
  readonly #keyWrites: readonly KeyWrite[];
  readonly #names: EffectNames;

  constructor(changes: readonly string[], keyWrites: readonly KeyWrite[], names: EffectNames) {
    this.#changes = changes;
    this.#keyWrites = keyWrites;
    this.#names = names;
  }

  /** Returns an entry for each committed write that may have changed the field. */
  changesOf(field: StoredField): Change[] {
    if (field.kind === "value")
      return this.#keyWrites.flatMap(({ command }) => this.#changeOfKey(command, field) ?? []);
    const table = bareTable(field.place);
    const changes = this.#changes;
    if (changes.some((statement) => writesTable(statement, table)))
      return changes.flatMap((statement) => changeOf(statement, table, columnOf(field)) ?? []);
    // No statement names the table, so a trigger or a routine writes it.
    return changes.filter((statement) => requestName(statement).includes(" ")).map(() => "writes");
  }

  /** The number of commands that have changed a key's field, and that name an ID themselves. */
  commandsNaming(id: string, field: StoredField): number {
    return this.#keyWrites.filter(
      ({ command }) =>
        command.some((word) => word.includes(id)) && this.#changeOfKey(command, field),
    ).length;
  }

  /** When a key's field was last written. */
  lastChangeOf(field: StoredField): Micros {
    return this.#keyWrites.findLast(({ command }) => this.#changeOfKey(command, field))?.at ?? 0;
  }

  #isIn(key: string, { place }: StoredField): boolean {
    return placeOfKey(this.#names.secrets.traffic.restore(key), this.#names) === place;
  }

  #changeOfKey([first = "", ...args]: readonly string[], field: StoredField): Change | null {
    const name = first.toUpperCase();
    if (/^(EVAL|FCALL)/.test(name))
      return args.slice(2).some((key) => this.#isIn(key, field)) ? "writes" : null;
    const keys = name === "MSET" ? args.filter((_, i) => i % 2 === 0) : args.slice(0, 1);
    if (!keys.some((key) => this.#isIn(key, field))) return null;
    if (KEEPS_VALUE.test(name) || args.slice(1).some((option) => /^NX$/i.test(option))) return null;
    const [, member = "*"] = field.path.split(".");
    const isOtherMember = member !== "*" && !args.some((arg) => arg.split(".")[0] === member);
    if (field.path === "key" || (HASH_WRITE.test(name) && isOtherMember)) return null;
    return accumulates(`Redis ${name}`) ? "adds" : "writes";
  }
}
