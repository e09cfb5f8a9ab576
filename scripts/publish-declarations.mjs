// Publishes type declarations. The workspace packages are not published, so declarations must not import them.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, relative, sep } from 'node:path'

const SPECIFIER = /(\bfrom |\bimport\(?\s*)['"]([^'"]+)['"]/g

const NUMERIC_CONSTANTS = /export declare const (\w+): \{((?:\s*readonly \w+: \d+;)+)\s*\};\s*export type \1 = .*/g

/**
 * Copies the declaration file `entry`, and those that it imports, to `directory` as CommonJS declarations. `published`
 * maps the workspace packages that they may import to the paths of their published modules.
 */
export function publishDeclarations(entry, directory, published = {}) {
  const files = new Set([entry])
  for (const file of files) {
    // TypeScript 5 rejects `#private` with its default target.
    const source = readFileSync(file, 'utf8').replace(/\/\/# sourceMappingURL.*|^ *#private;\n/gm, '')
    const target = join(directory, relative(dirname(entry), file)).replace(/\.d\.ts$/, '.d.cts')
    const text = source.replace(SPECIFIER, (whole, keyword, specifier, at) => {
      const isInComment = source.lastIndexOf('/*', at) > source.lastIndexOf('*/', at)
      if (isInComment || specifier.startsWith('node:')) return whole
      if (specifier in published)
        return `${keyword}'${relative(dirname(target), published[specifier]).replaceAll(sep, '/')}'`
      if (!specifier.startsWith('.')) throw new Error(`${file} is published and must not import ${specifier}`)
      files.add(join(dirname(file), specifier.replace(/\.[jt]s$/, '.d.ts')))
      return `${keyword}'${specifier.replace(/\.[jt]s$/, '.cjs')}'`
    })
    mkdirSync(dirname(target), { recursive: true })
    writeFileSync(target, withEnums(text))
  }
}

/**
 * The sources cannot declare enums, because Node.js runs them by stripping types. Programs written for kafkajs need
 * enums: they pass any `number` as one, and use a member as a type.
 */
function withEnums(text) {
  return text.replace(
    NUMERIC_CONSTANTS,
    (_, name, members) => `export declare enum ${name} {${members.replace(/readonly (\w+): (\d+);/g, '$1 = $2,')}\n}`,
  )
}
