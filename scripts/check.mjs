// `npm run check`: runs all checks that a change must pass. `--static` skips the tests and the dependency audit, whose
// result can change independently of the code.
import { build, ensureInstalled, runNode } from './toolchain.mjs'

ensureInstalled()
const steps = [
  ['generated code is up to date', () => runNode('scripts/gen.mjs', '--check')],
  ['generated protobuf code is up to date', () => runNode('scripts/gen-proto.mjs', '--check')],
  ['dashboards are up to date', () => runNode('scripts/gen-dashboards.mjs', '--check')],
  ['types', build],
  ['commands and their page are up to date', () => runNode('scripts/gen-commands.mjs', '--check')],
  ['the configuration reference is up to date', () => runNode('scripts/gen-configuration.mjs', '--check')],
  ['the metrics reference is up to date', () => runNode('scripts/gen-metrics.mjs', '--check')],
  ['format', () => runNode('node_modules/oxfmt/bin/oxfmt', '--check')],
  ['lint', () => runNode('node_modules/oxlint/bin/oxlint', '--type-aware', '--quiet')],
  ['tree', () => runNode('scripts/tidy.mjs')],
  ['no known vulnerabilities in dependencies', () => process.argv.includes('--static') || runNode('scripts/audit.mjs')],
  ['tests', () => process.argv.includes('--static') || runNode('scripts/test.mjs')],
]
for (const [name, step] of steps) {
  console.log(`── ${name}`)
  step()
}
