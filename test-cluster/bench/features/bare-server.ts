// The limit of an HTTP API: a child process that parses each request's JSON, and responds with the bytes that its
// parent sent last. It replies to each message with its port and its CPU time so far.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'

export interface BareServerReply {
  readonly port: number
  readonly cpuUs: number
}

let body = Buffer.alloc(0)
const server = createServer((request, response) => {
  const chunks: Buffer[] = []
  request.on('data', (chunk: Buffer) => chunks.push(chunk))
  request.on('end', () => {
    if (chunks.length > 0) JSON.parse(Buffer.concat(chunks).toString())
    response.writeHead(200, { 'content-type': 'application/json', 'content-length': body.length }).end(body)
  })
})
const listening = once(server.listen(0, '127.0.0.1'), 'listening')

process.on('disconnect', () => process.exit())
process.on('message', (text: string) => {
  body = Buffer.from(text)
  void listening.then(() => {
    const { user, system } = process.cpuUsage()
    process.send!({ port: (server.address() as AddressInfo).port, cpuUs: user + system } satisfies BareServerReply)
  })
})
