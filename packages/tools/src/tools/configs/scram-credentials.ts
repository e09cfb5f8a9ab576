import { alterCredentials } from '@kavka/client'
import type { KafkaClient, ScramMechanism } from '@kavka/client'
import { fail } from '../../tool.ts'
import type { ConfigChanges } from './config-changes.ts'

const ITERATIONS_MIN = 4096

/** Sets and deletes a user's SCRAM credentials. The caller has checked that all keys name mechanisms. */
export async function changeCredentials(client: KafkaClient, user: string, changes: ConfigChanges): Promise<void> {
  const set = [...changes.set].map(([key, text]) => ({
    mechanism: key as ScramMechanism,
    ...parseCredential(key, text),
  }))
  await alterCredentials(client, user, { set, remove: changes.remove as readonly ScramMechanism[] })
}

/** Parses `iterations=8192,password=secret`. The iteration count is optional. */
function parseCredential(mechanism: string, text: string): { iterations: number; password: string } {
  const [, iterationsText, password] = /^(?:iterations=(-?\d*),)?password=(.*)$/.exec(text) ?? []
  if (password === undefined) fail(`Invalid credential property ${mechanism.replaceAll('-', '_')}=${text}`)
  const iterations = iterationsText === undefined || iterationsText === '-1' ? ITERATIONS_MIN : Number(iterationsText)
  if (iterations < ITERATIONS_MIN)
    fail(`Iterations ${iterations} is less than the minimum ${ITERATIONS_MIN} required for ${mechanism}`)
  return { iterations, password }
}
