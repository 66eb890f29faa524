package kafkatrial.probe;

import kafkatrial.FieldPath;
import kafkatrial.Watch;

/** Reports the last metadata record that a KRaft broker has acted on. */
final class AppliedMetadata extends Watch {
  private static final FieldPath IS_STARTING = new FieldPath("brokerMetadataPublisher._firstPublish"),
      // The loader sets this after all publishers have returned.
      APPLIED = new FieldPath("sharedServer.loader.metrics.lastAppliedProvenance.value"),
      OFFSET = new FieldPath("lastContainedOffset"), EPOCH = new FieldPath("lastContainedEpoch");

  private final Object broker;

  AppliedMetadata(Object broker) { this.broker = broker; }

  @Override protected void read() {
    Object applied = number(broker, IS_STARTING, 1) == 1 ? null : object(broker, APPLIED);
    if (applied != null) Probe.line("applied").append(number(applied, OFFSET, 0)).append(' ').append(number(applied, EPOCH, 0));
  }
}
