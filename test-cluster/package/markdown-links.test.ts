import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

const CHECK = pathToFileURL(join(__dirname, '../../scripts/tidy/markdown-links.mjs')).href
const TARGET = ['# Title', '## Use `kafka-acls` (KIP-848)', '## Limits', '## Limits', '```sh', '# comment', '```'].join(
  '\n',
)

/** Runs in a child process, because Jest does not load the ES modules in scripts/. */
function brokenLinksIn(path: string, ...lines: string[]): string[] {
  const pages = [
    { path, text: lines.join('\n') },
    { path: 'docs/b.md', text: TARGET },
  ]
  const files = [
    'README.md',
    'docs/a.md',
    'docs/b.md',
    'docs/contribute/c.md',
    'deploy/helm/values.yaml',
    'deploy/README.md',
  ]
  const shipped = ['docs/', '!docs/contribute/', 'deploy/helm/']
  const program = `import { checkMarkdownLinks } from '${CHECK}'
    console.log(JSON.stringify(checkMarkdownLinks(...${JSON.stringify([pages, files, shipped])})))`
  const output = execFileSync(process.execPath, ['--input-type=module', '-e', program], { encoding: 'utf8' })
  return JSON.parse(output) as string[]
}

test('accepts links to files, directories and headings, and ignores URLs and code', () => {
  const problems = brokenLinksIn(
    'docs/a.md',
    '# Own heading',
    '[a](#own-heading) [b](b.md#use-kafka-acls-kip-848) [c](b.md#limits-1)',
    '[d](../deploy/helm/) [e](../deploy/helm/values.yaml#L3) [f](https://example.com/x.md) `[g](gone.md)`',
    '```js',
    'handlers[key](request)',
    '```',
  )
  expect(problems).toEqual([])
})

test('reports missing files and headings with their line', () => {
  expect(brokenLinksIn('docs/a.md', '[`a`](gone.md)', '[b](b.md#comment) [c](#title)', '[d]: b.md#limits-2')).toEqual([
    'docs/a.md:1: broken link gone.md: docs/gone.md does not exist',
    'docs/a.md:2: broken link b.md#comment: docs/b.md has no such heading',
    'docs/a.md:2: broken link #title: docs/a.md has no such heading',
    'docs/a.md:3: broken link b.md#limits-2: docs/b.md has no such heading',
  ])
})

test('a page of the installed manual links only to files of the npm package', () => {
  const advice = 'is not in the npm package; write its path in a code span'
  expect(brokenLinksIn('docs/a.md', '[a](../deploy/README.md)', '[b](contribute/c.md) [c](../README.md)')).toEqual([
    `docs/a.md:1: broken link ../deploy/README.md: deploy/README.md ${advice}`,
    `docs/a.md:2: broken link contribute/c.md: docs/contribute/c.md ${advice}`,
  ])
  expect(brokenLinksIn('README.md', '[a](docs/contribute/) [b](docs/b.md)')).toEqual([
    `README.md:1: broken link docs/contribute/: docs/contribute ${advice}`,
  ])
  expect(brokenLinksIn('docs/contribute/c.md', '[a](../../deploy/README.md)')).toEqual([])
})

test('checks the paths by which a page of the package names other pages', () => {
  expect(brokenLinksIn('docs/a.md', '`deploy/README.md`, `docs/contribute/c.md`', '`deploy/gone.md`')).toEqual([
    'docs/a.md:2: broken link `deploy/gone.md`: deploy/gone.md does not exist',
  ])
})

test('checks paths, anchors and quoted headings of the manual in source files', () => {
  const problems = brokenLinksIn(
    'node.ts',
    'See "Limits" in docs/b.md, docs/b.md#title and https://example.com/docs/gone.md.',
    "read('../../docs/gone.md')",
    'runbook: docs/b.md#gone',
    "see 'Old heading' in docs/b.md",
  )
  expect(problems).toEqual([
    'node.ts:2: broken link docs/gone.md: docs/gone.md does not exist',
    'node.ts:3: broken link docs/b.md#gone: docs/b.md has no such heading',
    "node.ts:4: broken link 'Old heading' in docs/b.md: docs/b.md has no such heading",
  ])
})
