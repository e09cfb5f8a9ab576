/** Explains the timeouts and retriable errors that requests get while there is no active controller. */
import { HttpError, httpErrorOf } from '@kavka/http'
import type { Route } from '@kavka/http'
import type { ConsoleNode } from './console-node.ts'

const UNAVAILABLE_STATUSES = [503, 504]

export function explainingLostQuorum(node: Pick<ConsoleNode, 'nodeId' | 'hasActiveController'>, route: Route): Route {
  if (route.kind !== 'json') return route
  return {
    ...route,
    async handle(context) {
      try {
        return await route.handle(context)
      } catch (error) {
        const failure = httpErrorOf(error)
        if (failure === null || !UNAVAILABLE_STATUSES.includes(failure.status) || node.hasActiveController())
          throw error
        const message =
          `The controller quorum is unavailable: node ${node.nodeId} cannot reach an active controller. ` +
          'Start a majority of the controllers, or restore the connections between them. The Overview names the nodes that are down.'
        throw new HttpError(failure.status, failure.code, message, failure.headers)
      }
    },
  }
}
