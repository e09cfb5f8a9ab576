/**
 * Derives the state of a disk from its free bytes and inodes. Pure.
 *
 *     available ──only the margin is left──▶ full ──half of the reserve is used──▶ exhausted
 *         ▲                                    │ ◀──────── space is freed ────────────┘
 *         └────── 1.5 margins are free ────────┘
 */
import type { SpaceState } from '../partition-log.ts'

const MARGIN_SHARE = 1 / 40
const MARGIN_BYTES_MAX = 128 * 1024 * 1024
const MARGIN_INODE_SHARE = 1 / 8
/** The checkpoint of a log can create three files. */
const MARGIN_INODES = { least: 256, perLog: 3 } as const
const RECOVERY_MARGINS = 1.5
/** More than `RECOVERY_MARGINS`, so the trash alone never keeps a disk full. */
const TRASH_MARGINS = 2

/** One resource of a disk: its bytes or its inodes. */
export interface Supply {
  /** The free amount, and what the reserve holds. */
  readonly room: number
  /** The amount that the reserve should hold. */
  readonly reserve: number
  /** The free amount beside the reserve below which the disk is full. */
  readonly margin: number
}

export function marginBytes(totalBytes: number): number {
  return Math.min(MARGIN_BYTES_MAX, Math.floor(totalBytes * MARGIN_SHARE))
}

export function marginInodes(totalInodes: number, logCount: number): number {
  return Math.min(MARGIN_INODES.least + MARGIN_INODES.perLog * logCount, totalInodes * MARGIN_INODE_SHARE)
}

export function spaceStateOf(supplies: readonly Supply[], before: SpaceState): SpaceState {
  if (supplies.some((supply) => surplusOf(supply, 'full') < 0)) return 'exhausted'
  const margins = before === 'available' ? 1 : RECOVERY_MARGINS
  return supplies.some(({ room, reserve, margin }) => room < reserve + margins * margin) ? 'full' : 'available'
}

/** The amount that can be used before the state gets worse. */
export function surplusOf({ room, reserve, margin }: Supply, state: SpaceState): number {
  return room - (state === 'available' ? reserve + margin : reserve / 2)
}

/** The amount that can be used before the trash is evicted. */
export function trashSurplusOf({ room, reserve, margin }: Supply): number {
  return room - reserve - TRASH_MARGINS * margin
}
