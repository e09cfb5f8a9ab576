import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { decode, encode } from '@jridgewell/sourcemap-codec'
import { build } from 'esbuild'

/** Key stores need one cipher of node-forge, whose index would add 400 kB to each client. */
const onlyRc2OfForge = {
  name: 'only-rc2-of-forge',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^node-forge$/ }, ({ importer }) =>
      importer.endsWith('rc2.js') ? { path: join(import.meta.dirname, 'forge-rc2.cjs') } : undefined,
    ),
}

/** Writes one CommonJS file and its source map. `options` are esbuild's. Resolves with the files that it contains. */
export async function writeBundle({ isLibrary, plugins, ...options }) {
  const { metafile } = await build({
    bundle: true,
    platform: 'node',
    target: 'node26',
    format: 'cjs',
    sourcemap: true,
    sourcesContent: false,
    metafile: true,
    // A single comment outside ASCII makes V8 keep the whole source in two bytes per character.
    minifyWhitespace: true,
    // Node.js prints the line of an uncaught error. Shorter lines would add to the source maps.
    lineLimit: 200,
    legalComments: 'none',
    // Like kafkajs, a library has plain exports. With esbuild's `__esModule` mark, a default import that is compiled to
    // CommonJS would be undefined, and tests could not replace an export.
    footer: { js: isLibrary ? 'module.exports = { ...module.exports };' : '' },
    plugins: [onlyRc2OfForge, ...plugins],
    logLevel: 'warning',
    ...options,
  })
  keepOnlyLines(`${options.outfile}.map`)
  const inputs = Object.values(metafile.outputs).flatMap((output) => Object.entries(output.inputs))
  return inputs.filter(([, { bytesInOutput }]) => bytesInOutput > 0).map(([path]) => path)
}

/** A stack trace needs the source file and the line. Exact columns would make the map several times as large. */
function keepOnlyLines(file) {
  const map = JSON.parse(readFileSync(file, 'utf8'))
  const lines = decode(map.mappings).map((segments) =>
    segments
      .filter(([, source, line], at) => at === 0 || source !== segments[at - 1][1] || line !== segments[at - 1][2])
      .map(([column, source, line]) => (source === undefined ? [column] : [column, source, line, 0])),
  )
  writeFileSync(file, JSON.stringify({ ...map, names: [], mappings: encode(lines) }))
}
