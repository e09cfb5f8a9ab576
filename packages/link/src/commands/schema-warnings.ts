/** An equal copy of the schemas topic can still give other schemas than the source's registry did. */
import { storedStop } from '@kavka/controller'
import type { LinkedTopic } from '@kavka/controller'
import type { LinkProblem } from '@kavka/protocol'
import { topicsOf } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { foreignSchemas } from '../source/foreign-schemas.ts'
import { linkOf } from './command.ts'
import type { Command } from './command.ts'

const PROBLEMS_MAX = 10

export async function schemaWarnings(ports: LinkPorts, topics: readonly LinkedTopic[]): Promise<string[]> {
  const topic = ports.config().kavkaSchemaRegistryTopic
  const problems = topics.some(({ name }) => name === topic) ? await ports.schemaProblems() : []
  const more = problems.length > PROBLEMS_MAX ? '. Later records have problems too' : ''
  return problems.length === 0
    ? []
    : [
        `The built-in registry may serve other schemas than the registry of the source, so compare both. ${problems.slice(0, PROBLEMS_MAX).join('. ')}${more}`,
      ]
}

/** The records of the selected topics need their schemas, also if the command does not select the schemas topic. */
export function uncopiedSchemas(command: Command, problems: readonly LinkProblem[]): string[] {
  const { ports, request } = command
  const topic = ports.config().kavkaSchemaRegistryTopic
  const foreign = foreignSchemas(ports, linkOf(command))
  if (foreign !== null) return [foreign]
  if (request.topics.length === 0 || request.topics.includes(topic)) return []
  const copy = topicsOf(ports.image(), linkOf(command)).find(({ name, state }) => name === topic && state === 'linked')
  const causes = [
    ...problems.flatMap(({ subject, name, message }) => (subject === 'topics' && name === topic ? message : [])),
    ...[...(copy?.partitions.values() ?? [])].flatMap((one) => storedStop(one)?.message ?? []),
  ]
  return causes.map(
    (cause) => `Topic ${topic} has a problem, so schema IDs can be unknown here or refer to other schemas. ${cause}`,
  )
}
