/**
 * The learner's session: playing, acting, forking, comparing and stepping through a lesson. It owns
 * the simulated runs and notifies components when they need to redraw.
 */
import { readEmbedded } from "../../shared/embedded.ts";
import type { Action, Answer, Scene } from "../engine/tape.ts";
import { type Lesson, Seen, timesOf } from "../lessons/lesson.ts";
import { lessonNamed } from "../lessons/lessons.ts";
import { Course } from "../state/course.ts";
import { type LinkState, linkOf, readLink } from "../state/link.ts";
import { Line, Player, Sights } from "../state/player.ts";
import { type Settings, sceneOf } from "../state/settings.ts";
import { actsFor, actsOf, readStory, type Story } from "../state/story.ts";
import { why } from "../state/why.ts";
import { Engine } from "./engine.ts";

/** The build ID of the command that wrote the page. */
const BUILD = document.documentElement.dataset["build"] ?? null;

/** How long to simulate without activity. A producer can wait silently for two minutes. */
const PATIENCE = 130_000_000;
/** How long to simulate to capture an action's immediate effects. */
const AT_ONCE = 10_000;

/** One simulated cluster on the board. */
export interface Side {
  /** The name of a story's cluster, or empty if there is only one. */
  readonly name: string;
  readonly scene: Scene;
  readonly settings: Settings;
  readonly course: Course;
  sights: Sights;
  reported: number;
}

export class Session {
  place: LinkState;
  sides: Side[];
  readonly player = new Player();
  line: Line;
  /** The index of the next lesson step. */
  step = 0;
  /** The answer given at each step. */
  guesses: (number | undefined)[] = [];
  /** For each step, true if the cluster behaved as the lesson predicts. */
  facts: (boolean | undefined)[] = [];
  /** The story being played instead of a lesson, if any. */
  story: Story | null = null;
  #script: readonly Action[] = [];
  busy = false;
  error: string | null = null;
  readonly #engine = new Engine();
  readonly #listeners = new Set<() => void>();
  #asked: Promise<void> = Promise.resolve();
  #ends: (() => void) | null = null;
  #life = 0;

  constructor(place: LinkState, opening: Answer | null) {
    this.place = place;
    this.sides = [this.#side(place.settings)];
    if (opening !== null) this.main.course.take({ ...opening, reported: 0 });
    this.#seen();
    this.line = new Line(this.main.sights, this.main.course.now);
  }

  get main(): Side {
    return this.sides[0] as Side;
  }

  get lesson(): Lesson | null {
    return lessonNamed(this.place.lesson);
  }

  #side(settings: Settings): Side {
    return sideOf("", sceneOf(settings, this.lesson?.stage), settings);
  }

  get actions(): readonly Action[] {
    return this.story === null ? this.place.actions : this.#script;
  }

