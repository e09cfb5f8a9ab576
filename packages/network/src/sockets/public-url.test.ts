import { publicUrlOf } from './public-url.ts'

test.each<[Record<string, string>, string]>([
  [{}, 'http://node:8082'],
  [{ 'x-forwarded-host': 'a.example, b.example', 'x-forwarded-proto': 'HTTPS' }, 'https://a.example'],
  [{ forwarded: 'for=10.0.0.1;host="a.example:8443";proto=https, host=b' }, 'https://a.example:8443'],
  [{ 'x-forwarded-host': 'a.example', 'x-forwarded-port': '8080' }, 'http://a.example:8080'],
  [{ 'x-forwarded-host': 'a.example', 'x-forwarded-port': '80' }, 'http://a.example'],
  [{ 'x-forwarded-prefix': '/' }, 'http://node:8082'],
  [{ 'x-forwarded-prefix': 'kafka/rest/' }, 'http://node:8082/kafka/rest'],
  [{ 'x-forwarded-prefix': '/outer, /inner' }, 'http://node:8082/outer/inner'],
  [{ 'x-forwarded-prefix': '//a.example' }, 'http://node:8082/a.example'],
  [{ 'x-forwarded-prefix': '/a/../b' }, 'http://node:8082'],
  [{ 'x-forwarded-prefix': '/"><b>' }, 'http://node:8082'],
])('%j yields %s', (headers, url) => {
  expect(publicUrlOf({ header: (name) => ({ host: 'node:8082', ...headers })[name] ?? null, isEncrypted: false })).toBe(
    url,
  )
})
