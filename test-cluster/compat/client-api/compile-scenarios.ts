import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { runCommand } from '../../support/apache-kafka/kafka-tools.ts'
import { succeeded } from '../check.ts'

const inRepository = (path: string): string => fileURLToPath(new URL(`../../../${path}`, import.meta.url))

/** The build compiles the scenarios against kafkajs. This compiles them against the published `kavka/client`. */
export async function compileScenarios(): Promise<void> {
  mkdirSync(inRepository('.cache'), { recursive: true })
  const directory = mkdtempSync(inRepository('.cache/client-types-'))
  const published = [inRepository('packages/kavka/dist/bundle/client-types/index.d.cts')]
  const project = {
    extends: inRepository('tsconfig.json'),
    compilerOptions: {
      lib: ['esnext'],
      noEmit: true,
      composite: false,
      rootDir: inRepository(''),
      paths: { kafkajs: published, '@kavka/client-api': published },
    },
    include: [inRepository('test-cluster/client-api/parity/*-scenarios.ts')],
    files: [],
  }
  try {
    writeFileSync(join(directory, 'tsconfig.json'), JSON.stringify(project))
    succeeded(await runCommand(process.execPath, [inRepository('node_modules/typescript/bin/tsc'), '-p', directory]))
  } finally {
    rmSync(directory, { recursive: true })
  }
}
