/** Binds a listener, and explains how to fix a failure. */
import { addressText } from '@kavka/kernel'
import type { Listener, Net } from '@kavka/network'

type Bindable = Pick<Listener, 'listen' | 'name'> & {
  readonly address: { readonly host: string; readonly port: number }
}

/** Rejects with a message for the operator. */
export async function bindListener(listener: Bindable, net: Pick<Net, 'askForPort'>): Promise<void> {
  try {
    await listener.listen().catch(async (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EADDRINUSE' || !(await net.askForPort(listener.address.port))) throw error
      await listener.listen()
    })
  } catch (error) {
    throw new Error(refusalOf(listener, error as NodeJS.ErrnoException), { cause: error })
  }
}

function refusalOf({ name, address: { host, port } }: Bindable, { code = '', message }: NodeJS.ErrnoException): string {
  const elsewhere = `${host} is not an address of this host: set listeners=${name}://:${port}, and put the address for clients in advertised.listeners`
  const advice = new Map([
    [
      'EADDRINUSE',
      `another process uses port ${port}: stop it, or change the port in listeners (and in advertised.listeners, where that is set)`,
    ],
    ['EACCES', 'ports below 1024 require root privileges: change the port in listeners'],
    ['EADDRNOTAVAIL', elsewhere],
    ['ENOTFOUND', elsewhere],
    ['EAI_AGAIN', elsewhere],
  ])
  return `${name}://${addressText({ host, port })} of listeners cannot be bound (${code}): ${advice.get(code) ?? message}`
}
