/**
 * Each feature enlarges the registration records, which moves the metadata snapshots and so changes the course of the
 * recorded seeds. A run that does not use a feature therefore registers its nodes without it.
 */
import type { ControllerChannel } from '@kavka/controller'
import { ApiKey } from '@kavka/protocol'
import type { BrokerRegistrationRequest } from '@kavka/protocol'

export const LINKS_FEATURE = 'kavka.metadata.links'

/** Patches the channel in place. */
export function hideFeatures<Channel extends ControllerChannel>(channel: Channel, hidden: readonly string[]): Channel {
  const request = channel.request.bind(channel)
  channel.request = (asked, timeoutMs) => {
    if (asked.apiKey !== ApiKey.BrokerRegistration && asked.apiKey !== ApiKey.ControllerRegistration)
      return request(asked, timeoutMs)
    const body = asked.body as Pick<BrokerRegistrationRequest, 'features'>
    const features = body.features.filter(({ name }) => !hidden.includes(name))
    return request({ ...asked, body: { ...body, features } }, timeoutMs)
  }
  return channel
}
