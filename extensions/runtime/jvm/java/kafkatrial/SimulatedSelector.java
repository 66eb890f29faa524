package kafkatrial;

import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.IllegalSelectorException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.AbstractSelectableChannel;
import java.nio.channels.spi.AbstractSelectionKey;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/** A selector that polls its keys in registration order. */
final class SimulatedSelector extends AbstractSelector {
  /** The cost of one select, so that a busy loop still advances time. */
  private static final long LOOK_NANOS = 20_000;
  private static int count;

  private final int id = ++count;
  private final Set<SelectionKey> keys = new LinkedHashSet<>();
  private final Set<SelectionKey> selected = new LinkedHashSet<>();
  private boolean woken;
  private Thread waiting;

  SimulatedSelector(SelectorProvider provider) { super(provider); }

  private final class Key extends AbstractSelectionKey {
    final Network.Watched channel;
    int interest, ready, watched;

    Key(Network.Watched channel, int interest) {
      this.channel = channel;
      this.interest = interest;
    }

    @Override public SelectableChannel channel() { return (SelectableChannel) channel; }
    @Override public Selector selector() { return SimulatedSelector.this; }
    @Override public int interestOps() { return valid().interest; }
    @Override public SelectionKey interestOps(int ops) {
      valid().interest = ops;
      return this;
    }
    @Override public int readyOps() { return valid().ready; }
    private Key valid() {
      if (!isValid()) throw new CancelledKeyException();
      return this;
    }
  }

  @Override protected SelectionKey register(AbstractSelectableChannel channel, int ops, Object attachment) {
    if (!(channel instanceof Network.Watched watched)) throw new IllegalSelectorException();
    Key key = new Key(watched, ops);
    key.attach(attachment);
    keys.add(key);
    return key;
  }

  private void forgetCancelled() {
    Set<SelectionKey> cancelled = cancelledKeys();
    synchronized (cancelled) {
      for (SelectionKey key : cancelled) {
        keys.remove(key);
        selected.remove(key);
        deregister((AbstractSelectionKey) key);
      }
      cancelled.clear();
    }
  }

  private int look() {
    forgetCancelled();
    int changed = 0;
    for (SelectionKey one : keys) {
      Key key = (Key) one;
      if (!key.channel.isOpen()) continue;
      if (key.watched != key.channel.id()) Machine.watch(key.watched = key.channel.id(), id);
      int ready = key.channel.ready() & key.interest;
      if (ready == 0) continue;
      if (selected.add(key)) key.ready = ready;
      else if ((key.ready | ready) != key.ready) key.ready |= ready;
      else continue;
      changed++;
    }
    return changed;
  }

  /** A timeout of 0 does not block, and a negative one blocks indefinitely. */
  private int choose(long millis) {
    if (!isOpen()) throw new ClosedSelectorException();
    long until = millis <= 0 ? 0 : System.nanoTime() + millis * 1_000_000;
    for (;;) {
      int changed = look();
      if (changed > 0 || woken || millis == 0 || Thread.currentThread().isInterrupted() || !isOpen()) {
        woken = false;
        return changed;
      }
      long left = millis < 0 ? -1 : until - System.nanoTime();
      if (millis > 0 && left <= 0) return 0;
      waiting = Thread.currentThread();
      Machine.await(left, id);
      waiting = null;
    }
  }

  @Override public int selectNow() {
    Machine.spend(LOOK_NANOS);
    return choose(0);
  }
  @Override public int select(long millis) { return choose(millis == 0 ? -1 : millis); }
  @Override public int select() { return choose(-1); }
  @Override public Selector wakeup() {
    woken = true;
    Thread thread = waiting;
    if (thread != null) LockSupport.unpark(thread);
    return this;
  }
  @Override protected void implCloseSelector() {
    wakeup();
    for (SelectionKey key : keys) deregister((AbstractSelectionKey) key);
    keys.clear();
    selected.clear();
  }
  @Override public Set<SelectionKey> keys() { return Collections.unmodifiableSet(keys); }
  @Override public Set<SelectionKey> selectedKeys() { return selected; }
}
