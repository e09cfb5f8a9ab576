/**
 * The node-to-node handshake. Before any other traffic, both sides prove with SCRAM that they know the cluster secret.
 * Kafka frames or HTTP/2 then follow on the same connection.
 */
import { randomBytes } from 'node:crypto'
import { ScramClient } from '../scram/scram-client.ts'
import { credentialOf, SCRAM_ITERATIONS_MIN } from '../scram/scram-keys.ts'
import type { ScramCredential } from '../scram/scram-keys.ts'
import { ScramServer } from '../scram/scram-server.ts'
import type { ScramOutcome } from '../scram/scram-server.ts'
import { framed, MessageReader } from './message-reader.ts'
import type { GreetingSocket } from './message-reader.ts'

/** If these bytes are read as a Kafka frame length, they mean 1.3 GB. No other protocol starts with these bytes. */
const GREETING_START = Buffer.from('KVKN')

const MECHANISM = 'SCRAM-SHA-256'
const SALT = Buffer.from('a node of Kavka knows its cluster')
const NONCE_BYTES = 24
const NODE_NAME = /^node-(\d{1,10})$/

const NO_SECRET = 'e=no-secret'
const SETTINGS = 'kavka.cluster.secret (or, where that is not set, the password in sasl.jaas.config)'

export class GreetingError extends Error {}

export interface GreetingNode {
  readonly nodeId: number
  readonly secret: string
  /** Whether to continue unauthenticated if the peer has no secret. */
  readonly isOptional?: boolean
}

/**
 * Brute-force protection. `guess` runs `look` once the throttle allows it, or resolves with null if too many attempts
 * are pending.
 */
export interface SecretThrottle {
  guess<Found>(name: string, secret: { look(): Found; isRight(found: Found): boolean }): Promise<Found | null>
}

export function isGreeting(start: Uint8Array): boolean {
  return GREETING_START.every((byte, index) => start[index] === byte)
}

/**
 * The connecting side of the handshake. Resolves after mutual authentication, with the socket paused. Rejects with
 * GreetingError or a connection error.
 */
export async function greet(socket: GreetingSocket, self: GreetingNode): Promise<void> {
  const client = new ScramClient(MECHANISM, { name: `node-${self.nodeId}`, password: self.secret }, { nonce: nonce() })
  const reader = new MessageReader(socket)
  try {
    socket.write(Buffer.concat([GREETING_START, framed(client.first())]))
    const challenge = await reader.next()
    if (challenge.toString('latin1') === NO_SECRET) {
      if (self.isOptional === true) return
      throw new GreetingError(`the peer has no cluster secret: set the same ${SETTINGS} on all nodes`)
    }
    socket.write(framed(await client.final(challenge)))
    const answer = await reader.next()
    if (answer.toString('latin1').startsWith('e='))
      throw new GreetingError(`the peer rejected the cluster secret: compare ${SETTINGS} on both nodes`)
    client.verify(answer)
  } finally {
    reader.release()
  }
}

/** Replies that this listener has no cluster secret. Pauses the socket and rejects like `greet`. */
export async function declineGreeting(socket: GreetingSocket): Promise<void> {
  const reader = new MessageReader(socket, GREETING_START.length)
  try {
    await reader.next()
    socket.write(framed(Buffer.from(NO_SECRET)))
  } finally {
    reader.release()
  }
}

/** The accepting side of the handshake. */
export class NodeGreeter {
  readonly #credentials: readonly ScramCredential[]

  /** Accepts any of the secrets. Deriving each credential takes a few milliseconds. */
  constructor(...secrets: readonly [string, ...string[]]) {
    this.#credentials = secrets.map((secret) =>
      credentialOf(MECHANISM, secret, { salt: SALT, iterations: SCRAM_ITERATIONS_MIN }),
    )
  }

  /**
   * Resolves with the ID of the connecting node. The socket must be paused before the call and is paused afterwards.
   * Rejects like `greet`.
   */
  async answer(socket: GreetingSocket, guesses: SecretThrottle): Promise<number> {
    // With the same salt and nonce, all servers send the same challenge.
    const shared = nonce()
    const servers = this.#credentials.map(
      (credential) => new ScramServer(MECHANISM, { credentialOf: () => credential, nonce: shared }),
    )
    const reader = new MessageReader(socket, GREETING_START.length)
    try {
      for (;;) {
        const outcome = await throttledStep(servers, await reader.next(), guesses)
        if (outcome === null)
          throw new GreetingError(
            'too many pending authentication attempts from this address after wrong cluster secrets',
          )
        if (outcome.kind === 'challenge') {
          socket.write(framed(outcome.reply))
          continue
        }
        const [, id] = outcome.kind === 'accepted' ? (NODE_NAME.exec(outcome.user) ?? []) : []
        if (outcome.kind === 'accepted' && id !== undefined) {
          socket.write(framed(outcome.reply))
          return Number(id)
        }
        socket.write(framed(Buffer.from('e=other-error')))
        throw new GreetingError(
          outcome.kind === 'refused' && outcome.reason.startsWith('unknown')
            ? 'the peer has a different kavka.cluster.secret'
            : 'the peer sent an invalid node handshake',
        )
      }
    } finally {
      reader.release()
    }
  }
}

async function throttledStep(
  servers: readonly ScramServer[],
  message: Buffer,
  guesses: SecretThrottle,
): Promise<ScramOutcome | null> {
  const name = servers[0]!.nameChallenged
  const look = (): ScramOutcome => {
    const outcomes = servers.map((server) => server.step(message))
    return outcomes.find(({ kind }) => kind === 'accepted') ?? outcomes[0]!
  }
  return name === null ? look() : guesses.guess(name, { look, isRight: ({ kind }) => kind === 'accepted' })
}

function nonce(): string {
  return randomBytes(NONCE_BYTES).toString('base64url')
}
