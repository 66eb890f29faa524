/**
 * TCP-like connections: delivery is ordered and reliable within a connection, with no guarantee
 * across connections.
 *
 * An `Endpoint` is one side. If the path is broken, data waits at the sender and is retransmitted
 * with exponential backoff. A short partition therefore delays messages, and a long one breaks the
 * connection. The operating system closes a killed process's connections. A machine that loses
 * power sends nothing, so its peers are left with half-open connections.
 *
 * Not modeled: congestion, half-close and ACK packets. Without ACKs, one direction keeps
 * working while the other is blocked.
 */

import { limitsFor, type SendLimits, sendLimitsOf, type TransferPath } from "./capacity.ts";
import type {
  CloseReason,
  Connection,
  ConnectionEnd,
  ConnectionHandler,
  ConnectionWatcher,
  EndpointNetwork,
  EndpointOwner,
  Hindrance,
  Service,
  Transport,
} from "./connection.ts";
import { FIN, isControlPacket, RST, Step, SYN_ACK, Turn } from "./control-packets.ts";
import { DelayedMessages } from "./delayed-messages.ts";
import type { EventHandle } from "./event-queue.ts";
import { deepFreeze } from "./freeze.ts";
import { Inbox } from "./held-messages.ts";
import { EventKind, type Task } from "./kernel.ts";
import { LimitReached } from "./limits.ts";
import type { DelayedSender, HeldSender, Link } from "./link.ts";
import { ruleEffect } from "./message-rule.ts";
import { Retransmission } from "./retransmission.ts";
import type { Micros } from "./time.ts";
import { type Window, windowsOf } from "./window.ts";