  /** Returns min.insync.replicas at time `t`, since it can be altered. */
  minAt({ settings }: Side, t: number): number {
    const altered = this.place.actions.findLast(
      ([at, command]) => at <= t && /^alter orders .*min\.insync\.replicas=/.test(command),
    );
    return altered === undefined
      ? settings.min
      : Number(/min\.insync\.replicas=(\d+)/.exec(altered[1])?.[1]);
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

  changed(): void {
    for (const listener of this.#listeners) listener();
  }

  // --- runs ---------------------------------------------------------------------------------------

  /** Opens a link's run at its saved moment. */
  async open(place: LinkState): Promise<void> {
    this.#life++;
    this.#ends = null;
    this.error = null;
    const begins = place.lesson !== this.place.lesson || place.actions.length === 0;
    this.place = place;
    if (begins) this.#resetSteps();
    this.player.playing = false;
    this.player.go(place.t ?? 0);
    this.story = null;
    if (place.story === null) this.sides = [this.#side(place.settings)];
    else await this.#openStory(place.story);
    this.changed();
    const last = place.actions.at(-1)?.[0] ?? 0;
    await this.#run(Math.max(place.t ?? 0, place.actions.length > 0 ? last + AT_ONCE : 0));
    if (place.story !== null) this.player.go(this.now);
    this.changed();
    if (place.t === null && place.actions.length > 0) this.play();
  }

  /** Opens a story with its clusters side by side, replaying any blocks already played. */
  async #openStory({ id, blocks }: NonNullable<LinkState["story"]>): Promise<void> {
    this.#library ??= readEmbedded("stories");
    const library = JSON.parse((await this.#library) ?? "{}") as { readonly [id: string]: string };
    const story = readStory(id, library[id] ?? "");
    this.story = story;
    this.step = Math.min(blocks, story.blocks.length);
    this.#script = story.blocks.slice(0, this.step).flatMap(actsOf);
    this.sides = story.clusters.map(({ name, scene, settings }) => sideOf(name, scene, settings));
  }
  #library: Promise<string | null> | null = null;

  /** Starts another lesson from the beginning. `free` selects free play. */
  async ask(id: string): Promise<void> {
    const { language } = this.place;
    const place = { ...readLink(`#q=${id}`), language, build: BUILD };
    history.pushState(null, "", `#${linkOf(place)}`);
    scrollTo({ top: 0 });
    await this.open(place);
  }

  #resetSteps(): void {
    this.step = 0;
    this.guesses = [];
    this.facts = [];
  }

  /** Runs each side up to a time, replaying from the start if the past has changed. */
  #run(until: number, next = false): Promise<void> {
    const life = this.#life;
    this.busy = true;
    this.#asked = this.#asked.then(async () => {
      for (const [lane, side] of this.sides.entries()) {
        if (life !== this.#life) return;
        const { name, scene, course, reported: known } = side;
        const actions = actsFor(name, this.actions);
        const question = { lane, scene, actions, until, next, known };
        const answer = await this.#engine.ask(question);
        if (life !== this.#life) return;
        course.take(answer);
        side.reported = answer.reported;
        this.error = answer.error;
      }
      this.#seen();
      this.busy = false;
      this.changed();
    });
    return this.#asked;
  }

  #seen(): void {
    for (const side of this.sides) side.sights = new Sights([side.course], this.actions);
    this.line = new Line(this.sights, this.now);
  }

  /** The noteworthy events of all sides. */
  get sights(): Sights {
    const [first, second] = this.sides;
    if (second === undefined) return (first as Side).sights;
    if (this.#both?.version !== (first as Side).course.version + second.course.version) {
      this.#both = new Sights([(first as Side).course, second.course], this.actions);
    }
    return this.#both;
  }
  #both: Sights | null = null;

  /**
   * The time up to which all sides are simulated, or the latest one for a story, whose clusters end
   * at different times.
   */
  get now(): number {
    const ends = this.sides.map(({ course }) => course.now);
    return this.story === null ? Math.min(...ends) : Math.max(...ends);
  }

  // --- acting -------------------------------------------------------------------------------------

  /** Acting in the past forks the run and discards later actions. */
  async act(...commands: readonly string[]): Promise<void> {
    if (this.story !== null) {
      await this.#tell(commands.map((command) => [-1, command]));
      return;
    }
    const at = Math.ceil(this.player.t);
    const kept = this.place.actions.filter(([time]) => time <= at);
    await this.#do([...kept, ...commands.map((command): Action => [at, command])], at + AT_ONCE);
    this.play();
  }

  /** Replaces all actions and replays from the start. */
  async replace(actions: readonly Action[]): Promise<void> {
    await this.#do(actions, (actions.at(-1)?.[0] ?? 0) + AT_ONCE);
    this.player.go(0);
    this.play();
  }

  async #do(actions: readonly Action[], until: number): Promise<void> {
    this.player.playing = false;
    this.#ends = null;
    this.place = { ...this.place, actions, t: null };
    history.pushState(null, "", `#${this.link()}`);
    await this.#run(until);
  }

