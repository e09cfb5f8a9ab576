import { kafkaVersion, RECORDED_KAFKA_VERSION } from '../../support/apache-kafka/kafka-tools.ts'
import { acceptedDifferences } from './accepted-differences.ts'
import { acceptedInKafka44 } from './accepted-in-4.4.ts'
import { isAccepted } from './accepted.ts'
import type { Difference } from './differences.ts'

const CASES_SHOWN = 6
const TEXT_SHOWN = 400
const isRecordedVersion = kafkaVersion === RECORDED_KAFKA_VERSION
const allAccepted = kafkaVersion.startsWith('4.4.')
  ? [...acceptedDifferences, ...acceptedInKafka44]
  : acceptedDifferences

/** Prints the unexplained differences. Returns true if there are none. */
export function report(differences: readonly Difference[], compared: number, isWhole: boolean): boolean {
  const unexplained = differences.filter(
    (difference) => !allAccepted.some((accepted) => isAccepted(difference, accepted)),
  )
  for (const alike of groupsOf(unexplained)) print(alike)
  // Only a full run with the recorded version can detect obsolete accepted differences.
  const gone =
    isWhole && isRecordedVersion
      ? acceptedDifferences.filter((accepted) => !differences.some((difference) => isAccepted(difference, accepted)))
      : []
  for (const { api, caseName = '*', field, why } of gone)
    console.log(`\naccepted, but not observed: ${api}: ${caseName}, ${field} (${why})`)
  const explained = differences.length - unexplained.length
  console.log(
    `\n${compared} requests compared: ${unexplained.length} differences not explained, ${explained} accepted; ${gone.length} accepted ones not observed`,
  )
  if (unexplained.length > 0)
    console.log(
      'To rerun one case against the recorded responses: npm run compat -- --differential --recorded "API: case"',
    )
  return unexplained.length === 0 && gone.length === 0
}

/** Groups differences by field and values, so that each is printed once with all its cases. */
function groupsOf(differences: readonly Difference[]): Iterable<readonly Difference[]> {
  const groups = new Map<string, Difference[]>()
  for (const difference of differences) {
    const { api, field, kafka, kavka } = difference
    const key = JSON.stringify([api, field, kafka, kavka])
    groups.set(key, [...(groups.get(key) ?? []), difference])
  }
  return groups.values()
}

function print(alike: readonly Difference[]): void {
  const { api, field, kafka, kavka } = alike[0]!
  const cases = alike.slice(0, CASES_SHOWN).map(({ caseName, versions }) => `${caseName} (${versionsText(versions)})`)
  const more = alike.length > CASES_SHOWN ? `; and ${alike.length - CASES_SHOWN} more` : ''
  console.log(
    `\n${api}: ${cases.join('; ')}${more}\n  ${field === '' ? 'the answer' : field}\n    Apache Kafka: ${shorten(kafka)}\n    Kavka:        ${shorten(kavka)}`,
  )
}

function versionsText(versions: readonly number[]): string {
  const sorted = versions.toSorted((a, b) => a - b)
  const [first, last] = [sorted[0]!, sorted.at(-1)!]
  if (first === last) return `v${first}`
  return last - first === sorted.length - 1 ? `v${first}–${last}` : `v${sorted.join(',')}`
}

function shorten(text: string): string {
  return text.length < TEXT_SHOWN ? text : `${text.slice(0, TEXT_SHOWN)} …`
}
