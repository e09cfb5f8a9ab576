import type { KafkaClient } from '@kavka/client'
import { counted, describeLinks, linkChange, linkProblemTexts, listed } from '@kavka/operations'
import type { AlterLinkRequest } from '@kavka/protocol'
import type { Command } from 'commander'
import { objectTable, paragraphs } from '../../output/table.ts'
import { changeAndPrint, changeCommand, runChange } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { runAndPrint } from '../../session/session.ts'
import { UsageError } from '../../usage-error.ts'
import { definitionFields, scopeFields, withDefinitionOptions } from './link-options.ts'
import type { DefinitionOptions } from './link-options.ts'
import { optionalSection, shortList, statusHint } from './texts.ts'

export function addCreateLinkCommand(link: Command): void {
  withDefinitionOptions(
    changeCommand(
      link,
      'create <name>',
      'start copying the topics, committed offsets, ACLs and quotas of another cluster',
    ),
  ).action((name: string, options: DefinitionOptions & ChangeOptions) =>
    runAndPrint(options, async (client) => {
      const input = { action: 'create', name, fields: await definitionFields(options) } as const
      // A creation needs no prompt, and its plan takes a survey of the source.
      return runChange(client, { ...options, yes: true }, linkChange<'create'>(), input, ({ topics, problems }) => {
        const summary =
          topics.length === 0
            ? `Created link ${name} without topics. It adds a source topic once the whole name matches '${options.topics ?? '.*'}'.\n`
            : `Created link ${name} with ${counted(topics.length, 'topic')}: ${listed(topics)}\nLinked topics are read-only until you promote them.\n`
        const trouble = optionalSection('PROBLEMS', shortList(linkProblemTexts(problems)))
        return {
          json: { link: name, status: 'created', topics, problems },
          text: paragraphs(summary, trouble, statusHint(name, options)),
        }
      })
    }),
  )
}

export function addSetLinkCommand(link: Command): void {
  withDefinitionOptions(
    changeCommand(link, 'set <link>', "change a link's address, credentials, patterns or throttle")
      .option('--acls', 'copy ACLs and SCRAM users')
      .option('--quotas', 'copy quotas'),
  ).action((name: string, options: DefinitionOptions & ChangeOptions) =>
    runAndPrint(options, async (client) => {
      const fields = await changedFields(client, name, options)
      if (Object.values(fields).every((value) => value === null || value === -1))
        throw new UsageError('kavka: nothing to change: give an option such as --topics or --throttle')
      return runChange(client, options, linkChange(), { action: 'set', name, fields }, () => resultOf(name, 'updated'))
    }),
  )
}

async function changedFields(
  client: KafkaClient,
  name: string,
  options: DefinitionOptions,
): Promise<Partial<AlterLinkRequest>> {
  if (options.from === undefined && options.sourceConfig === undefined) return scopeFields(options)
  const { securityProtocol, bootstrapServers } = (await describeLinks(client, name))[0]!
  if (options.sourceConfig === undefined && securityProtocol !== 'PLAINTEXT')
    throw new UsageError(
      `kavka: link ${name} uses ${securityProtocol}, and --from replaces all its connection settings: add --source-config FILE`,
    )
  return definitionFields(options, bootstrapServers)
}

export function addLinkStateCommands(link: Command): void {
  const add = (usage: string, description: string, run: (name: string, options: ChangeOptions) => Promise<void>) =>
    changeCommand(link, usage, description).action(run)
  add('pause <link>', 'stop copying until the link is resumed; its topics stay read-only', (name, options) =>
    changeAndPrint(options, linkChange(), { action: 'pause', name }, () => resultOf(name, 'paused')),
  )
  add('resume <link>', 'continue copying after a pause', (name, options) =>
    changeAndPrint(options, linkChange<'resume'>(), { action: 'resume', name }, ({ problems }) => {
      const { json, text } = resultOf(name, 'resumed')
      const trouble = optionalSection('PROBLEMS', shortList(linkProblemTexts(problems)))
      return { json: { ...json, problems }, text: paragraphs(text, trouble) }
    }),
  )
  add('delete <link>', 'delete a link after a promotion or failover; its topics remain', (name, options) =>
    changeAndPrint(options, linkChange(), { action: 'delete', name }, () => resultOf(name, 'deleted')),
  )
}

function resultOf(link: string, status: string) {
  return { json: { link, status }, text: objectTable(['LINK', 'STATUS'], [{ link, status }]) }
}
