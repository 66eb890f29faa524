/**
 * Names the places, fields and labels that contain private values. Rules store a mask, which stands for
 * whatever its variable holds when they are checked.
 */
import { getOrCreate } from "../../../../src/util/maps.ts";
import { MASK } from "../masks.ts";
import { Secrets } from "../secrets.ts";

/** A URL or a Redis key, as the place of an effect. */
interface Address {
  /** Such as `POST `. */
  readonly prefix: string;
  /** Replaces its IDs with `*`. */
  readonly generalize: (text: string) => string;
}

const VERBATIM: Address = { prefix: "", generalize: (text) => text };
const NO_SECRETS = new Secrets({ values: new Map(), masked: new Map(), lack: null });
const ANY_ID = "[^/]*[\\d@][^/]*";
const PRIVATE_USE = 0xe000;

const escaped = (text: string): string => text.replace(/[.*+?^${}()|[\]\\]/g, "\\$&");

function textsIn(value: unknown): string[] {
  if (typeof value === "string") return [value];
  return Object.entries(value ?? {}).flatMap(([key, one]) => [key, ...textsIn(one)]);
}

/** The digits in a variable's name must not be taken for an ID. */
function aroundMasks(text: string, generalize: Address["generalize"]): string {
  const parts = text.split(MASK);
  const plain = parts.map((one, i) => (i % 2 ? `${String.fromCharCode(PRIVATE_USE + i)}_` : one));
  return generalize(plain.join("")).replace(
    /[\ue000-\uf8ff]_/g,
    (mark) => parts[mark.charCodeAt(0) - PRIVATE_USE] ?? mark,
  );
}

export class EffectNames {
  readonly secrets: Secrets;
  readonly #inRules: ReadonlySet<string>;
  readonly #patterns: readonly (readonly [name: string, pattern: RegExp])[];
  readonly #names = new Map<string, string>();

  constructor(secrets: Secrets = NO_SECRETS, rules: object = {}) {
    this.secrets = secrets;
    this.#inRules = new Set(textsIn(rules));
    this.#patterns = [...this.#inRules]
      .filter((name) => MASK.test(name))
      .map((name) => [name, this.#patternOf(name)]);
  }

  /** Returns the name that the rules have for an unmasked text, or else its masked name. */
  of(text: string, { prefix, generalize }: Address = VERBATIM): string {
    return getOrCreate(this.#names, prefix + text, () => {
      const masked = prefix + aroundMasks(this.secrets.mask(text), generalize);
      // A value may have changed into one that is too short to mask, or that another variable has too.
      const [referring] = this.#patterns.find(([, one]) => one.test(prefix + text)) ?? [];
      // Written rules, and those of earlier releases, spell values out.
      const spelled = prefix + generalize(this.secrets.maskCredentials(text));
      return [masked, referring, spelled].find((one) => one && this.#inRules.has(one)) ?? masked;
    });
  }

  #patternOf(name: string): RegExp {
    const parts = name
      .split(MASK)
      .map((part, i) =>
        i % 2 === 0
          ? part.split("*").map(escaped).join(ANY_ID)
          : `(?:${[part, ...this.secrets.textsBehind(part)].map(escaped).join("|")})`,
      );
    return new RegExp(`^${parts.join("")}$`);
  }
}
