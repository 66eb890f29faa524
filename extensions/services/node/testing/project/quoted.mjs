// Sets its own `require` result.
function whole() {
  return "whole";
}

export { whole as "module.exports" };
