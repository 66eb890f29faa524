/** Copies an object without reading its getters. A spread would compute every field of a result. */
export function lazyCopy<Part extends object>(part: Part, changes: Partial<Part> = {}): Part {
  return Object.defineProperties({} as Part, {
    ...Object.getOwnPropertyDescriptors(part),
    ...Object.getOwnPropertyDescriptors(changes),
  });
}
