/** The files of the web app. They are held in memory, so no request reads the disk. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { extname, join, relative, sep } from 'node:path'
import { pathPrefixOf } from '@kavka/network'
import type { HttpAnswer, HttpRequest } from '@kavka/network'

/** By URL path, such as `/index.html`. */
export type StaticFiles = ReadonlyMap<string, Buffer>

const CONTENT_TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.txt': 'text/plain; charset=utf-8',
  '.json': 'application/json',
  '.webmanifest': 'application/manifest+json',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.ico': 'image/x-icon',
  '.woff2': 'font/woff2',
}

/** Empty if the directory does not exist. Files of unknown types, such as source maps, are skipped. */
export function readStaticFiles(directory: string): StaticFiles {
  if (!existsSync(directory)) return new Map()
  const paths = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && extname(entry.name) in CONTENT_TYPES)
    .map(({ parentPath, name }) => join(parentPath, name))
  return new Map(paths.map((path) => [`/${relative(directory, path).replaceAll(sep, '/')}`, readFileSync(path)]))
}

/**
 * Returns the path of the file that serves the request, or null. A browser receives the web app for any path, so that
 * deep links work.
 */
export function staticPathOf(files: StaticFiles, request: HttpRequest, path: string): string | null {
  if (request.method !== 'GET' && request.method !== 'HEAD') return null
  if (files.has(path)) return path
  const isBrowser = request.header('accept')?.startsWith('text/html') === true
  return isBrowser && files.has('/index.html') ? '/index.html' : null
}

export function staticAnswer(files: StaticFiles, path: string, request: HttpRequest): HttpAnswer {
  // The names of assets contain a hash of their content.
  const headers = path.startsWith('/assets/') ? { 'cache-control': 'public, max-age=31536000, immutable' } : {}
  const file = files.get(path)!
  const body =
    path === '/index.html' ? file.toString().replace('<base href="./"', `<base href="${rootOf(request)}"`) : file
  return { status: 200, type: CONTENT_TYPES[extname(path)]!, body, headers, isStatic: body === file }
}

/**
 * The URL of the root, as seen from the requested page. A relative URL also works behind a reverse proxy that removes a
 * path prefix without sending `X-Forwarded-Prefix`.
 */
function rootOf(request: HttpRequest): string {
  const prefix = pathPrefixOf(request)
  const depth = request.url.split('?', 1)[0]!.split('/').length - 2
  return prefix === '' ? `./${'../'.repeat(Math.max(0, depth))}` : `${prefix}/`
}
