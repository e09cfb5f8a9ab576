// Builds the web console into static files with Vite, unless they are newer than their sources.
import { readdirSync, statSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { noticesOf, noticesText } from './notices/notices.mjs'
import { root } from './toolchain.mjs'

const web = join(root, 'packages/console/web')
const units = join(root, 'packages/kernel/dist/units.js')
const outDir = join(root, 'packages/console/dist/web')
const modifiedMs = (file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0

/** Returns true if it has built the files. */
export async function buildWeb() {
  const sources = readdirSync(join(web, 'src'), { recursive: true }).map((name) => join(web, 'src', name))
  const inputs = [...sources, units, join(web, 'index.html'), join(root, 'package-lock.json'), import.meta.filename]
  const builtMs = modifiedMs(join(outDir, 'index.html'))
  if (inputs.every((file) => modifiedMs(file) <= builtMs)) return false

  // Vite takes the mode of React from the environment, which is "test" under some runners.
  process.env.NODE_ENV = 'production'
  const { build } = await import('vite')
  const { output } = await build({
    root: web,
    // A reverse proxy can serve the console under any path prefix.
    base: './',
    configFile: false,
    logLevel: 'error',
    build: {
      outDir,
      emptyOutDir: true,
      // The first versions with light-dark(), on which the themes are built.
      target: ['chrome123', 'firefox120', 'safari17.5'],
      // An inlined font or image would be missing from the notices.
      assetsInlineLimit: (file) => (file.includes('node_modules') || !file.endsWith('.svg') ? false : undefined),
      reportCompressedSize: false,
    },
  })
  const bundled = output.flatMap((file) => file.moduleIds ?? file.originalFileNames.map((name) => resolve(web, name)))
  writeFileSync(join(outDir, 'licenses.txt'), noticesText(noticesOf(bundled.filter((id) => !id.startsWith('\0')))))
  return true
}
