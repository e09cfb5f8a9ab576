// `npm run scenario -- compose [--engine docker|podman] [--pack-on-host]`: builds the Dockerfile, starts the nodes of
// deploy/compose.yaml and runs `kavka chaos --compose`. It needs root, a Debian host, micromamba and the docker client.
// `--pack-on-host` skips the compilation inside the image.
import { parseArgs } from 'node:util'
import { buildImage, IMAGE } from '../../compat/containers/images.ts'
import { passesWithRealFaults, resumesOnInterrupt } from './checks.ts'
import { ENGINES, withComposeCluster } from './compose-cluster.ts'

const { values } = parseArgs({ options: { engine: { type: 'string' }, 'pack-on-host': { type: 'boolean' } } })
const engines = ENGINES.filter((engine) => engine === (values.engine ?? engine))
if (engines.length === 0) throw new Error('--engine must be docker or podman')

console.log('Building the image')
buildImage(IMAGE, { packsOnHost: values['pack-on-host'] })
for (const engine of engines) {
  console.log(`Starting three nodes with ${engine}`)
  await withComposeCluster(engine, async (cluster) => {
    await passesWithRealFaults(cluster)
    await resumesOnInterrupt(cluster)
  })
  console.log(`Passed with ${engine}`)
}
