// `npm run pack:client -- [DIRECTORY]`: writes the client package to DIRECTORY/kavka-client-VERSION.tgz.
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, renameSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { build, ensureInstalled, root } from './toolchain.mjs'

const npm = process.env.npm_execpath
if (npm === undefined) throw new Error('Run this script with `npm run pack:client -- DIRECTORY`')
const directory = resolve(process.env.INIT_CWD ?? '.', process.argv[2] ?? '.')
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const tarball = join(directory, `kavka-client-${version}.tgz`)

ensureInstalled()
build('packages/kavka')
mkdirSync(directory, { recursive: true })
const packed = execFileSync(process.execPath, [npm, 'pack', '--loglevel=error', '--pack-destination', directory], {
  cwd: join(root, 'packages/libraries/client-api/dist/package'),
  encoding: 'utf8',
})
// npm names the file after the package, which would look like a release of kafkajs.
renameSync(join(directory, packed.trim()), tarball)
console.log(tarball)
