/**
 * The learner's session: playing, acting, forking, comparing and stepping through a lesson. Each of those
 * changes one value, `place`, from which the runs and the address follow.
 */
import { readEmbedded } from "../../shared/embedded.ts";
import type { Action, Answer, Frame } from "../engine/tape.ts";
import { type Lesson, timesOf } from "../lessons/lesson.ts";
import { lessonNamed } from "../lessons/lessons.ts";
import { sendCommand } from "../state/acts.ts";
import { type LinkState, readLink, settingsOf } from "../state/link.ts";
import { plansOf } from "../state/plans.ts";
import { Player } from "../state/player.ts";
import type { Problem } from "../state/problem.ts";
import { lessonProgress, type Progress, storyProgress } from "../state/progress.ts";
import type { Settings } from "../state/settings.ts";
import { readStory, type Story } from "../state/story.ts";
import { Address } from "./address.ts";
import { type Refusal, Runs, type Side } from "./runs.ts";

/** The build ID of the command that wrote the page. */
const BUILD = document.documentElement.dataset["build"] ?? null;

/** How long to simulate to capture an action's immediate effects. */
const AT_ONCE = 10_000;
/** How far Play moves the clock of a cluster that is at rest. */
const IDLE_RUN = 10_000_000;
/** During playback, the address is updated this often. In milliseconds. */
const SAVE_EVERY = 500;

type Change = Partial<LinkState>;

export class Session {
  /** `t` and `end` are as they were last set. See `current`. */
  place: LinkState;
  readonly runs: Runs;
  readonly player = new Player();
  /** The story being played instead of a lesson, if any. */
  story: Story | null = null;
  /** Why the link or the last action could not be carried out. */
  problem: Problem | null = null;
  /** The actions of a link from the first one that failed, so that they can be corrected as text. */
  unplayed: readonly Action[] = [];
  readonly #address = new Address();
  readonly #listeners = new Set<() => void>();
  #library: Promise<string | null> | null = null;
  #queue: Promise<unknown> = Promise.resolve();
  #pending = 0;
  /** The links that are waiting to be opened. The address is theirs, so nothing may write it. */
  #opening = 0;
  #playsUntil = 0;
  #unsavedFor = 0;

  /** `opening` is the prerecorded start of the link's cluster. */
  constructor(place: LinkState, opening: Answer | null) {
    this.place = place;
    this.runs = new Runs(plansOf(place, null), opening);
  }

  get main(): Side {
    return this.runs.sides[0] as Side;
  }

  get frame(): Frame | null {
    return this.main.course.frameAt(this.player.t);
  }

  get lesson(): Lesson | null {
    return lessonNamed(this.place.lesson);
  }

  get busy(): boolean {
    return this.#pending > 0;
  }

  /** The state that gives the present view. */
  get current(): LinkState {
    const { place, player, runs } = this;
    return { ...place, t: Math.floor(player.t), end: runs.now, build: place.build ?? BUILD };
  }

  get progress(): Progress {
    const { lesson, place, player } = this;
    if (this.story !== null) return storyProgress(this.runs.blockEnds, place, player.t);
    if (lesson === null) return { step: 0, isOffPath: false, endsAt: null };
    return lessonProgress(lesson, place, this.main.course, player.t);
  }

  /** True if the link was created by a different build. */
  get isForeign(): boolean {
    const { build } = this.place;
    return build !== null && BUILD !== null && build !== BUILD;
  }

  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #changed(): void {
    for (const listener of this.#listeners) listener();
  }

  #save(): void {
    this.#unsavedFor = 0;
    if (this.#opening === 0) this.#address.save(this.current);
  }

  /** Changes a part of the state that needs no run. */
  show(
    change: Pick<Change, "guesses" | "wanted" | "speed" | "key" | "details" | "language">,
  ): void {
    this.place = { ...this.place, ...change };
    this.#save();
    this.#changed();
  }

  /** Returns the address of the present view. */
  share(): string {
    this.#address.replace(this.current);
    return location.href;
  }

  // --- runs ---------------------------------------------------------------------------------------

