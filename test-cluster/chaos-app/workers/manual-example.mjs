// Runs an example of the manual: manual-example.mjs PAGE HEADING. Only its broker address is replaced. What it prints
// goes to invoices.txt, which stands for its database. A malformed record takes that database down for 10 s.
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { registerHooks } from 'node:module'
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'

const OUTAGE_MS = 10_000
const root = new URL('../../../', import.meta.url)
const [page, heading] = process.argv.slice(2)
const instance = process.env.KAVKA_CHAOS_INSTANCE

const text = readFileSync(new URL(`docs/use/${page}.md`, root), 'utf8')
const firstBlockOf = (part) => /^```ts\n(.*?)^```/ms.exec(part)[1]
const example = firstBlockOf(text.slice(text.indexOf(`\n## ${heading}\n`)))
const source = (example.startsWith('import ') ? example : firstBlockOf(text) + example)
  .replaceAll("'127.0.0.1:9092'", JSON.stringify(process.env.KAFKA_BOOTSTRAP_SERVERS.split(',')).slice(1, -1))
  // The example asks for a transactional ID for each instance.
  .replace("'billing-1'", `'billing-${instance}'`)

registerHooks({
  resolve: (specifier, context, next) =>
    /^(kafkajs$|kavka\/)/.test(specifier)
      ? next(specifier.replace('kafkajs', 'kavka/client'), {
          ...context,
          parentURL: new URL('package.json', root).href,
        })
      : next(specifier, context),
})
process.env.XDG_STATE_HOME = process.env.HOME = resolve(`home-${instance}`)

let outageEndMs = null
appendFileSync('invoices.txt', '')
console.log = (line) => {
  if (line.includes('malformed')) outageEndMs ??= performance.now() + OUTAGE_MS
  if (performance.now() < (outageEndMs ?? 0)) throw new Error('The database is down')
  appendFileSync('invoices.txt', `${line}\n`)
}

const file = resolve(`example-${instance}.mts`)
writeFileSync(file, source)
await import(pathToFileURL(file).href)
