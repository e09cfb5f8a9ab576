/** Reads the source's groups with their offsets. */
import { GROUP_METADATA_TOPIC } from '@kavka/protocol'
import type { LinkProblem, LinkRecord } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import { groupsOf, hasMembers, positionsOf } from '../source/group-offsets.ts'
import { scopeOf } from '../source/link-scope.ts'
import type { Source } from '../source/source.ts'
import { groupProblems } from './group-status.ts'
import type { SourceGroup } from './group-status.ts'

/** The `previous` groups are read even if no broker lists them. */
export async function readSourceGroups(
  link: LinkRecord,
  source: Source,
  previous: Iterable<SourceGroup>,
  promoting: ReadonlySet<string>,
): Promise<{ groups: SourceGroup[]; problems: LinkProblem[] }> {
  const { client } = source
  const scope = scopeOf(link)
  const problems: LinkProblem[] = []
  if (link.groupPattern === '') return { groups: [], problems }
  // No broker lists the groups of an offline coordinator.
  if (
    (await source.topics([GROUP_METADATA_TOPIC]))
      .get(GROUP_METADATA_TOPIC)
      ?.partitions.some(({ leaderId }) => leaderId < 0) === true
  )
    problems.push({
      subject: 'groups',
      name: null,
      message: `The source has an offline partition of ${GROUP_METADATA_TOPIC}, so groups may be missing`,
    })
  const known = [...previous].filter(({ offsets, unset }) => offsets.length + unset.length > 0)
  const listed = new Map([...known, ...(await groupsOf(client))].map((one) => [one.groupId, one]))
  const results = await attemptEach(
    [...listed.keys()]
      .filter((id) => scope.group(id))
      .toSorted()
      .map((id) => listed.get(id)!),
    async (group) => {
      const hasSourceMembers = await hasMembers(client, group)
      const positions = await positionsOf(client, group, false)
      const mustBeStable = !hasSourceMembers && positions.offsets.some(({ topic }) => promoting.has(topic))
      return { ...group, hasSourceMembers, ...(mustBeStable ? await positionsOf(client, group, true) : positions) }
    },
  )
  problems.push(...groupProblems(results, 'Failed to read the offsets in the source'))
  return { groups: results.flatMap(([, result]) => (result.ok ? [result.value] : [])), problems }
}
