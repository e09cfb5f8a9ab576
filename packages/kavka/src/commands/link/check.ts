import { alterLink, counted } from '@kavka/operations'
import type { LinkCheck } from '@kavka/protocol'
import type { Command } from 'commander'
import { paragraphs } from '../../output/table.ts'
import { clientCommand } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { formatSize } from '../../units.ts'
import { definitionFields, withDefinitionOptions } from './link-options.ts'
import type { DefinitionOptions } from './link-options.ts'
import { findingList, optionalSection, shortList, shortTable, total } from './texts.ts'

export function addCheckLinkCommand(link: Command): void {
  withDefinitionOptions(
    clientCommand(link, 'check', 'show what a link would copy, without changing anything; exit code 1 on an error'),
  ).action((options: DefinitionOptions) =>
    runAndPrint(options, async (client) => {
      const check = await alterLink(client, 'check', await definitionFields(options))
      if (check.findings.some(({ level }) => level === 'error')) process.exitCode = 1
      return { json: check, text: checkText(check) }
    }),
  )
}

function checkText(check: LinkCheck): string {
  const messages = (wanted: string): string[] =>
    check.findings.filter(({ level }) => level === wanted).map(({ message }) => message)
  const copied = check.topics.filter(({ obstacle }) => obstacle === null)
  const topics = [
    ...check.topics.filter(({ obstacle }) => obstacle !== null),
    ...copied.toSorted((a, b) => (b.sizeBytes ?? 0) - (a.sizeBytes ?? 0)),
  ].map(({ name, partitions, sizeBytes, obstacle }) => [
    name,
    partitions,
    formatSize(sizeBytes),
    obstacle === null ? 'yes' : `no: ${obstacle}`,
  ])
  const permissions = check.permissions.map(({ operation, resource, isGranted, purpose }) => [
    operation,
    resource,
    isGranted === null ? 'unknown' : isGranted ? 'yes' : 'no',
    purpose,
  ])
  const size = formatSize(total(copied.map(({ sizeBytes }) => sizeBytes))) ?? 'size unknown'
  const contents = [
    `${counted(copied.length, 'topic')} (${counted(total(copied.map(({ partitions }) => partitions))!, 'partition')}, ${size})`,
    ...Object.entries({ group: check.groups, ACL: check.acls, quota: check.quotas }).flatMap(([noun, count]) =>
      count === null ? [] : [counted(count, noun)],
    ),
  ]
  return paragraphs(
    `Source cluster ${check.sourceClusterId} has ${counted(check.sourceBrokers, 'broker')}.\nA link would copy ${contents.join(', ')}.\n`,
    shortTable(['TOPIC', 'PARTITIONS', 'SIZE', 'COPIED'], topics),
    optionalSection(
      'PERMISSIONS IN THE SOURCE',
      shortTable(['OPERATION', 'RESOURCE', 'GRANTED', 'PURPOSE'], permissions),
    ),
    optionalSection('USERS TO CREATE', shortList(check.missingUsers ?? [])),
    optionalSection('FINDINGS', findingList(check.findings, 20)),
    `Found ${counted(messages('error').length, 'error')} and ${counted(messages('warning').length, 'warning')}. Nothing was changed.\n`,
  )
}
