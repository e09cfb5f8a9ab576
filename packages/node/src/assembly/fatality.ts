/** Collects fatal errors from any part of a node. The first one is kept. */
export class Fatality {
  readonly #first = Promise.withResolvers<Error>()
  readonly failed = this.#first.promise
  readonly fail: (cause: Error) => void = this.#first.resolve
}
