/** Base classes for layers that change only some operations of a file system. */
import type { File, FileSystem } from './file-system.ts'

export class ForwardingFileSystem implements FileSystem {
  protected readonly disk: FileSystem

  constructor(disk: FileSystem) {
    this.disk = disk
  }

  get directReads(): FileSystem['directReads'] {
    return this.disk.directReads
  }

  open: FileSystem['open'] = (path, mode) => this.disk.open(path, mode)
  readFile: FileSystem['readFile'] = (path) => this.disk.readFile(path)
  writeFile: FileSystem['writeFile'] = (path, content) => this.disk.writeFile(path, content)
  exists: FileSystem['exists'] = (path) => this.disk.exists(path)
  list: FileSystem['list'] = (path) => this.disk.list(path)
  isDirectory: FileSystem['isDirectory'] = (path) => this.disk.isDirectory(path)
  realPath: FileSystem['realPath'] = (path) => this.disk.realPath(path)
  identityOf: FileSystem['identityOf'] = (path) => this.disk.identityOf(path)
  makeDirectory: FileSystem['makeDirectory'] = (path) => this.disk.makeDirectory(path)
  createDirectory: FileSystem['createDirectory'] = (path) => this.disk.createDirectory(path)
  rename: FileSystem['rename'] = (from, to, existing) => this.disk.rename(from, to, existing)
  removeFile: FileSystem['removeFile'] = (path) => this.disk.removeFile(path)
  removeDirectory: FileSystem['removeDirectory'] = (path) => this.disk.removeDirectory(path)
  removeInBackground: FileSystem['removeInBackground'] = (path) => this.disk.removeInBackground(path)
  sizeBytes: FileSystem['sizeBytes'] = (path) => this.disk.sizeBytes(path)
  sizeBytesInBackground: FileSystem['sizeBytesInBackground'] = (path) => this.disk.sizeBytesInBackground(path)
  modifiedMs: FileSystem['modifiedMs'] = (path) => this.disk.modifiedMs(path)
  setModifiedMs: FileSystem['setModifiedMs'] = (path, modifiedMs) => this.disk.setModifiedMs(path, modifiedMs)
  syncDirectory: FileSystem['syncDirectory'] = (path) => this.disk.syncDirectory(path)
  syncDirectoryInBackground: FileSystem['syncDirectoryInBackground'] = (path) =>
    this.disk.syncDirectoryInBackground(path)
  space: FileSystem['space'] = (path) => this.disk.space(path)
}

export class ForwardingFile implements File {
  protected readonly file: File

  constructor(file: File) {
    this.file = file
  }

  get path(): string {
    return this.file.path
  }

  sizeBytes(): number {
    return this.file.sizeBytes()
  }

  readSync(target: Buffer, targetOffset: number, length: number, position: number): number {
    return this.file.readSync(target, targetOffset, length, position)
  }

  read(target: Buffer, targetOffset: number, length: number, position: number): Promise<number> {
    return this.file.read(target, targetOffset, length, position)
  }

  writevSync(buffers: readonly Uint8Array[], position: number): void {
    this.file.writevSync(buffers, position)
  }

  truncateSync(sizeBytes: number): void {
    this.file.truncateSync(sizeBytes)
  }

  sync(): Promise<void> {
    return this.file.sync()
  }

  syncSync(): void {
    this.file.syncSync()
  }

  close(): void {
    this.file.close()
  }
}
