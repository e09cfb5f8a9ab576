import { throwUnlessNone } from '@kavka/client'
import type { LoginMethod } from '@kavka/client'
import {
  decodeResponse,
  encodeRequestFrame,
  saslAuthenticateRequestCodec,
  saslAuthenticateResponseCodec,
  saslHandshakeRequestCodec,
  saslHandshakeResponseCodec,
} from '@kavka/protocol'

const HEADER = { apiVersion: 1, correlationId: 0, clientId: 'load' }

/** Performs SASL authentication. `send` resolves to the frame of the response. */
export async function authenticate(method: LoginMethod, send: (request: Buffer) => Promise<Buffer>): Promise<void> {
  const handshake = { ...HEADER, codec: saslHandshakeRequestCodec, request: { mechanism: method.mechanism } }
  const accepted = await send(Buffer.concat(encodeRequestFrame(handshake)))
  throwUnlessNone(decodeResponse(saslHandshakeResponseCodec, HEADER.apiVersion, accepted).response.errorCode, null)
  const exchange = method.begin()
  for (let authBytes: Buffer | null = await exchange.first(); authBytes !== null;) {
    const step = { ...HEADER, codec: saslAuthenticateRequestCodec, request: { authBytes } }
    const frame = await send(Buffer.concat(encodeRequestFrame(step)))
    const { response } = decodeResponse(saslAuthenticateResponseCodec, HEADER.apiVersion, frame)
    throwUnlessNone(response.errorCode, response.errorMessage)
    authBytes = await exchange.next(response.authBytes)
  }
}
