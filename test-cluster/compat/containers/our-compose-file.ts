import { readFileSync } from 'node:fs'
import { IMAGE } from './images.ts'

export const OUR_BROKERS = ['kafka-1', 'kafka-2', 'kafka-3']

/** Returns deploy/compose.yaml with the test image, and with host ports that are not in use. */
export function ourComposeFile(ports: readonly number[]): string {
  return readFileSync(new URL('../../../deploy/compose.yaml', import.meta.url), 'utf8')
    .replaceAll(/\b909[234]\b/g, (port) => String(ports[Number(port) - 9092]))
    .replaceAll(/:809\d:8080/g, '::8080')
    .replace('image: kavka', `image: ${IMAGE}`)
    .replace(/ {4}build:\n( {6}.*\n)+/, '')
}
