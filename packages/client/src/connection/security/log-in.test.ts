import { ErrorCode } from '@kavka/protocol'
import { logIn } from './log-in.ts'

test('a failed token request sends no handshake, so the connection can authenticate later', async () => {
  const exchange = { first: () => Promise.reject(new Error('endpoint down')), next: () => null }
  const ask = jest.fn()
  const login = logIn({ mechanism: 'OAUTHBEARER', begin: () => exchange }, { host: '127.0.0.1', port: 1 }, ask)
  await expect(login).rejects.toThrow('endpoint down')
  expect(ask).not.toHaveBeenCalled()
})

test('the error for a rejected OAuth token names the possible causes', async () => {
  const exchange = { first: () => Buffer.alloc(0), next: () => null }
  const ask = jest
    .fn()
    .mockResolvedValueOnce({ errorCode: ErrorCode.NONE })
    .mockResolvedValueOnce({
      errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED,
      errorMessage: '{"status":"invalid_token"}',
    })
  const login = logIn({ mechanism: 'OAUTHBEARER', begin: () => exchange }, { host: '127.0.0.1', port: 1 }, ask)
  await expect(login).rejects.toThrow('rejected the OAuth token ({"status":"invalid_token"}): it may have expired')
})
