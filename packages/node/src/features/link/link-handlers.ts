/** Serves the requests of `kavka link`, and those that a link sends to the brokers of its own cluster. */
import { auditedRequest, CLUSTER } from '@kavka/broker'
import type { ExtensionHandler } from '@kavka/broker'
import type { Links } from '@kavka/link'
import { ApiKey, ErrorCode } from '@kavka/protocol'
import { copyOffsetsHandler } from './copy-offsets.ts'
import { progressResponse } from './progress-messages.ts'
import { exportUsersHandler } from './export-users.ts'

type LoadLinks = () => Promise<Links>

const refused = (errorCode: number): { readonly errorCode: number } => ({ errorCode })
const resultOf = (value: unknown) =>
  ({ kind: 'response', body: { result: Buffer.from(JSON.stringify(value)) } }) as const

/** A link makes the brokers connect to an address, and it creates ACLs. */
const alterLink = (load: LoadLinks): ExtensionHandler<'AlterLink'> => ({
  apiKey: ApiKey.AlterLink,
  versions: [0, 0],
  access: { needs: () => [['Alter Cluster', CLUSTER]], refused },
  async handle(request, context, { audit, metadata }) {
    const { commands } = await load()
    if (!commands.hasBegun(request.commandId) && (await metadata.catchUp()) === 'behind')
      return { kind: 'response', body: commands.redirect() }
    const audited = auditedRequest(context)
    return { kind: 'response', body: await commands.serve(request, (change) => audit.changed(audited, [change])) }
  },
})

const describeLinks = (load: LoadLinks): ExtensionHandler<'DescribeLinks'> => ({
  apiKey: ApiKey.DescribeLinks,
  versions: [0, 0],
  // A redrive needs the origins of its topic. They name no link and no address.
  access: { needs: ({ name, origins }) => (origins && name === null ? [] : [['Describe Cluster', CLUSTER]]), refused },
  async handle({ name, origins, upstreams }, _context, services, may) {
    const { byId, topics } = services.image().links
    const named = [...byId.values()].filter((link) => name === null || link.name === name)
    if (name !== null && named.length === 0)
      return {
        kind: 'response',
        body: { errorCode: ErrorCode.RESOURCE_NOT_FOUND, errorMessage: 'No link has this name. See `kavka link list`' },
      }
    if (byId.size + topics.size === 0) return resultOf([])
    const links = await load()
    const visible = {
      topic: (topic: string) => may('Describe Topic', topic),
      group: (group: string) => may('Describe Group', group),
    }
    return resultOf(
      origins
        ? links.origins(visible)
        : upstreams
          ? links.upstreams(visible)
          : await Promise.all(named.map((link) => links.status(link, visible))),
    )
  },
})

const linkProgress = (load: LoadLinks): ExtensionHandler<'LinkProgress'> => ({
  apiKey: ApiKey.LinkProgress,
  versions: [1, 1],
  async handle({ linkId }) {
    return { kind: 'response', body: progressResponse((await load()).progress(linkId)) }
  },
})

export const linkHandlers = (load: LoadLinks) => [
  alterLink(load),
  describeLinks(load),
  linkProgress(load),
  copyOffsetsHandler,
  exportUsersHandler,
]
