// The rules of the tree that no linter knows. Each takes a source file and returns what is wrong, as sentences.
import { assemblers, groupImports, layers, packageAt, testImports } from './layers.mjs'

const importPattern =
  /(?:^|\n)\s*(?:import|export)\s[^'"]*?from\s+'([^']+)'|import\('([^']+)'\)|(?:^|\n)\s*import\s+'([^']+)'/g

/** Whether the file is a test or a fixture. `kavka/src/testing` is neither, because it is a published library. */
export function isTestCode(path) {
  return /\.test\.ts$|\/(testing|golden)\//.test(path.replace('packages/kavka/src/testing/', ''))
}

/** Checks the rows of `layers` against the folders in which the packages are. `packages` are results of `packageAt`. */
export function checkGroups(packages) {
  const groups = new Map(packages.map(({ name, group }) => [name, group]))
  return packages.flatMap(({ name, group, directory }) => {
    const allowed = [...groupImports[group], ...(assemblers[name] ?? [])]
    return (layers[name]?.packages ?? [])
      .filter((target) => !allowed.includes(groups.get(target)))
      .map((target) => `${directory}: must not import ${target}, which is in packages/${groups.get(target)}`)
  })
}

/** Imports obey the layering: known packages, through their index, never across by path. */
export function checkLayers({ path, text }) {
  const { name: owner, file } = packageAt(path) ?? {}
  if (!file?.startsWith('src/')) return []
  const layer = layers[owner]
  if (layer === undefined) return [`package ${owner} has no row in scripts/tidy/layers.mjs`]
  const isTest = isTestCode(path)
  const packages = isTest ? [...layer.packages, ...testImports.packages, owner] : layer.packages
  const outside = isTest ? [...layer.outside, ...testImports.outside] : layer.outside
  return [...text.matchAll(importPattern)]
    .map((match) => match[1] ?? match[2] ?? match[3])
    .flatMap((target) => problemsOfImport(target, path, owner, packages, outside, isTest))
}

function problemsOfImport(target, path, owner, packages, outside, isTest) {
  if (target.startsWith('node:')) return []
  if (target.startsWith('.')) {
    const depth = packageAt(path).file.split('/').length - 1
    const ups = target.split('/').filter((part) => part === '..').length
    if (ups >= depth) return [`imports '${target}', outside its own src/`]
    return target.endsWith('.ts') || target.endsWith('.json') ? [] : [`imports '${target}' without its .ts ending`]
  }
  if (target.startsWith('@kavka/')) {
    const [name, ...deep] = target.slice('@kavka/'.length).split('/')
    const isFixtures = isTest && deep.join('/') === 'testing'
    // The index of client-api is published, so its internals have an entry of their own.
    // The index of schemas loads the parsers, which a reader of the wire format does not need.
    const isEntry =
      deep.length === 0 || isFixtures || ['@kavka/client-api/connection', '@kavka/schemas/wire'].includes(target)
    if (!isEntry) return [`imports '${target}': only the index of a package may be imported`]
    return packages.includes(name)
      ? []
      : [`imports @kavka/${name}: ${owner} may import ${packages.join(', ') || 'nothing'}`]
  }
  const name = target.startsWith('@') ? target.split('/').slice(0, 2).join('/') : target.split('/')[0]
  return outside.includes(name) || isTest ? [] : [`imports '${target}', which is not a library of ${owner}`]
}

const featureFile = /\/(backup|links|restores|tiers|trash)(\/|-part\.ts$)/
const mayImportFeatures = /\/(index|image-parts|optional-features)\.ts$|\/lineage\//

/** The controller's shared files reach an optional feature only through its registration. */
export function checkFeatureImports({ path, text }) {
  if (!path.startsWith('packages/controller/') || isTestCode(path)) return []
  if (featureFile.test(path) || mayImportFeatures.test(path)) return []
  const targets = [...text.matchAll(importPattern)].map((match) => match[1]).filter((one) => featureFile.test(one))
  return targets.map((target) => `imports '${target}' of an optional feature: extend its ControllerFeature instead`)
}

/** Names say what is inside. */
export function checkNames({ path }) {
  const name = path.split('/').at(-1)
  const problems = []
  if (/(^|\/)(utils?|helpers?|common|misc)(\.tsx?|\.mjs|\/)/.test(path))
    problems.push('a file named after nothing in particular')
  if (/\.(tsx?|mjs)$/.test(name) && !/^[a-z0-9]+([-.][a-z0-9]+)*\.(tsx?|mjs)$/.test(name))
    problems.push('file names are kebab-case')
  return problems
}

/** Time and style habits that the linter cannot express. */
export function checkHabits({ path, text }) {
  const problems = []
  const isProduct = path.startsWith('packages/') && !path.endsWith('.test.ts') && !path.includes('/testkit/')
  if (isProduct && !/\/system-/.test(path) && /\bnew Date\(\)/.test(text))
    problems.push('reads the clock: take it from the Scheduler')
  if (/\b(TODO|FIXME|XXX)\b/.test(text) && !path.startsWith('scripts/tidy/'))
    problems.push('carries a note of unfinished work')
  if (path.endsWith('.ts') && /^(export )?(const )?enum /m.test(text)) problems.push('declares an enum')
  if (/\b(test|it|describe)\.(skip|only|todo)\b/.test(text) && path.endsWith('.test.ts')) problems.push('skips tests')
  // The formatter wraps code, but not comments.
  const wide = text.split('\n').findIndex((line) => line.length > 120 && /^\s*(\/\/|\/?\*)/.test(line))
  if (wide >= 0) problems.push(`the comment in line ${wide + 1} is wider than 120 columns`)
  return problems
}

/** Every package explains itself and every handler opens with its comment. */
export function checkHeaders({ path, text }) {
  if (!/^packages\/broker\/src\/handlers\/([a-z-]+\/)?[a-z-]+\.ts$/.test(path)) return []
  if (path.endsWith('.test.ts') || /\/(handler|index)\.ts$/.test(path)) return []
  return text.startsWith('/**')
    ? []
    : ['a handler opens with a comment: what it does, its versions, what it does not do']
}

/** The deletion gate, the checked removal of files without records, and the wrappers of files and the file system. */
const mayDestroy =
  /\/(log\/deletion\/deletion-gate|files\/auxiliary-files|files\/(descriptor-retry|space-retry|bad-block-file|bound-file-system|missing-file))\.ts$/
const destruction =
  /\b(removeFile|removeDirectory|removeInBackground|f?truncateSync|rmSync|unlinkSync)\b|(\}\.deleted|\}-delete)`/

/** One gate destroys log records, and it requires a reason. */
export function checkDeletions({ path, text }) {
  if (!path.startsWith('packages/storage/src/') || /\.test\.ts$|\/testing\//.test(path) || mayDestroy.test(path))
    return []
  const line = text.split('\n').findIndex((one) => destruction.test(one))
  return line < 0
    ? []
    : [`line ${line + 1} removes or truncates a file: use DeletionGate for records, or auxiliary-files.ts for the rest`]
}
