/** A `recopy` deletes the topic first, so the link must be able to copy it again. */
import { listed } from '@kavka/operations'
import type { LinkRecord } from '@kavka/protocol'
import { uncopyableAmong } from '../source/hidden-topics.ts'
import { scopeOf } from '../source/link-scope.ts'
import type { Source } from '../source/source.ts'
import { invalid } from './command.ts'

export async function checkRecopy(link: LinkRecord, source: Source, names: readonly string[]): Promise<void> {
  await refuseDenied(source, names)
  await refuseOffline(source, names)
  await refuseUnselected(link, source, names)
}

async function refuseDenied(source: Source, names: readonly string[]): Promise<void> {
  const denied = await uncopyableAmong(source, names)
  if (denied.length > 0)
    throw invalid(
      `The link's principal lacks Read or DescribeConfigs on these topics in the source, so it could not copy them again: ${listed(denied)}. Grant both. To abandon a copy, fail it over and delete it`,
    )
}

async function refuseOffline(source: Source, names: readonly string[]): Promise<void> {
  const topics = await source.topics(names)
  const offline = names.filter((name) => topics.get(name)?.partitions.some(({ leaderId }) => leaderId < 0))
  if (offline.length > 0)
    throw invalid(
      `These topics have an offline partition in the source, so the copy may be the only one with its records: ${listed(offline)}. Repeat the command when that partition has a leader`,
    )
}

/** A topic stays linked when the patterns change, but the link creates only the topics that they select. */
async function refuseUnselected(link: LinkRecord, source: Source, recopied: readonly string[]): Promise<void> {
  const scope = scopeOf(link)
  const unselected = recopied.filter((name) => !scope.topic(name))
  if (unselected.length === 0) return
  const sources = await source.topics('all')
  const names = unselected.filter((name) => sources.has(name))
  if (names.length > 0)
    throw invalid(
      `Link ${link.name} would not copy these topics again, because its patterns do not select them: ${listed(names)}. Change the patterns with \`kavka link set ${link.name}\`. To abandon a copy, fail it over and delete it`,
    )
}