  link(t: number | null = null): string {
    return linkOf({ ...this.place, t, build: BUILD });
  }

  /** Applies a story's actions at the end of the simulated time. */
  async #tell(acts: readonly Action[]): Promise<void> {
    const from = this.now;
    this.#script = [...this.#script, ...acts];
    await this.#run(0);
    this.player.go(from);
    this.play(this.now);
  }

  async #doBlock(story: Story): Promise<void> {
    const { step } = this;
    const block = story.blocks[step];
    if (block === undefined) return;
    this.place = { ...this.place, story: { id: story.id, blocks: step + 1 }, t: null };
    history.pushState(null, "", `#${this.link()}`);
    this.#ends = () => {
      this.step = step + 1;
    };
    await this.#tell(actsOf(block));
  }

  /** Runs the next lesson step from the end of the simulated time. */
  async doStep(): Promise<void> {
    if (this.story !== null) return this.#doBlock(this.story);
    const { lesson, step } = this;
    const next = lesson?.steps[step];
    if (next === undefined) return;
    const from = Math.max(Math.ceil(this.player.t), this.now);
    const { actions, end } = timesOf(next, from);
    const kept = this.place.actions.filter(([time]) => time <= from);
    await this.#do([...kept, ...actions], end);
    this.player.go(from);
    this.#ends = () => {
      this.facts[step] = next.fact(new Seen(this.main.course, from, end));
      this.step = step + 1;
    };
    this.play(end);
  }

  guess(answer: number): void {
    this.guesses[this.step] = answer;
    this.changed();
  }

  // --- what if ------------------------------------------------------------------------------------

  /** Replays the same actions side by side with other settings. Null stops comparing. */
  async compare(settings: Settings | null): Promise<void> {
    this.player.playing = false;
    this.sides = [this.main];
    if (settings !== null) {
      this.sides.push(this.#side(settings));
      await this.#run(this.main.course.now);
    }
    this.#seen();
    this.changed();
  }

  // --- time ---------------------------------------------------------------------------------------

  play(stopAt: number | null = null): void {
    this.player.play(stopAt);
    this.changed();
  }

  pause(): void {
    this.player.playing = false;
    this.changed();
  }

  toggle(): void {
    if (this.player.playing) this.pause();
    else this.play(this.#ends === null ? null : this.player.stopAt);
  }

  go(t: number): void {
    this.player.go(Math.min(t, this.now));
    this.player.playing = false;
    this.#finishStep();
    this.changed();
  }

  /** A step is complete once its end has been reached, by playing or by dragging. */
  #finishStep(): void {
    const { t, stopAt } = this.player;
    if (this.#ends === null || stopAt === null || t < stopAt) return;
    this.#ends();
    this.#ends = null;
    this.player.playing = false;
  }

  move(by: 1 | -1): void {
    const { t } = this.player;
    const to = by > 0 ? this.sights.after(t) : this.sights.before(t);
    this.go(to ?? (by > 0 ? this.now : 0));
  }

  /** Advances one animation frame, `passed` real milliseconds after the previous one. */
  tick(passed: number): void {
    const { player } = this;
    if (!player.playing || this.busy) return;
    if (!player.tick(passed, this.now, this.main.course, this.sights)) return;
    if (player.stopAt !== null && player.t >= player.stopAt) {
      player.playing = false;
      this.#finishStep();
      this.changed();
    } else if (this.#rests()) this.pause();
    else void this.#run(this.now + PATIENCE, true);
  }

  /** True if the cluster stays idle until the user acts. */
  #rests(): boolean {
    const quiet = this.now - (this.sights.moments.at(-1) ?? 0) >= PATIENCE;
    const { t } = this.player;
    return (
      quiet || this.sides.every((side) => why(side.course, t, this.minAt(side, t)).rests === true)
    );
  }
}

function sideOf(name: string, scene: Scene, settings: Settings): Side {
  const course = new Course();
  return { name, scene, settings, course, sights: new Sights([course], []), reported: 0 };
}
