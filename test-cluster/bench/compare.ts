// `npm run bench -- compare`: runs Apache Kafka and Kavka alternately on this host under the same load generator,
// and Kavka in pairs with its latest release.
// Absolute figures depend on the host and its other load, so only ratios within one run are meaningful.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { kafkaClasspath, selectKafkaVersion } from '../support/apache-kafka/kafka-tools.ts'
import { LATEST_RELEASE } from '../support/process/released-build.ts'
import { isKavka, peerVersion } from './compare/clusters/compared-cluster.ts'
import { effectiveSizes, parseCompareOptions, usage } from './compare/compare-options.ts'
import type { CompareOptions } from './compare/compare-options.ts'
import { Comparison } from './compare/comparison.ts'
import { probeLimitedDisk } from './compare/disk/limited-disk.ts'
import { commitOf, thisMachine } from './compare/machine.ts'
import { allMeasurements } from './compare/measurements/all-measurements.ts'
import { measurePairs, pairsOf } from './compare/paired/release-pairs.ts'
import { tune } from './compare/paired/tune.ts'
import { commitProblem, commitsOf, publishingProblem, wasHostBusy } from './compare/published.ts'
import { comparisonSvg } from './compare/report/picture.ts'
import { publish } from './compare/report/publish.ts'
import { comparisonMarkdown } from './compare/report/table.ts'
import { ResultsFile, resultKey } from './compare/results-file.ts'
import type { ResultLine } from './compare/results-file.ts'
import { runToEnd } from './compare/run-to-end.ts'
import { schedule } from './compare/schedule.ts'

const root = fileURLToPath(new URL('../../', import.meta.url))

async function main(): Promise<void> {
  const options = parseOptions(process.argv.slice(2))
  if (options.action === 'help') {
    console.log(usage)
    return
  }
  if (options.action === 'list') {
    for (const { name, profile, group, rows } of allMeasurements)
      console.log(`${name.padEnd(36)} ${profile.padEnd(7)} ${group}: ${Object.values(rows)[0]!.title}`)
    return
  }
  if (options.action === 'tune') return tune(options)
  const results = new ResultsFile(options.directory)
  if (options.action === 'publish')
    refuseIf(commitProblem([...(options.resume ? commitsOf(results.read()) : []), commitOf(root)]))
  if (options.action !== 'report') await measure(options, results)
  const lines = results.read()
  if (!lines.some(({ kind }) => kind === 'measured' || kind === 'paired')) {
    console.error(`${results.path} holds no results.`)
    process.exit(1)
  }
  writeReport(options, lines)
}

function parseOptions(args: readonly string[]): CompareOptions {
  try {
    return parseCompareOptions(args, allMeasurements, join(root, '.cache/compare'))
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${usage}`)
    process.exit(2)
  }
}

async function measure(options: CompareOptions, results: ResultsFile): Promise<void> {
  if (options.sides.some((side) => !isKavka(side))) requireKafka()
  if (!options.resume) results.archivePrevious()
  const earlier = results.read()
  const sizes = effectiveSizes(options.sizes, earlier.findLast((line) => line.kind === 'run')?.sizes ?? null)
  const done = new Set(
    earlier.flatMap((line) => (line.kind === 'measured' && !wasHostBusy(line) ? [resultKey(line)] : [])),
  )
  const wanted = schedule(options.measurements, options.rounds, done).filter(({ side }) => options.sides.includes(side))
  const disk = wanted.some(({ hasLimitedDisk }) => hasLimitedDisk) ? probeLimitedDisk() : null
  if (disk !== null) console.error(disk.description)
  const passes = wanted.filter(({ hasLimitedDisk }) => !hasLimitedDisk || disk?.isAvailable)
  const { baseline, cpuProfiles, paired } = options
  const repetitionsMax = options.action === 'publish' ? 2 : 0
  results.append({
    kind: 'run',
    at: new Date().toISOString(),
    machine: thisMachine(),
    sizes,
    commit: commitOf(root),
    pairs: pairsOf(paired),
    ...((paired.length > 0 || passes.some(({ side }) => side === 'kavka-released')) && {
      baseline: baseline === undefined ? LATEST_RELEASE : commitOf(baseline),
    }),
    ...(disk !== null && { limitedDisk: disk.description }),
  })
  await measurePairs(options, sizes, results)
  await runToEnd(
    new Comparison(
      { passes, sizes, baseline, cpuProfiles, repetitionsMax },
      { record: (line) => results.append(line), log: (line) => console.error(line) },
    ),
  )
}

function refuseIf(problem: string | null): void {
  if (problem === null) return
  console.error(`Cannot write docs/reference/performance.md: ${problem}.`)
  process.exit(1)
}

function requireKafka(): void {
  selectKafkaVersion(peerVersion)
  try {
    kafkaClasspath()
  } catch (error) {
    console.log(`Skipped: there is nothing to compare with. ${(error as Error).message}`)
    process.exit(0)
  }
}

function writeReport({ action, directory }: CompareOptions, lines: readonly ResultLine[]): void {
  const markdown = comparisonMarkdown(allMeasurements, lines)
  writeFileSync(join(directory, 'comparison.md'), `${markdown}\n`)
  writeFileSync(join(directory, 'comparison.svg'), comparisonSvg(allMeasurements, lines))
  console.log(markdown)
  if (action === 'measure') return
  refuseIf(publishingProblem(lines))
  console.log(`\nWrote ${publish(root, lines).join(', ')}`)
}

await main()
