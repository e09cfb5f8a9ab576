/** The text of a systemd unit for one node. */
import { existsSync, realpathSync } from 'node:fs'
import type { ServicePaths } from './service-paths.ts'

/** The directories that ProtectHome hides. */
const HOME = /^\/(home|root|run\/user)(\/|$)/

export interface ServiceUnit extends ServicePaths {
  /** The service name: `kavka` for `kavka.service`. */
  readonly name: string
  readonly user: string
  readonly nodeProgram: string
  /** Path of the program that runs as the `kavka` command. */
  readonly kavkaProgram: string
  readonly propertiesFile: string
}

export function textOfUnit(unit: ServiceUnit): string {
  const { name, user, nodeProgram, kavkaProgram, propertiesFile, dataDirectories, bucketDirectory, readFiles } = unit
  const writable = [...dataDirectories, ...(bucketDirectory === null ? [] : [bucketDirectory])]
  const isAtHome = [nodeProgram, kavkaProgram, propertiesFile, ...readFiles, ...writable].some(
    (one) => HOME.test(one) || (existsSync(one) && HOME.test(realpathSync(one))),
  )
  return `# Generated and overwritten by \`kavka install-service\`. Use \`systemctl edit ${name}\` for your own settings.
[Unit]
Description=Kavka, an event-streaming node for Kafka clients
Wants=network-online.target
After=network-online.target
# Wait for disks that are still being mounted, but do not require them.
After=${[...new Set(writable.flatMap(mountUnitsOf))].join(' ')}

[Service]
Type=exec
User=${user}
# KAFKA_* variables and NODE_OPTIONS.
EnvironmentFile=-/etc/default/${name}
ExecStart=${[nodeProgram, kavkaProgram, 'server', propertiesFile].map(argument).join(' ')}
SyslogIdentifier=${name}
Restart=on-failure
RestartSec=5
# On SIGTERM the node does a controlled shutdown: it transfers leadership before it exits.
TimeoutStopSec=180
LimitNOFILE=1000000
# A core dump would contain passwords.
LimitCORE=0
UMask=0027
# The node remembers its disks here, so that it does not start empty if one is not mounted.
StateDirectory=${name}-state

# Only that directory, the data and the bucket are writable. With the prefix -, the unit starts even if a disk is missing.
# Run \`kavka install-service\` again after you change a path in the configuration or replace a disk.
ProtectSystem=strict
ReadWritePaths=${writable.map((directory) => path(`-${directory}`)).join(' ')}
ProtectHome=${isAtHome ? 'read-only' : 'yes'}
PrivateTmp=yes
PrivateDevices=yes
ProtectClock=yes
ProtectControlGroups=yes
ProtectHostname=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
ProtectProc=invisible
NoNewPrivileges=yes
CapabilityBoundingSet=
LockPersonality=yes
RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX AF_NETLINK
RestrictNamespaces=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes
SystemCallArchitectures=native
SystemCallFilter=@system-service
SystemCallErrorNumber=EPERM
# MemoryDenyWriteExecute stays off: V8 compiles at run time.

[Install]
WantedBy=multi-user.target
`
}

/** Names a unit for the directory and each parent, like `systemd-escape --path`. The units need not exist. */
export function mountUnitsOf(directory: string): string[] {
  const parts = directory
    .split('/')
    .filter((part) => part !== '')
    .map((part) => part.replaceAll(/[^\w:.]/gu, (one) => Buffer.from(one).toString('hex').replaceAll(/../g, '\\x$&')))
  return parts.map((_, index) => `${parts.slice(0, index + 1).join('-')}.mount`)
}

/** In ExecStart, systemd also expands `$` variables. */
function argument(text: string): string {
  return path(text.replaceAll('$', '$$$$'))
}

/** systemd splits on whitespace and expands `%` specifiers. */
function path(text: string): string {
  const literal = text.replaceAll('%', '%%')
  return /[\s"'\\;]/.test(literal) ? `"${literal.replaceAll(/["\\]/g, String.raw`\$&`)}"` : literal
}
