// Finds import cycles within a package. Type-only imports count: they bind a reader just as much.
import { posix } from 'node:path'
import { packageAt } from './layers.mjs'
import { isTestCode } from './rules.mjs'

const relativeImport = /(?:from|import\()\s*'(\.[^']+)'/g

/** Tests and their fixtures may import from anywhere in their package. */
const isProduct = (path) => /^src\/.*\.ts$/.test(packageAt(path)?.file) && !isTestCode(path)

/**
 * The published declarations of these files must not reference the implementations that they load. The files
 * therefore declare the types of those implementations.
 */
const PUBLIC_ENTRIES = ['packages/kavka/src/index.ts', 'packages/kavka/src/testing.ts']

/**
 * Returns one sentence per cycle. It compares all files, wherever they lie. It also compares sibling directories at
 * every depth, each with everything below it.
 */
export function checkImportCycles(sources) {
  /** file or directory → what it imports → an example */
  const edges = new Map()
  const addEdge = (importer, imported, example) =>
    edges.getOrInsertComputed(importer, () => new Map()).set(imported, example)
  for (const { path, text } of sources.filter((file) => isProduct(file.path))) {
    for (const [, target] of text.matchAll(relativeImport)) {
      const example = `${path} imports '${target}'`
      const targetPath = posix.join(posix.dirname(path), target)
      if (!PUBLIC_ENTRIES.includes(path)) addEdge(path, targetPath, example)
      const [from, to] = [path, targetPath].map((file) => posix.dirname(file).split('/'))
      const depth = from.findIndex((name, index) => name !== to[index])
      if (depth >= 0 && depth < to.length)
        addEdge(...[from, to].map((parts) => parts.slice(0, depth + 1).join('/')), example)
    }
  }
  const reported = new Set()
  return [...edges.keys()].flatMap((start) => {
    const cycle = reported.has(start) ? null : shortestCycle(edges, start)
    if (cycle === null) return []
    for (const member of cycle) reported.add(member)
    const steps = cycle.map((member, index) => edges.get(member).get(cycle[(index + 1) % cycle.length]))
    return [`import cycle between ${cycle.join(' and ')}:\n  ${steps.join('\n  ')}`]
  })
}

function shortestCycle(edges, start) {
  const paths = new Map([[start, [start]]])
  for (const [member, path] of paths) {
    for (const next of edges.get(member)?.keys() ?? []) {
      if (next === start) return path
      if (!paths.has(next)) paths.set(next, [...path, next])
    }
  }
  return null
}
