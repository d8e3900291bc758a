package search

// Loss is something that a power failure did to a program's files, or that happened at a failpoint.
type Loss struct {
	Moment      string // the time and the node, such as "1.5s a"
	Effect      string // such as "lost 48 unsynced bytes of /data/wal"
	AtFailpoint bool
}

func (l Loss) String() string { return l.Moment + " " + l.Effect }
