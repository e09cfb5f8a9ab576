import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { avroPair } from '@kavka/schemas/testing'
import { avroClasspath } from '../../support/apache-kafka/kafka-tools.ts'

/** Returns one line of `AvroOracle.java` for each generated pair, from seed 1. */
export function askApacheAvro(pairs: number): string[] {
  const input = Array.from({ length: pairs }, (_, index) => `${avroPair(index + 1).join('\t')}\n`).join('')
  const program = fileURLToPath(new URL('AvroOracle.java', import.meta.url))
  const flags = ['-Xss256k', '-XX:+UseSerialGC', '-Dslf4j.internal.verbosity=ERROR', '-cp', avroClasspath()]
  const output = execFileSync('java', [...flags, program], { input, encoding: 'utf8', maxBuffer: 2 ** 29 })
  return output.split('\n').slice(0, -1)
}
