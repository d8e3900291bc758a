package simfs

// A Model says what a power failure can do to unsynced changes. Each model allows everything that the previous one
// allows. docs/reference/simulated-linux.md describes the models and gives their sources.
type Model uint8

// The models, from the strongest to the weakest.
const (
	Ext4 Model = iota
	Ordered
	Writeback
	POSIX
)

// hasOneJournal reports whether directory operations and truncations go through one journal, which any sync commits.
// Such a file system also has ext4's auto_da_alloc, which writes a file's data before the file replaces another.
func (m Model) hasOneJournal() bool { return m == Ext4 }

// growsBeforeData reports whether a file's new size can reach the disk before the appended data.
func (m Model) growsBeforeData() bool { return m >= Writeback }

// syncsCreation reports whether syncing a file or directory also makes its creation durable.
func (m Model) syncsCreation() bool { return m < POSIX }

// reordersDirOps reports whether a directory operation can survive although an earlier, unrelated one is lost.
func (m Model) reordersDirOps() bool { return m == POSIX }

// allocationUnit returns the number of bytes in which a file takes space on the disk.
func (m Model) allocationUnit() int64 {
	if m == POSIX {
		return 1
	}
	return pageSize
}

// sectorSize is the number of bytes that the disk writes atomically.
const sectorSize = 512

func roundDown(n, unit int64) int64 { return n / unit * unit }
func roundUp(n, unit int64) int64   { return roundDown(n+unit-1, unit) }
