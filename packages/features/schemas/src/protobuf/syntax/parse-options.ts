/** Parses options. The value of a message-typed option is in Protobuf's text format. */
import { isPauseDue, type Steps } from '../../steps.ts'
import { PROTOBUF_LIMITS } from './limits.ts'
import { addEntry, type OptionNode, type OptionValue } from './syntax-tree.ts'
import type { Tokens } from './tokens.ts'

/** Parses `name = value;`, after the keyword `option`. */
export function* parseOptionStatement(tokens: Tokens): Steps<OptionNode> {
  const option = yield* parseOption(tokens)
  tokens.expect(';')
  return option
}

/** Parses `[name = value, …]` if it is present. */
export function* parseOptionList(tokens: Tokens): Steps<OptionNode[]> {
  const options: OptionNode[] = []
  if (!tokens.accept('[')) return options
  do options.push(yield* parseOption(tokens))
  while (tokens.accept(','))
  tokens.expect(']')
  return options
}

function* parseOption(tokens: Tokens): Steps<OptionNode> {
  const path: string[] = []
  do {
    if (tokens.accept('(')) {
      path.push(`(${tokens.dottedName('an option name')})`)
      tokens.expect(')')
    } else path.push(tokens.word('an option name'))
  } while (path.length <= PROTOBUF_LIMITS.schemaDepth && tokens.accept('.'))
  if (path.length <= PROTOBUF_LIMITS.schemaDepth) tokens.expect('=')
  return { path, value: yield* parseValue(tokens, path.length) }
}

function* parseValue(tokens: Tokens, depth: number): Steps<OptionValue> {
  if (depth > PROTOBUF_LIMITS.schemaDepth) {
    tokens.exceed(`an option is nested more than ${PROTOBUF_LIMITS.schemaDepth} levels deep`)
  }
  if (++tokens.optionValues > PROTOBUF_LIMITS.optionValues) {
    tokens.exceed(`the file has more than ${PROTOBUF_LIMITS.optionValues} option values`)
  }
  if (isPauseDue()) yield
  if (tokens.is('string')) return { kind: 'string', bytes: tokens.string('a value') }
  if (tokens.accept('{')) return yield* parseMessageValue(tokens, '}', depth)
  if (tokens.accept('<')) return yield* parseMessageValue(tokens, '>', depth)
  if (tokens.accept('[')) {
    const items: OptionValue[] = []
    while (!tokens.accept(']')) {
      if (tokens.text === '[') tokens.fail('a list cannot contain a list')
      items.push(yield* parseValue(tokens, depth))
      if (tokens.text !== ']') tokens.expect(',')
    }
    return { kind: 'list', items }
  }
  const sign = tokens.accept('-') ? '-' : ''
  if (sign === '') tokens.accept('+')
  return { kind: 'literal', text: sign + (tokens.is('number') ? tokens.next() : tokens.dottedName('a value')) }
}

function* parseMessageValue(tokens: Tokens, close: string, depth: number): Steps<OptionValue> {
  const entries = new Map<string, OptionValue>()
  while (!tokens.accept(close)) {
    let key: string
    if (tokens.accept('[')) {
      key = `[${tokens.dottedName('an extension name')}`
      key += tokens.accept('/') ? `/${tokens.dottedName('a type name')}]` : ']'
      tokens.expect(']')
    } else key = tokens.word('a field name')
    tokens.accept(':')
    addEntry(entries, key, yield* parseValue(tokens, depth + 1))
    if (!tokens.accept(',')) tokens.accept(';')
  }
  return { kind: 'message', entries }
}
