package kvhttp

import "time"

// Config holds the settings that a server and its clients share.
type Config struct {
	Lease    time.Duration // how long a client may cache a value; writes to the key wait that long
	Timeout  time.Duration // the limit for one attempt; it should be longer than Lease
	Attempts int           // how many times a client sends a request before it gives up
	Bug      Bug           // the planted bug to enable, if any
}

// Bug is a planted bug.
type Bug string

// The planted bugs.
const (
	// MissingFsync makes the server acknowledge a write without syncing its log.
	MissingFsync Bug = "missing-fsync"
	// UnsafeRetry makes the client number each attempt as a new request, so the server cannot recognize a retry.
	UnsafeRetry Bug = "unsafe-retry"
	// WallClockLease makes the client cache a value until its own wall clock shows the server's expiry time.
	WallClockLease Bug = "wall-clock-lease"
)

// write is the body of a POST request, and a record of the log.
type write struct {
	Client string
	Seq    uint64 // increases with each of the client's writes, and stays the same in a retry
	Op     string // put, append or delete
	Key    string
	Value  string
}

// reply is the body of a successful response.
type reply struct {
	Value   string
	Found   bool          // the key existed before the request
	Lease   time.Duration `json:",omitzero"` // how long the value will not change
	Expires time.Time     `json:",omitzero"` // the end of the lease, on the server's wall clock
}
