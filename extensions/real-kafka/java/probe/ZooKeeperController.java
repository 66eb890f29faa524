package kafkatrial.probe;

import kafkatrial.FieldPath;
import kafkatrial.Watch;

/** Reports which broker a KafkaController takes for the controller, and its own epoch, which is 0 unless it is active. */
final class ZooKeeperController extends Watch {
  private static final FieldPath ACTIVE = new FieldPath("_kafkaController|kafkaController.activeControllerId"),
      EPOCH = new FieldPath("_kafkaController|kafkaController.controllerContext.epoch");

  private final Object broker;

  ZooKeeperController(Object broker) { this.broker = broker; }

  @Override protected void read() {
    Probe.line("controller").append(number(broker, ACTIVE, -1)).append(' ').append(number(broker, EPOCH, 0));
  }
}
