/** Limits the I/O of one block device with the kernel's cgroup controller. */
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** Reads and writes each have this budget. */
export interface DiskLimit {
  readonly iops: number
  readonly bytesPerSecond: number
}

export interface Throttle {
  /** Makes the limit apply to a child process. */
  addProcess(pid: number): void
  setLimit(limit: DiskLimit): void
  /** The added processes must have exited. */
  remove(): void
}

export interface IoController {
  /** A sentence for the report that names the writers to which the limit applies. */
  readonly coverage: string
  /** `device` has the form `MAJOR:MINOR`. */
  throttle(device: string, limit: DiskLimit): Throttle
}

/** Returns null if neither cgroup version has an I/O controller. */
export function findIoController(root = '/sys/fs/cgroup', membershipFile = '/proc/self/cgroup'): IoController | null {
  const own = /^\d+:blkio:(.*)$/m.exec(contentOf(membershipFile))?.[1] ?? '/'
  // A container sees its own group at the mount point.
  const group = [join(root, 'blkio', own), join(root, 'blkio')].find((path) =>
    existsSync(join(path, 'blkio.throttle.write_iops_device')),
  )
  if (group !== undefined) return version1(group)
  const controllers = contentOf(join(root, 'cgroup.subtree_control')).split(/\s+/)
  // The memory controller attributes writeback to the group that dirtied the page.
  return controllers.includes('io') && controllers.includes('memory') ? version2(root) : null
}

/** Child processes inherit the group, and a rule affects only its own device. */
function version1(group: string): IoController {
  const setRules = (device: string, { iops, bytesPerSecond }: DiskLimit): void => {
    for (const direction of ['read', 'write']) {
      writeFileSync(join(group, `blkio.throttle.${direction}_iops_device`), `${device} ${iops}`)
      writeFileSync(join(group, `blkio.throttle.${direction}_bps_device`), `${device} ${bytesPerSecond}`)
    }
  }
  // Kernel threads run in the root group, which alone has this file.
  const isRoot = existsSync(join(group, 'release_agent'))
  return {
    coverage: isRoot
      ? 'The limit includes background writeback and the ext4 journal.'
      : 'The limit excludes background writeback and the ext4 journal, because the run was outside the root group of cgroup v1.',
    throttle(device, limit) {
      setRules(device, limit)
      return {
        addProcess: () => {},
        setLimit: (next) => setRules(device, next),
        remove: () => setRules(device, { iops: 0, bytesPerSecond: 0 }),
      }
    },
  }
}

function version2(root: string): IoController {
  return {
    coverage: 'The limit includes background writeback. It excludes the ext4 journal, which cgroup v2 cannot limit.',
    throttle(device, limit) {
      const group = join(root, `kavka-bench-${device.replace(':', '-')}`)
      mkdirSync(group, { recursive: true })
      const setLimit = ({ iops, bytesPerSecond }: DiskLimit): void => {
        const rule = `${device} riops=${iops} wiops=${iops} rbps=${bytesPerSecond} wbps=${bytesPerSecond}`
        writeFileSync(join(group, 'io.max'), rule)
      }
      try {
        setLimit(limit)
      } catch (error) {
        rmdirSync(group)
        throw error
      }
      return {
        addProcess: (pid) => writeFileSync(join(group, 'cgroup.procs'), String(pid)),
        setLimit,
        remove: () => rmdirSync(group),
      }
    },
  }
}

function contentOf(file: string): string {
  return existsSync(file) ? readFileSync(file, 'utf8') : ''
}