export class Endpoint
  implements Connection<unknown>, ConnectionEnd, Task, HeldSender, DelayedSender
{
  readonly service: Service<unknown>;
  readonly peerNode: number;
  readonly link: Link;
  readonly #network: EndpointNetwork;
  readonly #owner: EndpointOwner;
  /** Whether this side opened the connection. */
  readonly #opener: boolean;
  #handler: ConnectionHandler<unknown> | null;
  #peer: Endpoint | null = null;
  #state: "connecting" | "open" | "closed" = "connecting";
  /** True after power loss. This side no longer responds to anything. */
  #vanished = false;
  #pathLost = false;
  /** True if no machine has the address that this side is connecting to. */
  #isAddressUnused = false;
  /** Sequence number of the last message sent; the receiver sees them in this order. */
  #sent = 0;
  /** Sequence number of the last message that the owner has handled. */
  #handled = 0;
  /** The latest arrival time scheduled so far, which keeps delivery in order. */
  #lastArrival: Micros = 0;
  /** How many messages are on their way to the peer. */
  #inFlight = 0;
  /** Messages written before the handshake was done. */
  #unsent: unknown[] | null = null;
  /** Messages waiting for a broken path, in sequence order. */
  readonly #stalled: Retransmission;
  /** Null unless a message waits for a lost packet. */
  #delayed: DelayedMessages | null = null;
  /** Null until a message arrives while a rule is in force. */
  #inbox: Inbox | null = null;
  /** Null until a message arrives in a network whose nodes have limits. */
  #inbound: TransferPath | null = null;
  /** That of the messages which this side receives. */
  #window: Window | null = null;
  #retry: EventHandle = 0;
  /** Both sides share it. */
  #watcher: ConnectionWatcher | null = null;

  private constructor(
    network: EndpointNetwork,
    owner: EndpointOwner,
    peerNode: number,
    service: Service<unknown>,
    handler: ConnectionHandler<unknown> | null,
  ) {
    this.#network = network;
    this.#stalled = new Retransmission(network.tcp);
    this.#owner = owner;
    this.peerNode = peerNode;
    this.service = service;
    this.#handler = handler;
    this.#opener = handler !== null;
    this.link = network.link(owner.node, peerNode);
    owner.endpoints.add(this);
  }

  /** Starts the handshake. `stale` is the former address of the peer, if the owner still uses one. */
  static open(
    network: EndpointNetwork,
    owner: EndpointOwner,
    peerNode: number,
    service: Service<unknown>,
    handler: ConnectionHandler<unknown>,
    stale: { readonly leadsTo: number | null } | null,
  ): Endpoint {
    const endpoint = new Endpoint(network, owner, stale?.leadsTo ?? peerNode, service, handler);
    endpoint.#isAddressUnused = stale?.leadsTo === null;
    endpoint.#watcher = network.watch?.(owner.node, peerNode, service) ?? null;
    if (stale !== null) endpoint.#hindered("old-address", Infinity);
    endpoint.#stalled.startHandshake(owner.kernel.now);
    endpoint.#sendSyn();
    return endpoint;
  }

  get isOpener(): boolean {
    return this.#opener;
  }

  get open(): boolean {
    return this.#state !== "closed";
  }

  get node(): number {
    return this.#owner.node;
  }

  isDrained(): boolean {
    const peer = this.#peer;
    return peer !== null && peer.#handled >= this.#sent && peer.#handler?.isFull?.() !== true;
  }

  send(message: unknown): void {
    if (this.#state === "closed" || !this.#owner.alive) return;
    if (this.#owner.kernel.checked) deepFreeze(message);
    if (this.#opener) this.#watcher?.sent(message);
    // Buffer until this process has seen the handshake complete, so that earlier writes are not
    // overtaken.
    if (this.#state === "connecting") {
      this.#unsent ??= [];
      this.#unsent.push(message);
      return;
    }
    this.#transmit(message);
  }

  get transport(): Transport {
    return this;
  }

  probe(): "acknowledged" | "lost" | "reset" {
    const peer = this.#peer;
    const isReachable = peer !== null && this.link.open && peer.link.open && peer.#machineUp;
    if (!isReachable || this.#pathLost) return "lost";
    return peer.#vanished ? "reset" : "acknowledged";
  }

  stalledSince(): Micros | null {
    const isStalled = this.#state === "connecting" || this.#stalled.length > 0;
    return isStalled ? this.#stalled.since : null;
  }

  sendLimits(): SendLimits | null {
    return sendLimitsOf(this.#peer === null ? null : this.#peer.#window, this.#network.capacity);
  }

  /** The messages that wait for a retransmission, unless their path is gone for good. */
  get held(): readonly unknown[] {
    return this.#pathLost ? [] : this.#stalled.messages;
  }

  abort(): void {
    if (this.#state === "closed") return;
    // A reset is not retransmitted. If it is lost, the peer gets another when it next sends.
    if (this.#stalled.length > 0 || this.probe() === "lost") this.vanish();
    else this.#closeWith(RST);
  }

  close(): void {
    this.#closeWith(FIN);
  }

  #markClosed(isByOwner: boolean): void {
    this.#state = "closed";
    this.#inbox?.close();
    this.#network.capacity?.cancel(this.#inbound);
    if (this.#opener) this.#watcher?.closed(isByOwner);
  }

  #hindered(hindrance: Hindrance, delay: Micros): void {
    this.#watcher?.hindered(this.#opener, hindrance, delay);
  }

  #reportBrokenPath(): void {
    if (this.#pathLost) this.#hindered("dead-path", Infinity);
    if (!this.link.open) this.#hindered("blocked", Infinity);
  }

  /** Samples when a packet that is sent now arrives. */
  #arrival(bytes: number): Micros {
    const { link } = this;
    const { now } = this.#owner.kernel;
    const at = link.arrival(now, bytes);
    if (link.extraLatency !== null || link.bytesPerSecond > 0) this.#hindered("slow", at - now);
    return at;
  }

  #closeWith(packet: unknown): void {
    if (this.#state === "closed") return;
    this.#markClosed(true);
    this.#handler = null;
    this.#owner.endpoints.delete(this);
    this.#unsent = null;
    if (this.#peer !== null) this.#transmit(packet);
    else this.#cancelRetry();
  }

  /** Drops this side without notifying the peer, as on power loss. */
  vanish(): void {
    this.#markClosed(true);
    this.#vanished = true;
    this.#handler = null;
    this.#unsent = null;
    this.#stalled.forget(this.#owner.kernel.now);
    if (this.#peer !== null) this.#abandonTransfer(this.#peer);
    this.#cancelRetry();
    this.#owner.endpoints.delete(this);
  }

  /** Silently drops all further traffic, as when a firewall or NAT loses the connection's state. */
  forgetPath(): void {
    this.#pathLost = true;
    if (this.#peer !== null) this.#peer.#pathLost = true;
    this.#network.capacity?.share();
  }

  /** Both sides see a reset, each after the latency of its own direction. */
  reset(): void {
    this.#hindered("reset", 0);
    const peer = this.#peer;
    this.#scheduleStep(this, this.#owner.kernel.now, Step.Reset);
    if (peer !== null) peer.#scheduleStep(peer, this.#owner.kernel.now, Step.Reset);
  }

  // --- sending --------------------------------------------------------------------------------

  #transmit(message: unknown): void {
    this.#sent++;
    const network = this.#network;
    network.tap?.sent(this.node, this.peerNode, this.service, message);
    if (network.rules.length > 0 && !isControlPacket(message)) {
      if (this.#applyRules(message)) return;
    }
    if (this.#stalled.length > 0 || !this.link.open || this.#pathLost) {
      this.#holdBack(this.#sent, message);
      return;
    }
    this.#deliver(this.#sent, message);
  }

  #deliver(sequence: number, message: unknown, late: Micros = 0): void {
    const { link } = this;
    const { kernel } = this.#owner;
    const control = isControlPacket(message);
    const bytes = link.bytesPerSecond > 0 && !control ? this.service.sizeOf(message) : 0;
    const earliest = this.#arrival(bytes) + late;
    const penalty = link.lossPerMille > 0 ? link.drawLossPenalty(this.#network.tcp) : 0;
    if (penalty > 0) this.#beginDelay(sequence, penalty);
    const arrivesAt = Math.max(earliest + penalty, this.#lastArrival);
    this.#lastArrival = arrivesAt;
    this.#inFlight++;
    const event = kernel.queue.push(arrivesAt, EventKind.Deliver, sequence, this.#peer, message);
    const sentAt = kernel.now;
    this.#delayed?.add({ sequence, message, sentAt, earliest, penalty, arrivesAt, event });
  }

  #beginDelay(sequence: number, penalty: Micros): void {
    const { now } = this.#owner.kernel;
    this.#hindered("lost", penalty);
    this.#stalled.sendAgain(sequence, now + penalty, now);
    this.#network.retransmissions++;
    this.#delayed ??= new DelayedMessages(this.#network.tcp, this.#lastArrival);
    this.link.delayed.add(this);
  }

  #endDelay(delayed: DelayedMessages, sequence: number): void {
    if (!delayed.take(sequence) && !this.#stalled.isGone(sequence)) {
      this.#stalled.lose(sequence);
      this.reset();
    }
    if (!delayed.isEmpty) return;
    this.#delayed = null;
    this.link.delayed.delete(this);
  }

  resampleLosses(isStillLost: () => boolean): void {
    if (this.#delayed === null) return;
    const { now, queue } = this.#owner.kernel;
    const last = this.#delayed.resample(now, isStillLost, (delayed, isEarlier) => {
      const { sequence, message, sentAt, penalty, arrivesAt } = delayed;
      this.#stalled.sendAgain(sequence, sentAt + penalty, now);
      if (!isEarlier) return;
      queue.cancel(delayed.event);
      delayed.event = queue.push(arrivesAt, EventKind.Deliver, sequence, this.#peer, message);
    });
    if (last === this.#lastArrival) return;
    this.#lastArrival = last;
    this.#watcher?.retransmittedBy(this.#opener, last);
    if (this.#stalled.length === 0 || this.#retry === 0) return;
    // The stalled messages may be waiting for the former arrival.
    this.#cancelRetry();
    this.#retryAt(last);
  }

  /** Returns true if a message rule handled the message. */
  #applyRules(message: unknown): boolean {
    if (this.#stalled.isGone(this.#sent)) return false;
    const { rules, ruleRandom } = this.#network;
    const effect = ruleEffect(
      rules,
      this.service.typeOf(message),
      this.node,
      this.peerNode,
      ruleRandom,
    );
    const peer = this.#peer;
    if (effect === null || peer === null) return false;
    this.#hindered(effect.kind, effect.kind === "drop" ? Infinity : effect.late);
    if (effect.kind === "drop") return this.#stalled.lose(this.#sent);
    if (effect.kind === "break") {
      // Just reset if this is a response, which would have no receiver, or if it would overtake
      // stalled messages.
      if (!this.#opener || !this.link.open || this.#stalled.length > 0) {
        this.reset();
        return true;
      }
      this.#scheduleStep(this, this.#owner.kernel.now, Step.Reset);
    }
    this.#deliver(this.#sent, message, effect.late);
    if (effect.kind === "break") peer.#scheduleStep(peer, this.#lastArrival, Step.Reset);
    return true;
  }

  #holdBack(sequence: number, message: unknown): void {
    const { kernel } = this.#owner;
    if (this.#stalled.length >= kernel.limits.maxStalledMessages) {
      throw new LimitReached("maxStalledMessages", this.#stalled.length);
    }
    this.#reportBrokenPath();
    this.#stalled.hold(sequence, message, kernel.now);
    if (this.link.clogs > 0 && this.link.blocks === 0) this.link.held.add(this);
    else this.#armRetry();
  }

  /** Sends the held messages after a clog ends. */
  release(): void {
    if (this.link.open && !this.#pathLost) this.#flush();
    else if (this.#stalled.length > 0) this.#armRetry();
  }

  #flush(): void {
    this.#cancelRetry();
    if (this.#inFlight > 0 && this.#stalled.length > 0) {
      // Wait for messages still in flight. They may be out of order with the held ones, and are
      // merged on arrival.
      this.#retryAt(this.#lastArrival);
      return;
    }
    this.#watcher?.released(this.#opener);
    for (const { sequence, message } of this.#stalled.take()) this.#deliver(sequence, message);
  }

  #armRetry(): void {
    if (this.#retry === 0) this.#retryAt(this.#owner.kernel.now + this.#stalled.nextDelay());
  }

  #retryAt(at: Micros): void {
    const { queue } = this.#owner.kernel;
    this.#retry = queue.push(at, EventKind.Connection, Step.Retry, this, null);
  }

  #cancelRetry(): void {
    if (this.#retry === 0) return;
    this.#owner.kernel.queue.cancel(this.#retry);
    this.#retry = 0;
  }

  #retransmit(): void {
    this.#retry = 0;
    if (this.#vanished || this.#stalled.length === 0) return;
    const { kernel } = this.#owner;
    if (this.#stalled.dataFailed(kernel.now)) {
      this.#stalled.take();
      this.#end("timeout");
      return;
    }
    this.#reportBrokenPath();
    const peer = this.#peer;
    if (this.link.clogs > 0 && this.link.blocks === 0) {
      this.link.held.add(this);
    } else if (!this.link.open || this.#pathLost || peer === null || !peer.#machineUp) {
      this.#armRetry();
    } else if (peer.#vanished) {
      // The peer rebooted and no longer knows this connection, so its kernel responds with a reset.
      this.#stalled.take();
      this.#scheduleStep(this, this.link.arrival(kernel.now, 0), Step.Reset);
    } else {
      this.#flush();
    }
  }

  get #machineUp(): boolean {
    return this.#owner.machine.powered;
  }

  // --- arriving -------------------------------------------------------------------------------

  /** Called by the kernel when a message reaches this side. */
  arrive(sequence: number, message: unknown): void {
    const sender = this.#peer;
    if (sender === null) return;
    sender.#inFlight--;
    if (sender.#delayed !== null) sender.#endDelay(sender.#delayed, sequence);
    if (sender.#stalled.isGone(sequence)) return;
    if (!sender.link.open || sender.#pathLost || sender.#stalled.length > 0) {
      if (sender.#vanished) sender.#stalled.lose(sequence);
      else sender.#holdBack(sequence, message);
      return;
    }
    if (this.#vanished) {
      if (sender.#vanished) return;
      if (this.#machineUp) {
        const at = this.link.arrival(this.#owner.kernel.now, 0);
        sender.#scheduleStep(sender, at, Step.Reset);
      } else sender.#holdBack(sequence, message);
      return;
    }
    if (this.#window !== null && this.open)
      this.#network.capacity ??= limitsFor(this.#owner.kernel, this.#window, this.service, message);
    const { capacity } = this.#network;
    if (capacity === null || !this.open) this.#receive(sender, sequence, message);
    else capacity.send((this.#inbound ??= this.#pathFrom(sender)), sequence, message);
    if (sender.#vanished) sender.#abandonTransfer(this);
  }

  #pathFrom(sender: Endpoint): TransferPath {
    const isOpen = (): boolean => sender.link.open && !sender.#pathLost;
    const deliver = this.#receive.bind(this, sender);
    const { peerNode: from, node: to, service } = this;
    return { from, to, service, window: this.#window, isOpen, deliver };
  }

  /** Nothing may arrive after a message that was cut short. */
  #abandonTransfer(receiver: Endpoint): void {
    if (this.#network.capacity?.cancel(receiver.#inbound)) this.#stalled.lose(0);
  }

  #receive(sender: Endpoint, sequence: number, message: unknown): void {
    this.#network.tap?.arrived(this.peerNode, this.node, this.service, message);
    if (this.#inbox === null && this.#network.rules.length > 0 && this.open) {
      this.#inbox = this.#newInbox(sender);
    }
    if (this.#inbox === null || !this.open) this.#dispatch(sequence, message);
    else this.#inbox.add(sequence, message);
  }

  #newInbox(sender: Endpoint): Inbox {
    const route = { from: this.peerNode, to: this.node };
    return new Inbox(this.#network.held, route, {
      typeIfHeld: (message) => this.#network.typeIfHeld(this.service, message, route),
      deliver: (sequence, message) => this.#dispatch(sequence, message),
      reset: () => this.reset(),
      isAbandoned: () => !sender.open,
    });
  }

  #dispatch(sequence: number, message: unknown): void {
    if (message === FIN) this.#owner.dispatch(this, Turn.Close, "closed");
    else if (message === RST) this.#owner.dispatch(this, Turn.Close, "reset");
    else if (message === SYN_ACK) {
      if (this.#state === "connecting") this.#owner.dispatch(this, Turn.Open, null);
    } else this.#owner.dispatch(this, sequence, message);
  }

  /** Runs one turn of the owning process. */
  run(turn: number, data: unknown): void {
    if (this.#state === "closed") return;
    if (turn > 0) {
      this.#handled = turn;
      if (this.#opener) this.#watcher?.received(data);
      const handler = this.#handler;
      if (handler !== null) handler.onMessage(this, data);
    } else if (turn === Turn.Open) {
      this.#state = "open";
      this.#watcher?.opened();
      const unsent = this.#unsent;
      this.#unsent = null;
      if (unsent !== null) for (const message of unsent) this.#transmit(message);
      this.#handler?.onOpen?.(this);
    } else if (turn === Turn.Accept) {
      const acceptor = this.#network.acceptorAt(this.node, this.service.name);
      const handler = acceptor === undefined ? null : acceptor(this);
      if (handler === null) this.close();
      else this.#handler = handler;
    } else {
      this.#end(data as CloseReason);
    }
  }

  #end(reason: CloseReason): void {
    if (this.#state === "closed") return;
    this.#markClosed(false);
    const handler = this.#handler;
    this.#handler = null;
    this.#unsent = null;
    this.#stalled.take();
    this.#cancelRetry();
    this.#owner.endpoints.delete(this);
    handler?.onClose(this, reason);
  }

  // --- handshake and reset ----------------------------------------------------------------------

  #sendSyn(): void {
    this.#scheduleStep(this, this.#arrival(0), Step.Syn);
  }

  #scheduleStep(target: Endpoint, at: Micros, step: number): void {
    this.#owner.kernel.queue.push(at, EventKind.Connection, step, target, null);
  }

  /** Called by the kernel for connection lifecycle events. */
  progress(step: number): void {
    switch (step) {
      case Step.Syn:
        this.#synArrives();
        return;
      case Step.Retry:
        if (this.#state === "connecting" && this.#peer === null) this.#retrySyn();
        else this.#retransmit();
        return;
      case Step.Refused:
        if (this.#state === "connecting") this.#owner.dispatch(this, Turn.Close, "refused");
        return;
      case Step.Reset:
        if (this.#state !== "closed") this.#owner.dispatch(this, Turn.Close, "reset");
        return;
      default:
        throw new Error(`unknown connection step ${step}`);
    }
  }

  #synArrives(): void {
    if (this.#state !== "connecting" || this.#peer !== null) return;
    const { kernel } = this.#owner;
    const back = this.#network.link(this.peerNode, this.node);
    if (this.link.refusesConnections) {
      this.#scheduleStep(this, kernel.now, Step.Refused);
      return;
    }
    const isSilent = this.#isAddressUnused || !this.#network.isPowered(this.peerNode);
    if (!this.link.open || back.blocks > 0 || isSilent) {
      this.#reportBrokenPath();
      if (back.blocks > 0) this.#watcher?.hindered(false, "blocked", Infinity);
      this.#armRetry();
      return;
    }
    const process = this.#network.processAt(this.peerNode);
    if (
      process === null ||
      this.#network.acceptorAt(this.peerNode, this.service.name) === undefined
    ) {
      this.#scheduleStep(this, back.arrival(kernel.now, 0), Step.Refused);
      return;
    }
    const server = new Endpoint(this.#network, process, this.node, this.service, null);
    server.#state = "open";
    [server.#window, this.#window] = windowsOf(this.#owner, process, this.link, back);
    server.#peer = this;
    server.#watcher = this.#watcher;
    this.#watcher?.released(true);
    this.#watcher?.released(false);
    this.#peer = server;
    this.#stalled.endHandshake();
    // The kernel completes the handshake even if the process is paused. The process accepts later.
    server.#transmit(SYN_ACK);
    process.dispatch(server, Turn.Accept, null);
  }

  #retrySyn(): void {
    this.#retry = 0;
    if (this.#stalled.handshakeFailed(this.#owner.kernel.now)) {
      this.#owner.dispatch(this, Turn.Close, "timeout");
      return;
    }
    this.#sendSyn();
  }
}
