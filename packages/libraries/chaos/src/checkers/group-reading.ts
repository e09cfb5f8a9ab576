import { operations, succeeded } from '../history/operation.ts'
import type { GroupCommit, GroupHold, GroupStart } from '../history/operation.ts'
import type { Checker } from './checker.ts'

/**
 * A consumer group reads every record, with either protocol and during migration between them. No two members own a
 * partition at the same time, a new owner starts at the committed offset, and a replaced member cannot commit.
 */
export const groupReading: Checker = {
  name: 'K-GROUP',
  finds: 'two members read one partition, or a new owner started at the wrong offset',
  check: (history) => {
    const placeOf = ({ group, key }: { readonly group: string; readonly key: string }): string => `${group}/${key}`
    const holds = Map.groupBy(operations(history, 'group-hold'), placeOf)
    const commits = Map.groupBy(operations(history, 'group-commit'), placeOf)
    const starts = Map.groupBy(succeeded(history, 'group-start'), placeOf)
    return [
      ...[...holds].flatMap(([place, ofPlace]) => [
        ...heldTwice(place, ofPlace),
        ...commitsByNonOwners(place, ofPlace, commits.get(place) ?? []),
      ]),
      ...[...starts].flatMap(([place, ofPlace]) =>
        ofPlace.flatMap((start) => wrongStart(place, start, commits.get(place) ?? [])),
      ),
    ]
  },
}

function heldTwice(place: string, holds: readonly GroupHold[]): string[] {
  return holds.flatMap((hold, at) => {
    const other = holds
      .slice(at + 1)
      .find((one) => one.member !== hold.member && one.invokedMs < hold.untilMs && hold.invokedMs < one.untilMs)
    return other === undefined
      ? []
      : [`${place}: ${hold.member} and ${other.member} both read it at ${other.invokedMs.toFixed(0)} ms`]
  })
}

/**
 * Finds successful commits by a member that did not own the partition. A commit counts only if another member owned the
 * partition from before the request until after the response.
 */
function commitsByNonOwners(place: string, holds: readonly GroupHold[], commits: readonly GroupCommit[]): string[] {
  return commits
    .filter(({ outcome }) => outcome === 'ok')
    .flatMap((commit) => {
      const owner = holds.find(
        (hold) =>
          hold.member !== commit.member && hold.invokedMs < commit.invokedMs && hold.untilMs > commit.returnedMs,
      )
      return owner === undefined
        ? []
        : [`${place}: ${commit.member} committed ${commit.offset} while ${owner.member} read it`]
    })
}

function wrongStart(place: string, start: GroupStart, commits: readonly GroupCommit[]): string[] {
  const acknowledged = commits.filter(({ outcome, returnedMs }) => outcome === 'ok' && returnedMs < start.invokedMs)
  const least = Math.max(-1, ...acknowledged.map(({ offset }) => offset))
  const isKnown =
    start.offset === -1 ||
    commits.some(
      ({ offset, outcome, invokedMs }) => offset === start.offset && outcome !== 'fail' && invokedMs < start.returnedMs,
    )
  if (start.offset < least) return [`${place}: ${start.member} began at ${start.offset} though ${least} was committed`]
  return isKnown ? [] : [`${place}: ${start.member} began at ${start.offset}, which was never committed`]
}