  /** Work with the engine is done in the order in which it was requested, and the clock waits for it. */
  #inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    this.#pending++;
    this.#changed();
    const done = this.#queue.then(work).finally(() => {
      this.#pending--;
      this.#changed();
    });
    this.#queue = done.catch(reportError);
    return done;
  }

  /** Runs the changed state, and adopts it unless it is refused. */
  async #load(change: Change): Promise<Refusal | null> {
    const place = { ...this.current, ...change };
    const story = await this.#storyOf(place);
    const plans = plansOf(place, story);
    const last = place.actions.at(-1)?.[0] ?? -AT_ONCE;
    const until = Math.max(place.t ?? 0, place.end, last + AT_ONCE);
    // A story's clusters stop where their blocks end, unless the learner has gone further.
    const refusal = story === null ? null : await this.runs.run(plans, 0);
    const isRun = story !== null && until <= (this.runs.blockEnds.at(-1) ?? 0);
    const result = refusal ?? (isRun ? null : await this.runs.run(plans, until));
    if (result !== null) return result;
    this.place = { ...this.place, ...change };
    this.story = story;
    this.player.go(place.t ?? (story === null ? 0 : this.runs.now));
    return null;
  }

  async #storyOf({ story }: LinkState): Promise<Story | null> {
    if (story === null || story.id === this.story?.id) return story && this.story;
    this.#library ??= readEmbedded("stories");
    const library = JSON.parse((await this.#library) ?? "{}") as { readonly [id: string]: string };
    return readStory(story.id, library[story.id] ?? "");
  }

  /** Opens the link in the address. Of one that fails, it opens the part that can run. */
  open(link: LinkState, problem: Problem | null): Promise<void> {
    // These apply at once, so that what the learner chooses while the engine starts is kept.
    const { guesses, wanted, speed, key, details, language, ...place } = link;
    this.place = { ...this.place, guesses, wanted, speed, key, details, language };
    this.#opening++;
    this.#address.cancel();
    this.player.playing = false;
    return this.#inTurn(async () => {
      const refusal = await this.#load(place);
      const actions = place.actions.slice(
        0,
        Math.max(0, place.actions.length - (refusal?.rest ?? 0)),
      );
      if (refusal !== null && (await this.#load({ ...place, actions })) !== null)
        await this.#load({
          ...place,
          actions: [],
          settings: settingsOf(place.lesson),
          t: 0,
          end: 0,
        });
      this.problem = problem ?? refusal?.problem ?? null;
      this.unplayed = place.actions.slice(this.place.actions.length);
      this.#opening--;
      if (place.t === null && refusal === null && actions.length > 0) this.#playLink();
    });
  }

  /** Plays all of a link's actions, without stopping between the steps of a lesson. */
  #playLink(): void {
    const { lesson, place, progress } = this;
    const last = place.actions.at(-1)?.[0] ?? 0;
    const steps = lesson === null || progress.isOffPath ? [] : timesOf(lesson);
    this.#playsUntil = 0;
    this.player.play(steps.find(({ end }) => end > last)?.end ?? null);
  }

  /**
   * Makes a change that Back undoes. `make` is called when the earlier changes are done, and may return null
   * for no change. Returns why the change was refused, in which case the run is as it was.
   */
  #change(make: () => Change | null, plays: boolean): Promise<Problem | null> {
    this.player.playing = plays;
    return this.#inTurn(async () => {
      const change = this.#opening > 0 ? null : make();
      const before = this.current;
      const refusal = change && (await this.#load({ ...change, build: BUILD }));
      if (change === null || refusal !== null) {
        this.player.playing = false;
        if (refusal !== null) await this.#load({ t: before.t, end: before.end });
        return refusal?.problem ?? null;
      }
      this.problem = null;
      this.unplayed = [];
      if (this.#opening === 0) this.#address.push(before, this.current);
      if (this.player.playing) this.#play();
      return null;
    });
  }

  async #report(problem: Promise<Problem | null>): Promise<void> {
    this.problem = (await problem) ?? this.problem;
    this.#changed();
  }

  dismiss(): void {
    this.problem = null;
    this.#changed();
  }

  // --- acting -------------------------------------------------------------------------------------

  /** Starts another lesson from the beginning. `free` selects free play. */
  ask(id: string): Promise<void> {
    const { language: _language, speed: _speed, details: _details, ...start } = readLink(`q=${id}`);
    scrollTo({ top: 0 });
    return this.#report(this.#change(() => start, false));
  }

  /** Starts free play on a new cluster. */
  start(settings: Settings): Promise<void> {
    const start = { settings, versus: null, actions: [], t: 0, end: 0 };
    return this.#report(this.#change(() => start, false));
  }

  /** Acting in the past forks the run. A function gets the cluster as the earlier actions have left it. */
  act(...commands: readonly (string | ((frame: Frame) => string | null))[]): Promise<void> {
    const fork = (): Change | null => {
      const { frame, place, progress } = this;
      const t = Math.floor(this.player.t);
      const added = commands.flatMap((one) =>
        typeof one === "string" ? one : ((frame && one(frame)) ?? []),
      );
      if (added.length === 0) return null;
      const kept = place.actions.filter(([time]) => time <= t);
      const story = place.story && { ...place.story, blocks: progress.step };
      return { actions: [...kept, ...added.map((one): Action => [t, one])], story, t, end: 0 };
    };
    return this.#report(this.#change(fork, true));
  }

  send(): Promise<void> {
    const isSpread = (): boolean =>
      this.runs.live.some(
        ({ course }) => (course.frameAt(this.player.t)?.partitions.length ?? 0) > 1,
      );
    return this.act((frame) => sendCommand(frame, isSpread() ? this.place.key : null));
  }

  /** Replaces all actions and replays from the start. Returns the reason if that is refused. */
  replace(actions: readonly Action[]): Promise<Problem | null> {
    return this.#change(() => ({ actions, t: 0, end: 0 }), true);
  }

  /** Replays the same actions side by side with other settings. Null stops comparing. */
  compare(versus: Partial<Settings> | null): Promise<void> {
    return this.#report(this.#change(() => ({ versus }), false));
  }

  // --- lessons and stories ------------------------------------------------------------------------

  /** Returns the lesson's or the story's own run through `steps` steps, at the end of `complete` of them. */
  #path(steps: number, complete: number): Change {
    const { lesson, place } = this;
    if (lesson === null) {
      const story = place.story && { ...place.story, blocks: steps };
      return { story, actions: [], t: this.runs.blockEnds[complete - 1] ?? 0, end: 0 };
    }
    const times = timesOf(lesson);
    return {
      settings: settingsOf(lesson.id),
      actions: times.slice(0, steps).flatMap(({ actions }) => actions),
      t: times[complete - 1]?.end ?? 0,
      end: times[steps - 1]?.end ?? 0,
    };
  }

  /** Plays a step. If it has been started already, it goes on from where it was paused. */
  doStep(step: number): Promise<void> {
    const { progress } = this;
    if (progress.step === step && progress.endsAt !== null) {
      this.#play();
      return Promise.resolve();
    }
    return this.#report(this.#change(() => this.#path(step + 1, step), true));
  }

  /** Returns to the end of the last step that was completed on the path. */
  returnToPath(): Promise<void> {
    return this.#report(
      this.#change(() => this.#path(this.progress.step, this.progress.step), false),
    );
  }

  guess(step: number, answer: string): void {
    this.show({ guesses: { ...this.place.guesses, [step]: answer } });
  }

  // --- time ---------------------------------------------------------------------------------------

  /** Plays to the end of the current step, or else until nothing is unresolved, but at least to `until`. */
  #play(until = 0): void {
    const { progress, story, place, runs } = this;
    // A block of a story may take no time.
    const isBlockOver = story !== null && until === 0 && place.actions.length === 0;
    this.#playsUntil = until;
    this.player.play(progress.endsAt ?? (isBlockOver ? runs.now : null));
    this.#changed();
  }

  #pause(): void {
    this.go(this.player.t);
  }

  toggle(): void {
    const { playing, t } = this.player;
    if (playing) this.#pause();
    else this.#play(t + (t >= this.runs.now ? IDLE_RUN : 1));
  }

  go(t: number): void {
    this.player.go(Math.floor(Math.min(t, this.runs.now)));
    this.player.playing = false;
    this.#save();
    this.#changed();
  }

  move(by: 1 | -1): void {
    const { t } = this.player;
    const { sights, now } = this.runs;
    this.go(by > 0 ? (sights.after(t) ?? now) : (sights.before(t) ?? 0));
  }

  /** Advances one animation frame, `passed` real milliseconds after the previous one. */
  tick(passed: number): void {
    const { player, runs } = this;
    if (!player.playing || this.busy) return;
    const isShown = player.tick(passed * this.place.speed, runs.now, this.main.course, runs.sights);
    this.#unsavedFor += passed;
    if (this.#unsavedFor >= SAVE_EVERY) this.#save();
    if (!isShown) return;
    const until = player.stopAt ?? Math.max(runs.restsAt, this.#playsUntil);
    if (player.t >= until) this.#pause();
    else void this.#inTurn(() => this.#runOn(until));
  }

  async #runOn(until: number): Promise<void> {
    const refusal = await this.runs.run(this.runs.sides, until, true);
    if (refusal === null) return;
    this.problem = refusal.problem;
    this.#pause();
    await this.#load({});
  }
}
