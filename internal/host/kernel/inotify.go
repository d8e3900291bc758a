package kernel

// inotify is the state of an instance of inotify(7). Its socket acts as the read end of a pipe, and has a datagram for each
// event.
type inotify struct {
	watches   map[uint64]fileWatch // by inode number
	lastWatch int32
}

// fileWatch is a watch of an instance of inotify.
type fileWatch struct {
	id   int32
	mask uint32
}
