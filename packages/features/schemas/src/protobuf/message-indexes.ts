/**
 * A record names its message by position. A descriptor counts map entries and groups where they are declared, and
 * .proto text counts them after the declared messages, so two forms of one file can number their messages differently.
 */
import { isPauseDue, type Steps } from '../steps.ts'
import { emptyMessage } from './syntax/parse-file.ts'
import { type Container, type FieldNode, type MessageNode, optionText } from './syntax/syntax-tree.ts'

type Owner = Container & Partial<Pick<MessageNode, 'fields' | 'oneofs'>>

const PLACEHOLDER_SUFFIX = '_GroupIndex'

export function isMapEntryNode(node: MessageNode): boolean {
  return optionText(node.options, 'map_entry') === 'true'
}

/** The map and group fields, in the order in which the canonical text implies their messages. */
export function implyingFields({ fields = [], oneofs = [], extends: blocks }: Owner): FieldNode[] {
  const groups = fields.filter(({ group }) => group !== null)
  if (groups.length > 1) {
    const ranks = new Map<string | null, number>(oneofs.map(({ name }, index) => [name, index]))
    groups.sort((a, b) => (ranks.get(a.oneof) ?? oneofs.length) - (ranks.get(b.oneof) ?? oneofs.length))
  }
  const extensions = blocks.flatMap((block) => block.fields.filter((field) => (field.group ?? field.mapKey) !== null))
  return [...fields.filter(({ mapKey }) => mapKey !== null), ...groups, ...extensions]
}

/** Lists the index of every message. Map entries are left out, because no record has that type. */
export function* indexLayout(owner: Owner): Steps<string> {
  const messages = [...owner.messages, ...implyingFields(owner).map(({ group }) => group)]
  let layout = ''
  for (const [index, node] of messages.entries()) {
    if (node !== null && !isMapEntryNode(node)) layout += `${index}:${node.name}{${yield* indexLayout(node)}}`
    if (isPauseDue()) yield
  }
  return layout
}

/** Text cannot declare a group among the messages, so an empty message holds the group's index of a descriptor. */
export function placeholderOf(groupName: string): MessageNode {
  return emptyMessage(groupName + PLACEHOLDER_SUFFIX)
}

/** Returns null for a name that is not a placeholder's. */
export function groupOfPlaceholder(name: string): string | null {
  return name.endsWith(PLACEHOLDER_SUFFIX) ? name.slice(0, -PLACEHOLDER_SUFFIX.length) : null
}
