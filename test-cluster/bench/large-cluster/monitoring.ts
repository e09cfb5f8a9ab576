/** The HTTP load of Prometheus and of an open console. */
import { once } from 'node:events'
import { get } from 'node:http'
import type { IncomingMessage } from 'node:http'
import { finished } from 'node:stream/promises'
import { setTimeout as sleep } from 'node:timers/promises'

export const SCRAPE_INTERVAL_MS = 15_000
const CONSOLE_INTERVAL_MS = 5_000
const CONSOLE_ROUTES = ['overview', 'timeline', 'topics', 'groups']

/** Scrapes each node once, spread over one interval. Resolves to the duration of the longest scrape. */
export async function scrapeAll(urls: readonly string[]): Promise<number> {
  const scrapes = urls.map(async (url, index) => {
    await sleep((index * SCRAPE_INTERVAL_MS) / urls.length)
    const startedMs = performance.now()
    await download(`${url}/metrics`)
    return performance.now() - startedMs
  })
  await Promise.allSettled([...scrapes, sleep(SCRAPE_INTERVAL_MS)])
  return Math.max(...(await Promise.all(scrapes)))
}

/** Polls the routes of the console's main screens for one scrape interval. */
export async function watchConsole(url: string): Promise<void> {
  for (let elapsedMs = 0; elapsedMs < SCRAPE_INTERVAL_MS; elapsedMs += CONSOLE_INTERVAL_MS)
    await Promise.all([
      ...CONSOLE_ROUTES.map((route) => download(`${url}/api/v1/${route}`)),
      sleep(CONSOLE_INTERVAL_MS),
    ])
}

/** Discards the body without decompressing it, because this process also measures latencies. */
async function download(url: string): Promise<void> {
  const request = get(url, { agent: false, headers: { 'accept-encoding': 'gzip' } })
  const [response] = (await once(request, 'response')) as [IncomingMessage]
  await finished(response.resume())
  if (response.statusCode !== 200) throw new Error(`${url} failed with HTTP status ${response.statusCode}`)
}
