/** Collects the assumptions and warnings that arise while an audit reads its files. */

import {
  remark,
  type SettingNote,
  type WhyHarmless,
  warningNote,
} from "../../../src/scenario/settings/read-settings.ts";
import type { Guess } from "./guess.ts";

export class Remarks {
  readonly assumptions: string[] = [];
  readonly guesses: Guess[] = [];
  /** The flags that would state the defaults that were taken. */
  readonly defaults: string[] = [];
  readonly notes: SettingNote[] = [];

  /** Records a value that the files left open. */
  assume(text: string): void {
    this.assumptions.push(text);
  }

  /** Records an unknown value that matters.  */
  guess(guess: Guess): void {
    this.guesses.push(guess);
  }

  /** Records that the audited system may not be the one in the files. With `onlyAdds`, its harm still stands. */
  doubt(reason: string, remedy: string, from: string, onlyAdds: boolean = true): void {
    this.notes.push(warningNote("file", reason, { remedy }));
    this.guess({ key: null, isUnsafe: false, onlyAdds, reason, remedy, from });
  }

  /** Records the default for a value that files of this kind never state. */
  takeDefault(flag: string): void {
    this.defaults.push(flag);
  }

  defaultNotes(): SettingNote[] {
    const warning = `the files leave out values, which get their defaults. To state them, adjust and pass ${this.defaults.join(" ")}`;
    return this.defaults.length > 0 ? [remark("file", warning, "not-stated")] : [];
  }

  /** Records something that cannot change an answer, or whose effect a guess stands for. */
  warn(text: string, why: WhyHarmless): void {
    this.notes.push(remark("file", text, why));
  }
}
