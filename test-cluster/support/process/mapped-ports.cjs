// Preloaded into a node (`--require`), this replaces ports as PORT_MAP says: a JSON object from configured to real port.
// The node sees only the configured ports, so it announces no address change.
const dgram = require('node:dgram')
const net = require('node:net')

const pairs = Object.entries(JSON.parse(process.env.PORT_MAP)).map(([configured, real]) => [Number(configured), real])
const realPorts = new Map(pairs)
const configuredPorts = new Map(pairs.map(([configured, real]) => [real, configured]))

/** `target` is a port, an object with a port, or the argument list that `net.connect` passes on. */
function mapped(target, ports) {
  if (Array.isArray(target)) return Object.assign(target, { 0: mapped(target[0], ports) })
  const port = ports.get(Number(target?.port))
  return port === undefined ? (ports.get(target) ?? target) : { ...target, port }
}

for (const [{ prototype }, method] of [
  [net.Server, 'listen'],
  [net.Socket, 'connect'],
  [dgram.Socket, 'connect'],
]) {
  const original = prototype[method]
  prototype[method] = function (target, ...rest) {
    return original.call(this, mapped(target, realPorts), ...rest)
  }
}

const { address } = net.Server.prototype
net.Server.prototype.address = function () {
  return mapped(address.call(this), configuredPorts)
}
