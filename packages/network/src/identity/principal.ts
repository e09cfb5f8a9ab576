/** The authenticated sender of a request. */
export interface Principal {
  /**
   * `Node` is a cluster node that acts on its own behalf. It is authorized for all operations. Clients never get this
   * type.
   */
  readonly type: 'User' | 'Node'
  readonly name: string
}

/** Formats the principal for the authorizer and the controller, as in `User:alice`. */
export function principalText({ type, name }: Principal): string {
  return `${type}:${name}`
}

export const NODE_ITSELF: Principal = { type: 'Node', name: 'kavka' }

export const ANONYMOUS: Principal = { type: 'User', name: 'ANONYMOUS' }
