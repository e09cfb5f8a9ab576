import { assert } from '@kavka/kernel'
import { TrieRouter } from 'hono/router/trie-router'
import { HttpError } from '../http-error.ts'
import type { RouteDeclaration } from './route.ts'

export interface RouteMatch<Route> {
  readonly route: Route
  readonly params: Readonly<Record<string, string>>
}

/** If several routes match, the one that was declared first applies. */
export class RouteTable<Route extends Pick<RouteDeclaration, 'method' | 'path'>> {
  readonly #router = new TrieRouter<Route>()

  /** `root` precedes each path. */
  constructor(routes: readonly Route[], root: string) {
    const names = new Set(routes.map(({ method, path }) => `${method} ${path}`))
    assert(names.size === routes.length, 'each route is declared once')
    for (const route of routes) this.#router.add('ALL', `${root}${route.path}`, route)
  }

  /** `path` is percent-encoded, so a parameter can contain a slash. HEAD matches GET. Throws a 400, 404 or 405. */
  match(method: string, path: string): RouteMatch<Route> {
    const [matches] = this.#router.match(method, path)
    if (matches.length === 0) throw new HttpError(404, 'NOT_FOUND', `No route matches ${path}`)
    const match = matches.find(([route]) => route.method === (method === 'HEAD' ? 'GET' : method))
    if (match === undefined) {
      const allow = [...new Set(matches.map(([route]) => route.method))].join(', ').replace('GET', 'GET, HEAD')
      throw new HttpError(405, 'METHOD_NOT_ALLOWED', `${path} accepts ${allow}, not ${method}`, { allow })
    }
    const params = Object.entries(match[1]).map(([name, value]) => [name, decode(String(value))] as const)
    return { route: match[0], params: Object.fromEntries(params) }
  }
}

function decode(segment: string): string {
  try {
    return decodeURIComponent(segment)
  } catch {
    throw new HttpError(400, 'INVALID_REQUEST', `Invalid percent-encoding in the path segment ${segment}`)
  }
}
