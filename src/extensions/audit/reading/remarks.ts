/** Collects the assumptions and warnings that arise while an audit reads its files. */

import { type SettingNote, warningNote } from "../../../scenario/settings/read-settings.ts";
import type { Guess } from "../system.ts";

export class Remarks {
  readonly assumptions: string[] = [];
  readonly guesses: Guess[] = [];
  readonly notes: SettingNote[] = [];

  /** Records a value that the files left open. */
  assume(text: string): void {
    this.assumptions.push(text);
  }

  /** Records an unknown value that matters. `--fail-on` does not pass while there is one. */
  guess(guess: Guess): void {
    this.guesses.push(guess);
  }

  /** Like `guess`, for a value that no file mentions and that gets a usual value. */
  guessUsual(key: string, value: number): void {
    this.guess({ key, value: `${value}`, isUnsafe: false });
  }

  warn(text: string): void {
    this.notes.push(warningNote("file", text));
  }
}
