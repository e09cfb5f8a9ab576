/** Opens sockets with Node's TLS options, or through the application's `socketFactory`. */
import { isIP } from 'node:net'
import { connect as connectSecurely } from 'node:tls'
import type { ConnectionOptions } from 'node:tls'
import { checkPrivateHostName, connectPlain } from '@kavka/client'
import type { ConnectionSocket, Dial } from '@kavka/client'
import { ADDRESS_ATTEMPTS } from '@kavka/kernel'
import type { ISocketFactory, KafkaConfig } from '../types/kafka.ts'
import { flagOf, invalid } from './arguments.ts'

const KEEP_ALIVE_MS = 60_000

const defaultFactory: ISocketFactory = ({ host, port, ssl, onConnect }) => {
  const target = { host, port, ...ADDRESS_ATTEMPTS }
  const names = {
    ...(isIP(host) === 0 && { servername: host }),
    ...(ssl?.ca && { checkServerIdentity: checkPrivateHostName }),
  }
  const socket =
    ssl === null ? connectPlain(target, onConnect) : connectSecurely({ ...target, ...names, ...ssl }, onConnect)
  // Before the socket is connected, a system without the keep-alive option would fail the whole connection.
  return socket.setNoDelay(true).once('connect', () => socket.setKeepAlive(true, KEEP_ALIVE_MS))
}

export function dialOf({ ssl, socketFactory = defaultFactory }: KafkaConfig): Dial {
  if (typeof socketFactory !== 'function') throw invalid('Invalid socketFactory: expected a function')
  const options = tlsOptionsOf(ssl) as ConnectionOptions
  return ({ host, port }): ConnectionSocket => {
    const { promise: connected, resolve: onConnect } = Promise.withResolvers<void>()
    const socket = socketFactory({ host, port, ssl: options, onConnect: () => onConnect() })
    return {
      on: socket.on.bind(socket),
      // The socket's own `connect` event comes before the TLS or proxy handshake.
      once: (_event, listener) => connected.then(listener),
      cork: () => socket.cork(),
      uncork: () => socket.uncork(),
      write: (bytes, written) => socket.write(bytes, written),
      destroy: () => socket.destroy(),
    }
  }
}

function tlsOptionsOf(ssl: unknown): ConnectionOptions | null {
  if (typeof ssl === 'object') return ssl
  return flagOf('ssl', ssl, false) ? {} : null
}
