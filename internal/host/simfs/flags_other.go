//go:build !linux

package simfs

// The values of linux/amd64. They let tests that import clustertest compile, and then report that they need Linux.
const (
	oAccessMode, oDirectory, oNoFollow, oDataSync           = 0x3, 0x10000, 0x20000, 0x1000
	oNonblock                                               = 0x800
	lockShared, lockExclusive, lockNonblocking, lockRelease = 1, 2, 4, 8
)
