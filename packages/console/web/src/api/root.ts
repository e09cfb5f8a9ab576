/** The console's URL without a trailing slash. It includes the path prefix of a reverse proxy. */
export const ROOT_URL = document.baseURI.replace(/\/$/, '')
export const ROOT_PATH = new URL(ROOT_URL).pathname
