// A copy of the function that failed, which "trial shrink" and "trial explain --why" run.
// If it uses other names from its test, define or import them here.
export default (result) => result.outcome.acknowledged < 2;
