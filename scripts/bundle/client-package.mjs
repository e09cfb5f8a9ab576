// Builds the client package: `kavka/client` without native modules, under the name kafkajs.
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { noticesOf, noticesText } from '../notices/notices.mjs'
import { publishDeclarations } from '../publish-declarations.mjs'
import { writeBundle } from './write-bundle.mjs'

const root = join(import.meta.dirname, '../..')
const source = join(root, 'packages/libraries/client-api')
const target = join(source, 'dist/package')

const portablePrimitives = {
  name: 'portable-primitives',
  setup: ({ onResolve }) =>
    onResolve({ filter: /\/primitives\/native\.js$/ }, ({ resolveDir, path }) => ({
      path: join(resolveDir, path, '../portable.js'),
    })),
}

export async function buildClientPackage() {
  rmSync(target, { recursive: true, force: true })
  cpSync(join(source, 'package-files'), target, { recursive: true })
  cpSync(join(root, 'LICENSE'), join(target, 'LICENSE'))
  publishDeclarations(join(source, 'dist/index.d.ts'), join(target, 'types'))
  writeFileSync(join(target, 'types/index.d.ts'), "export * from './index.cjs'\n")
  const inputs = await writeBundle({
    entryPoints: [join(source, 'dist/index.js')],
    outfile: join(target, 'client.js'),
    isLibrary: true,
    banner: { js: "'use strict';" },
    plugins: [portablePrimitives],
  })
  writeFileSync(join(target, 'THIRD-PARTY-NOTICES.txt'), noticesText(noticesOf(inputs)))
  writeFileSync(join(target, 'package.json'), `${JSON.stringify(manifest(), null, 2)}\n`)
}

function manifest() {
  const { version, license, engines } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  return {
    // Tracers recognize a package by its directory, and pnpm names the directory after this field.
    name: 'kafkajs',
    // Version ranges ignore the part after the plus sign, so even a library that pins kafkajs accepts this package.
    version: `2.2.4+kavka.${version}`,
    private: true,
    description: "Kavka's Kafka client, with the API of kafkajs",
    license,
    engines,
    type: 'commonjs',
    main: 'index.js',
    types: 'types/index.d.ts',
  }
}
