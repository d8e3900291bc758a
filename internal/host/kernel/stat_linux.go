//go:build amd64 || arm64

package kernel

import (
	"syscall"

	"lightcone/internal/host/simfs"
)

const (
	blockSize = 4096
	diskSize  = 256 << 30
)

// diskDevice returns the device number of the node's disk. Libraries such as SQLite track open files by device and inode
// in package variables, which all nodes and incarnations share. So each node has its own number, and gets a new one when
// its machine boots, as it may on Linux.
func (n *node) diskDevice() (major, minor uint32) {
	const firstMajor = 259
	return firstMajor + uint32(n.id), n.disk.boots
}

// encodeDevice is makedev(3).
func encodeDevice(major, minor uint32) uint64 {
	return uint64(major&^0xfff)<<32 | uint64(minor&^0xff)<<12 | uint64(major&0xfff)<<8 | uint64(minor&0xff)
}

func (p *process) storeStat(addr uintptr, info simfs.Info) {
	modified := syscall.NsecToTimespec(info.ModTime)
	st := syscall.Stat_t{Ino: info.Ino, Mode: info.Mode, Size: info.Size, Blksize: blockSize, Blocks: info.Blocks,
		Atim: modified, Mtim: modified, Ctim: modified}
	st.Dev = encodeDevice(p.node.diskDevice())
	st.Uid = uint32(p.m.user())
	st.Gid = st.Uid
	setUnsigned(&st.Nlink, info.Links)
	store(addr, st)
}

// setUnsigned sets a field whose size depends on the architecture.
func setUnsigned[T uint32 | uint64](field *T, v int) { *field = T(v) }

// statx is a struct statx.
type statx struct {
	mask, blockSize                uint32
	_                              uint64
	links, user, group             uint32
	mode, _                        uint16
	ino, size, blocks, _           uint64
	accessed, _, changed, modified syscall.Timespec // the nanoseconds have 32 bits, and are followed by zeros
	_                              [2]uint32
	deviceMajor, deviceMinor       uint32
	_                              [14]uint64
}

func (p *process) storeStatx(addr uintptr, info simfs.Info) {
	const basicStats = 0x7ff
	t := syscall.NsecToTimespec(info.ModTime)
	major, minor := p.node.diskDevice()
	store(addr, statx{mask: basicStats, blockSize: blockSize, links: uint32(info.Links), mode: uint16(info.Mode), ino: info.Ino,
		size: uint64(info.Size), blocks: uint64(info.Blocks), accessed: t, changed: t, modified: t,
		user: uint32(p.m.user()), group: uint32(p.m.user()), deviceMajor: major, deviceMinor: minor})
}

// storeStatfs describes the node's only file system, as ext4.
func (p *process) storeStatfs(addr uintptr) {
	const ext4, inodes = 0xef53, 1 << 24
	free := uint64(max(0, diskSize-p.node.fs.Used()) / blockSize)
	if p.m.view.DiskFull(p.node.id) {
		free = 0
	}
	store(addr, syscall.Statfs_t{Type: ext4, Bsize: blockSize, Frsize: blockSize, Blocks: diskSize / blockSize,
		Bfree: free, Bavail: free, Files: inodes, Ffree: inodes, Namelen: 255})
}
