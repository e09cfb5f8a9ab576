/** The add, remove and list actions of `kafka-acls`. */
import { createAcls, deleteAcls, listAcls, throwFirstError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { linesOf } from '@kavka/kernel'
import type { Terminal } from '../../tool.ts'
import { describeEntry, describePattern } from './names.ts'
import type { Entry, Pattern } from './names.ts'
import type { WantedEntries } from './wanted-entries.ts'

interface Found {
  readonly pattern: Pattern
  readonly entries: readonly Entry[]
}

const listOf = (entries: readonly Entry[]): string => entries.map((entry) => `\t${describeEntry(entry)}`).join('\n')

export async function addEntries(
  client: KafkaClient,
  wanted: readonly WantedEntries[],
  terminal: Terminal,
): Promise<void> {
  for (const { pattern, entries } of wanted) {
    const [found] = await findEntries(client, [pattern])
    const isThere = (entry: Entry): boolean =>
      found?.entries.some((other) => describeEntry(other) === describeEntry(entry)) === true
    for (const entry of entries.filter(isThere))
      terminal.out(`Acl (pattern=${describePattern(pattern)}, entry=${describeEntry(entry)}) already exists.\n`)
    const fresh = entries.filter((entry) => !isThere(entry))
    if (fresh.length === 0) continue
    terminal.out(`Adding ACLs for resource \`${describePattern(pattern)}\`: \n ${listOf(fresh)}\n\n`)
    const acls = fresh.map((entry) => ({ ...pattern, ...entry }))
    throwFirstError(await createAcls(client, acls))
  }
}

export async function removeEntries(
  client: KafkaClient,
  wanted: readonly WantedEntries[],
  isForced: boolean,
  terminal: Terminal,
): Promise<void> {
  const answers = linesOf(terminal.input)
  try {
    for (const one of wanted) await removeOne(client, one, isForced ? 'forced' : answers, terminal)
  } finally {
    await answers.return(undefined)
  }
}

async function removeOne(
  client: KafkaClient,
  { pattern, entries }: WantedEntries,
  answers: 'forced' | AsyncIterator<Buffer>,
  terminal: Terminal,
): Promise<void> {
  const question =
    entries.length === 0
      ? `Are you sure you want to delete all ACLs for resource filter \`${describePattern(pattern)}\`? (y/n)`
      : `Are you sure you want to remove ACLs: \n ${listOf(entries)}\n from resource filter \`${describePattern(pattern)}\`? (y/n)`
  if (answers !== 'forced' && !(await isConfirmed(question, answers, terminal))) return
  const filters = entries.length === 0 ? [pattern] : entries.map((entry) => ({ ...pattern, ...entry }))
  throwFirstError(await deleteAcls(client, filters))
}

async function isConfirmed(question: string, answers: AsyncIterator<Buffer>, terminal: Terminal): Promise<boolean> {
  terminal.out(`${question}\n`)
  const answer = await answers.next()
  return answer.done !== true && answer.value.toString().trim().toLowerCase() === 'y'
}

/** Lists all ACLs if `patterns` is empty. */
export async function listEntries(
  client: KafkaClient,
  patterns: readonly Pattern[],
  principals: readonly string[],
  terminal: Terminal,
): Promise<void> {
  const found = await findEntries(client, patterns)
  if (principals.length === 0) return print(found, terminal)
  for (const principal of principals) {
    terminal.out(`ACLs for principal \`${principal}\`\n`)
    const theirs = found.map(({ pattern, entries }) => ({
      pattern,
      entries: entries.filter((entry) => entry.principal === principal),
    }))
    print(
      theirs.filter(({ entries }) => entries.length > 0),
      terminal,
    )
  }
}

function print(found: readonly Found[], terminal: Terminal): void {
  for (const { pattern, entries } of found)
    terminal.out(`Current ACLs for resource \`${describePattern(pattern)}\`:\n${listOf(entries)}\n\n`)
}

async function findEntries(client: KafkaClient, patterns: readonly Pattern[]): Promise<Found[]> {
  const found = new Map<string, Found>()
  for (const filter of patterns.length === 0 ? [{}] : patterns)
    for (const [key, entries] of Map.groupBy(await listAcls(client, filter), describePattern))
      found.set(key, { pattern: entries[0]!, entries })
  return [...found.values()]
}
