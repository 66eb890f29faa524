// Each order is processed at least once.
import assert from "node:assert";

export default ({ orders, done }) => {
  const places = new Set(done.map(({ key }) => key));
  for (const { partition, offset } of orders) {
    assert(
      places.has(`${partition}@${offset}`),
      `orders-${partition}@${offset} was never processed`,
    );
  }
};
