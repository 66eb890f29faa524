/** Lets the bundler import style sheets. */
declare module "*.css";
