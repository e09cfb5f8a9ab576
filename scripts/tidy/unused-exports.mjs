// Finds exports that nothing uses. It compares words instead of resolving imports, so it is fast and also sees dynamic
// imports, but it misses an export whose name occurs elsewhere with another meaning.
import { dirname, join } from 'node:path'
import { packageAt } from './layers.mjs'

const declaration = /^export (?:async |abstract )?(function\*?|const|class|interface|type) (\w+)/gm
const reExport = /^export (type )?\{([^}]*)\} from '[^']+'/gm

/** The entry points of the published package, whose users are outside this repository. */
const isEntryPoint = (path) =>
  /^packages\/(kavka\/src\/(index|testing)|libraries\/(client-api|streams)\/src\/index)\.ts$/.test(path)
const isPackageIndex = (path) => /^src\/(testing\/)?index\.ts$/.test(packageAt(path)?.file)
const packageOf = (path) => /^packages\/.+?\/src\//.exec(path)?.[0]

/**
 * Returns one sentence per unused export. A type counts as used if its own file uses it, because another file can
 * depend on it through a signature without naming it.
 */
export function checkUnusedExports(texts) {
  const files = texts.filter(({ path }) => /\.(tsx?|[mc]js)$/.test(path))
  /** word → one path per occurrence */
  const uses = new Map()
  for (const { path, text } of files) {
    for (const word of text.replace(reExport, '').match(/\w+/g) ?? []) {
      uses.getOrInsert(word, []).push(path)
    }
  }
  /** Within its package, an index has users only if they import it. */
  const indexUsers = new Set(files.filter(({ text }) => /'[./]+\/index\.ts'/.test(text)).map(({ path }) => path))
  const published = publishedExports(files)
  const problems = []
  for (const { path, text } of files) {
    if (isEntryPoint(path) || published.has(path) || /\/(gen|testdata)\//.test(path)) continue
    for (const [, kind, name] of text.matchAll(declaration)) {
      const paths = uses.get(name)
      const isUsed = /interface|type/.test(kind) ? paths.length > 1 : paths.some((user) => user !== path)
      if (!isUsed && !published.has(name)) problems.push(`${path}: no other file uses the export ${name}`)
    }
    if (!isPackageIndex(path)) continue
    const isOutside = (user) => packageOf(user) !== packageOf(path) || indexUsers.has(user)
    for (const [, isType, list] of text.matchAll(reExport)) {
      for (const [, name] of isType ? [] : list.matchAll(/(?<!type )\b(\w+)\s*(?:,|$)/g)) {
        if (uses.get(name)?.some(isOutside)) continue
        problems.push(`${path}: no other package uses the export ${name}`)
      }
    }
  }
  return problems
}

/** Returns the names that the entry points pass on, and the paths of the files that they pass on as a whole. */
function publishedExports(files) {
  const exported = files
    .filter(({ path }) => isEntryPoint(path))
    .flatMap(({ path, text }) => [
      ...[...text.matchAll(reExport)].flatMap(([, , list]) => list.match(/\w+/g) ?? []),
      ...[...text.matchAll(/^export (?:type )?\* from '([^']+)'/gm)].map(([, file]) => join(dirname(path), file)),
    ])
  return new Set(exported)
}
