/** An equal copy of the schemas topic can still give other schemas than the source's registry did. */
import type { LinkedTopic } from '@kavka/controller'
import type { LinkPorts } from '../link-ports.ts'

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
