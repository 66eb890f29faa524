// Says by itself what `require` gives.
function whole() {
  return "whole";
}

export { whole as "module.exports" };
