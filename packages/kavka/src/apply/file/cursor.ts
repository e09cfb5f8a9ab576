/** Walks YAML documents. A cursor knows its file, line and key, and follows aliases and merge keys. */
import { isAlias, isMap, isNode, isScalar, isSeq, LineCounter, parseAllDocuments, visit } from 'yaml'
import type { Document } from 'yaml'

interface Source {
  readonly file: string
  readonly lines: LineCounter
  readonly anchored: ReadonlyMap<unknown, unknown>
  readonly problems: string[]
}

const MERGE_DEPTH_MAX = 8

/** Returns one cursor for each valid document, and adds the syntax errors to `problems`. */
export function cursorsOf(file: string, text: string, problems: string[]): readonly Cursor[] {
  const lines = new LineCounter()
  // The failsafe schema reads every scalar as text. The library's search for duplicate keys takes quadratic time.
  const options = { schema: 'failsafe', uniqueKeys: false, prettyErrors: false, lineCounter: lines } as const
  return parseAllDocuments(text.replaceAll(/\r\n?/g, '\n'), options).flatMap((document) => {
    // Later errors mostly follow from the first.
    const [error] = [...document.errors, ...document.warnings]
    if (error === undefined)
      return [new Cursor({ file, lines, anchored: anchoredNodes(document), problems }, document.contents, '', 0)]
    const advice = error.code === 'BAD_ALIAS' ? '. Write the wildcard in quotes: "*"' : ''
    problems.push(`${file}:${lines.linePos(error.pos[0]).line}: invalid YAML: ${error.message}${advice}`)
    return []
  })
}

/** Maps each alias to its node in one pass. The library searches the document for each alias. */
function anchoredNodes(document: Document): ReadonlyMap<unknown, unknown> {
  const [byName, byAlias] = [new Map<string, unknown>(), new Map<unknown, unknown>()]
  visit(document, {
    Node(_key, node) {
      if (isAlias(node)) byAlias.set(node, byName.get(node.source))
      else if (node.anchor !== undefined) byName.set(node.anchor, node)
    },
  })
  return byAlias
}

export class Cursor {
  readonly node: unknown
  /** The key of the node in its mapping, or an empty string. */
  readonly key: string
  readonly #source: Source
  readonly #path: string
  readonly #offset: number

  constructor(source: Source, node: unknown, path: string, offset: number, key = '') {
    this.key = key
    this.#source = source
    this.#path = path
    this.#offset = offset
    this.node = isAlias(node) ? source.anchored.get(node) : node
    if (isAlias(node) && this.node === undefined) this.report(`the anchor &${node.source} is not defined`)
  }

  get file(): string {
    return this.#source.file
  }

  get problems(): readonly string[] {
    return this.#source.problems
  }

  get at(): string {
    return `${this.file}:${this.#source.lines.linePos(this.#offset).line}${this.#path === '' ? '' : `: ${this.#path}`}`
  }

  get isEmpty(): boolean {
    const { node } = this
    return !isNode(node) || (isScalar(node) && node.type === 'PLAIN' && ['', '~', 'null'].includes(node.source ?? ''))
  }

  report(problem: string): undefined {
    this.#source.problems.push(`${this.at}: ${problem}`)
    return undefined
  }

  items(): readonly Cursor[] {
    const items = isSeq(this.node) ? this.node.items : []
    return items.map((item, index) => new Cursor(this.#source, item, `${this.#path}[${index}]`, this.#offsetOf(item)))
  }

  entries(depth = 0): ReadonlyMap<string, Cursor> {
    const [own, merged] = [new Map<string, Cursor>(), new Map<string, Cursor>()]
    for (const { key, value } of isMap(this.node) ? this.node.items : []) {
      const name = isScalar(key) ? String(key.value ?? '') : ''
      const isMerge = isScalar(key) && key.type === 'PLAIN' && name === '<<'
      const path = isMerge || this.#path === '' ? this.#path || name : `${this.#path}.${name}`
      const child = new Cursor(this.#source, value, path, this.#offsetOf(key), name)
      if (!isScalar(key)) child.report('a key must be a name. If it starts with *, [ or {, put it in quotes')
      else if (isMerge) child.#mergeInto(merged, depth)
      else if (own.has(name)) child.report(`duplicate key; the first is at ${own.get(name)!.at.split(': ')[0]}`)
      else own.set(name, child)
    }
    return merged.size === 0 ? own : new Map([...merged, ...own])
  }

  #mergeInto(merged: Map<string, Cursor>, depth: number): void {
    for (const one of isSeq(this.node) ? this.items() : [this]) {
      if (!isMap(one.node) || depth >= MERGE_DEPTH_MAX) one.report('<< needs an alias of another mapping')
      else for (const [name, child] of one.entries(depth + 1)) merged.getOrInsert(name, child)
    }
  }

  #offsetOf(node: unknown): number {
    return (isNode(node) ? node.range?.[0] : undefined) ?? this.#offset
  }
}
