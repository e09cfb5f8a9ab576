/** The records of the selected topics need their schemas, also if the command does not select the schemas topic. */
import { storedStop } from '@kavka/controller'
import type { LinkedTopic } from '@kavka/controller'
import { linkFinding } from '@kavka/protocol'
import type { LinkFinding, LinkProblem } from '@kavka/protocol'
import { partitionsOf, topicsOf } from '../link-metadata.ts'
import { foreignSchemas } from '../source/foreign-schemas.ts'
import { linkOf } from './command.ts'
import type { Command } from './command.ts'

const PROBLEMS_MAX = 10

export async function schemaFindings(
  command: Command,
  topics: readonly LinkedTopic[],
  problems: readonly LinkProblem[],
): Promise<LinkFinding[]> {
  const { ports } = command
  const link = linkOf(command)
  const topic = ports.config().kavkaSchemaRegistryTopic
  const finding = (message: string): LinkFinding => linkFinding('schemas-differ', 'schemas', message)
  const foreign = foreignSchemas(ports, link)
  if (foreign !== null) return [finding(foreign)]
  if (topics.some(({ name }) => name === topic)) {
    // An equal copy of the topic can still give other schemas than the source's registry did.
    const doubts = await ports.schemaProblems()
    const more = doubts.length > PROBLEMS_MAX ? '. Later records have problems too' : ''
    const message = `The built-in registry may serve other schemas than the registry of the source, so compare both. ${doubts.slice(0, PROBLEMS_MAX).join('. ')}${more}`
    return doubts.length === 0 ? [] : [finding(message)]
  }
  const copies = topicsOf(ports.image(), link).filter(({ name, state }) => name === topic && state === 'linked')
  return [
    ...problems.flatMap(({ subject, name, message }) => (subject === 'topics' && name === topic ? message : [])),
    ...copies.flatMap(partitionsOf).flatMap((one) => storedStop(one)?.message ?? []),
  ].map((cause) =>
    finding(`Topic ${topic} has a problem, so schema IDs can be unknown here or refer to other schemas. ${cause}`),
  )
}
