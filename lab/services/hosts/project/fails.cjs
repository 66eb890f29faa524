// Fails every trial, so that each seed leaves a failure file.
module.exports = ({ orders }) => require("node:assert").fail(`${orders.length} orders`);
