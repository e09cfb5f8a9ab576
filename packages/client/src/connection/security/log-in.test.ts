import { logIn } from './log-in.ts'

test('a failed token request sends no handshake, so the connection can authenticate later', async () => {
  const exchange = { first: () => Promise.reject(new Error('endpoint down')), next: () => null }
  const ask = jest.fn()
  const login = logIn({ mechanism: 'OAUTHBEARER', begin: () => exchange }, { host: '127.0.0.1', port: 1 }, ask)
  await expect(login).rejects.toThrow('endpoint down')
  expect(ask).not.toHaveBeenCalled()
})
