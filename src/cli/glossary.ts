/** Words of this tool on its screens and pages, as `trial explain` tells them. */

export const GLOSSARY: { readonly [word: string]: string } = {
  scenario: "a file that describes topology, topics, configuration, load, faults and expectation",
  trial: "one run of one scenario under one seed; ends in a verdict",
  seed: "a number or any text from which everything random in a trial is drawn",
  verdict: "held, violated or unknown",
  outside: "a finding against which Kafka promises nothing, with its clause",
  clause: "such as C-8: why Kafka does not promise something that a trial found",
  waiver:
    "opened by a fact that breaks a premise of Kafka, such as an unclean election; findings under it are *outside*",
  claim: "such as C-8, too: what is said about Kafka, on trial",
  rule: "[REP-41]: how Kafka behaves in one point; which of them the model follows",
  fingerprint: "64-bit digest of every event of a trial; equal for equal (scenario, seed, build)",
  history: "what clients saw: ops with invoke, then ok, fail or info (outcome unknown)",
  indeterminate: "a send of which the client cannot know whether the record is stored",
  observation: "a fact that the model states when its state changes",
  invariant: "a check of observations, as they happen",
  checker: "a check of the history, at the end",
  goal: "an interesting situation; a campaign lists those that it never reached",
  boot: "the first phase of a trial: the cluster starts, and topics are created",
  chaos: "the phase in which clients work while faults strike",
  heal: "the phase in which faults end, and what is broken is repaired",
  converge:
    "the phase in which the cluster comes to rest; if it does not, the verdict says what still waits",
  "final reads": "the last phase: everything is read once more",
  "fault plan": "the explicit list of faults of one trial",
  nemesis: "draws a fault plan from a seed, and may strike at dangerous moments",
  variant: "a behaviour that is known to be wrong, and that the checks must catch",
  campaign: "many seeds of one or more scenarios",
  LEO: "log end offset: the offset that the next record will get",
  HW: "high watermark: the offset below which records are known to be committed",
  zombie: "a leader or controller that was replaced and has not noticed",
  "controller epoch": "raised at each controller election; fences the writes of older controllers",
  "broker epoch":
    "identity of one registration of a broker: the czxid of its znode, or the offset of its record in the metadata log",
  quorum: "the controllers of KRaft, or the servers of ZooKeeper: a majority must agree",
  "active controller": "the one that leads the quorum of KRaft: it alone changes metadata",
  fenced:
    "KRaft: a broker that the controller does not hear, or not yet; it leads nothing, and is in no ISR that has others",
  zxid: "ZooKeeper's transaction id: epoch and counter",
  session: "a client's lease at ZooKeeper; its ephemeral znodes vanish when it ends",
};
