/** The terms of the manual. `trial explain` prints these definitions, and the glossary is generated from them. */

type Definitions = { readonly [term: string]: string };

export const CORE_TERMS: Definitions = {
  scenario: "A YAML file that describes a cluster, its clients and the faults to inject.",
  trial: "One run of one scenario with one seed.",
  campaign: "Many trials, one for each seed of one or more scenarios.",
  model: "kafka-trial's own implementation of Kafka and ZooKeeper, on which trials run by default.",
  fingerprint:
    "A digest of every event in a trial. The same scenario, seed and build always give the same one.",
  "failure file":
    "A file with the scenario, seed and exact faults of a failed trial, from which you can replay it.",
  journal: "A campaign's results, one line per trial. `--resume` and `trial merge` read it.",
  nemesis: "The part of a scenario that generates random faults from the seed.",
  "dense faults":
    "Many short faults on one part of the cluster, so that each lands in the recovery from the last.",
  swarm: "The shipped scenario that has a different cluster, load and faults for each seed.",
  story:
    "In a result, the observed events that explain it best. For `trial stories`, a scripted protocol test.",
  finding: "One thing that went wrong in a trial, such as a failed check or harm to a client.",
  waiver:
    "A reason why a failed check is not a violation: a documented limit such as `acks=1`, or a known bug.",
  observation:
    "An event that reports a state change, such as a leader election or a log truncation.",
  variant:
    "A change to the model's decisions: your own proposal, or a planted bug that the checks must catch.",
};

const TESTING_TERMS: Definitions = {
  seed: "A number or string that determines every random choice in a trial.",
  property: "A claim that should hold for every generated cluster, workload and list of faults.",
  predicate: "The function of a property that decides whether one trial bears the claim out.",
  shrink: "To look for the smallest trial that still fails in the same way.",
  heal: "To end all faults and restart the failed nodes, which happens when the load ends.",
  history:
    "The operations of the clients. Each has an `invoke`, followed by `ok`, `fail` or `info` (outcome unknown).",
  invariant: "A check on observations, evaluated as they happen.",
  checker: "A check on the history, evaluated at the end of a trial.",
  mutant: "A small change that a tool has made to the code, to see whether a search notices it.",
};

const SEARCH_TERMS: Definitions = {
  situation:
    "A few related faults and operator actions, such as followers that drop out before their leader fails.",
  "focused trial": "A trial that plays several situations of one subsystem.",
  overlap: "One fault that hits one role just before, during or just after one operation.",
  grid: "The list of all overlaps, which the scenario `overlaps` runs.",
  cell: "One trial of the grid. Its name is also its seed.",
  script: "A fixed series of requests with known responses, which the action `probe` sends.",
  goal: "A state that is worth testing. A campaign lists the goals that it never reached.",
  variation: "A stored failure under another timing, which `trial replay` runs to test a fix.",
  twin: "The same trial with one thing changed, such as a setting, a patch or the absence of faults.",
  clause: "The code of a claim about Kafka, under which its waivers are listed.",
  duty: "Something that a node must do by a deadline, whatever the other nodes do.",
  envelope: "The settings and faults under which Kafka promises to harm no record.",
};

const EXTENSION_TERMS: Definitions = {
  "virtual time": "The simulator's clock, which real programs in a trial also run on.",
  runtime: "The part of kafka-trial that runs an unmodified JVM or other program in virtual time.",
  "warm image":
    "A saved JVM that has already run Kafka, from which real servers start unless you pass `--cold`.",
  rollout:
    "The steps of a migration or an upgrade, which an operator takes on real Kafka under load.",
  runbook: "The edits that each step of a rollout made to each of your files.",
  application: "Your own program, running inside a trial.",
  effect:
    "Something that an application's input causes, such as a record, a row or an HTTP call. In the output of `--with`, the most serious difference that a setting made.",
  engine: "What runs a database in a trial: the real, installed server, or an embedded stand-in.",
  driver: "A small program that turns kafka-trial's requests into calls of a client library.",
  audit: "A run of common incidents against a simulation of your cluster.",
  incident: "One of the failures that an audit tries, such as a broker crash or a lost zone.",
  "cluster snapshot":
    "A file without secrets that describes a running cluster, so that you can audit it later.",
  "served cluster": "A simulated cluster on real sockets, which `trial serve` starts.",
};

/** The sections of the glossary, by heading. */
export const TERM_SECTIONS: { readonly [heading: string]: Definitions } = {
  "The core": CORE_TERMS,
  "Terms from Jepsen and property-based testing": TESTING_TERMS,
  "Searches and their checks": SEARCH_TERMS,
  Extensions: EXTENSION_TERMS,
};

export const TERMS: Definitions = Object.assign({}, ...Object.values(TERM_SECTIONS));
