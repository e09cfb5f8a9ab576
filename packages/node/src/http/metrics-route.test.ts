import { randomBytes } from 'node:crypto'
import { buffer } from 'node:stream/consumers'
import { gunzipSync } from 'node:zlib'
import { VirtualScheduler } from '@kavka/testkit'
import { MetricsRoute } from './metrics-route.ts'

function setUp(chunkCount: number) {
  const scheduler = new VirtualScheduler()
  const source = { renderings: 0, isBroken: false }
  const texts = Array.from({ length: chunkCount }, (_, index) => `thing{a="ž"} ${index}\n`.repeat(4_000))
  async function* chunks() {
    source.renderings++
    yield* texts
    if (source.isBroken) throw new Error('broken')
  }
  const route = new MetricsRoute({ chunks, contentType: 'text/plain' }, scheduler)
  const scrape = async (encoding: string) => {
    const { body, headers } = await route.respond(encoding)
    const bytes = await buffer(body as AsyncIterable<Buffer>)
    expect(headers!['content-length']).toBe(String(bytes.length))
    expect((encoding === 'gzip' ? gunzipSync(bytes) : bytes).equals(Buffer.from(texts.join('')))).toBe(true)
  }
  return { scheduler, source, route, scrape }
}

test('concurrent scrapes share a small response, and a later one gets a new response', async () => {
  const { source, scrape } = setUp(1)
  await Promise.all([scrape('gzip'), scrape('gzip')])
  await scrape('gzip')
  expect(source.renderings).toBe(2)
})

test.each(['gzip', 'identity'])(
  'two servers share a large %s response, even if one does not read it',
  async (encoding) => {
    const { scheduler, source, route, scrape } = setUp(110)
    await route.respond(encoding)
    await scheduler.advance(7_500)
    await scrape(encoding)
    expect(source.renderings).toBe(1)
    await scheduler.advance(2_500)
    await route.respond(encoding)
    expect(source.renderings).toBe(2)
  },
)

test.each(['gzip', 'identity'])('a very large %s response is rendered at the pace of its reader', async (encoding) => {
  const text = randomBytes(2 ** 19).toString('base64')
  let rendered = 0
  async function* chunks() {
    for (rendered = 0; rendered < 30; rendered++) yield text
  }
  const route = new MetricsRoute({ chunks, contentType: 'text/plain' }, new VirtualScheduler())
  const { body } = await route.respond(encoding)
  expect(rendered).toBeLessThan(25)
  const bytes = await buffer(body as AsyncIterable<Buffer>)
  expect((encoding === 'gzip' ? gunzipSync(bytes) : bytes).equals(Buffer.from(text.repeat(30)))).toBe(true)
})

test('stalled readers of very large responses lose their streams to newer ones', async () => {
  const { route } = setUp(130)
  const answers = await Promise.all(Array.from({ length: 5 }, () => route.respond('identity')))
  const outcomes = await Promise.allSettled(answers.map(({ body }) => buffer(body as AsyncIterable<Buffer>)))
  expect(outcomes.map(({ status }) => status)).toEqual(['rejected', ...Array<string>(4).fill('fulfilled')])
})

test('a failed scrape is not reused', async () => {
  const { source, scrape } = setUp(40)
  source.isBroken = true
  await expect(scrape('gzip')).rejects.toThrow('broken')
  source.isBroken = false
  await scrape('gzip')
})
