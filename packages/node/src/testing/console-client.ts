/** Calls the HTTP API of node 1 in tests. */
import { systemScheduler } from '@kavka/kernel'
import type { TestNodes } from './test-nodes.ts'

export interface ApiResult<Body> {
  readonly status: number
  readonly body: Body
}

export class ConsoleClient {
  readonly #nodes: TestNodes
  readonly #headers: Readonly<Record<string, string>>

  /** `credentials`: `user:password`. */
  constructor(nodes: TestNodes, credentials?: string) {
    this.#nodes = nodes
    this.#headers = credentials === undefined ? {} : { authorization: `Basic ${btoa(credentials)}` }
  }

  fetch(method: string, path: string, body?: object): Promise<Response> {
    return fetch(`http://127.0.0.1:${this.#nodes.nodes.get(1)!.node.httpPort}/api/v1${path}`, {
      method,
      headers: { ...this.#headers, 'content-type': 'application/json' },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    })
  }

  async call<Body = unknown>(method: string, path: string, body?: object): Promise<ApiResult<Body>> {
    const response = await this.fetch(method, path, body)
    return { status: response.status, body: (await response.json()) as Body }
  }

  /** Throws unless the request succeeds. */
  async send<Body = unknown>(method: string, path: string, body?: object): Promise<Body> {
    const result = await this.call<Body>(method, path, body)
    if (result.status >= 300) throw new Error(`${method} ${path}: ${result.status} ${JSON.stringify(result.body)}`)
    return result.body
  }

  get<Body = unknown>(path: string): Promise<Body> {
    return this.send<Body>('GET', path)
  }

  /** Yields server-sent events; leaving the loop closes the connection. */
  async *events<Event>(path: string): AsyncGenerator<Event> {
    let text = ''
    for await (const chunk of (await this.fetch('GET', path)).body!.pipeThrough(new TextDecoderStream())) {
      const blocks = (text + chunk).split('\n\n')
      text = blocks.pop()!
      for (const block of blocks) if (block.startsWith('data: ')) yield JSON.parse(block.slice(6)) as Event
    }
  }
}

/** Repeats the check until it passes; after ten seconds, throws its last failure. */
export async function eventually(check: () => Promise<unknown>): Promise<void> {
  for (
    const deadlineMs = systemScheduler.monotonicMs() + 10_000;
    ;
    await new Promise<void>((resolve) => void systemScheduler.after(100, resolve))
  ) {
    try {
      await check()
      return
    } catch (error) {
      if (systemScheduler.monotonicMs() > deadlineMs) throw error
    }
  }
}
