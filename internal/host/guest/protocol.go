package guest

import (
	"time"

	"lightcone/internal/host"
	"lightcone/internal/host/kernel"
	"lightcone/internal/host/schedule"
	"lightcone/sim"
)

// JobVariable is the environment variable that names the file of the job. If it is "-", the job is on standard input, and
// the result goes to file descriptor 3. Otherwise a person runs the process, and there are no limits on real time.
const JobVariable = "LIGHTCONE_TEST_JOB"

// Marker starts the lines with which a test binary frames its output under -test.v=test2json.
const Marker = "\x16"

// The frames that this package adds. The name of a test follows.
const (
	FailFrame = "=== FAIL  " // the test has been marked as failed, so its last message says why
	ListFrame = "=== LIST  " // the test would run
)

// Job describes one run of a test binary.
type Job struct {
	Seed     uint64
	Strategy schedule.Strategy
	Script   *schedule.Decisions `json:",omitzero"` // replaces the strategy's decisions
	WakeTime time.Duration
	BusyTime time.Duration // see kernel.Direction
	Speedup  int           // if above 1, computation and the disk are so many times as fast
	Streams  kernel.Streams
	Calendar Calendar
	Rotation *Rotation `json:",omitzero"`

	// These narrow the selection of the flags -test.run and -test.skip. A name includes the subtests below it.
	Only    []string // nil means all
	Skip    []string
	Ordered bool // Only has top-level tests, which run in that order; see [Rounds]
	List    bool // name the top-level tests, and run none

	Timeout time.Duration // in virtual time
	MostCPU time.Duration // 0 means no limit
	Leaks   bool

	Dir    string   // of the package
	Module string   // the directory of its module
	Shared []string // the real directories that the tests can read

	Record bool   // report the decisions
	Trace  string // if not empty, report the steps around the script's decisions, and before the failure of this test

	FilesIn string `json:",omitzero"` // report the files that the run writes and that this text names
}

// Calendar says when and where a run starts.
type Calendar struct {
	Start int64  `json:"start"` // in Unix nanoseconds
	Zone  string `json:"zone"`  // as time.LoadLocation takes it; the variable TZ overrides it
}

// Rotation makes loops over maps start at another entry than the seed has chosen.
type Rotation struct {
	Loop uintptr // the address of the only loop to change; 0 means all
	By   uint64
}

// Loop is a line of the program that iterates over a map.
type Loop struct {
	Address uintptr
	Frame
}

// Result describes a finished run.
type Result struct {
	Started    bool         // the process got as far as running tests
	Ending     host.Failure // an exit is a failure only if the tests' own output says so
	Code       int          // of the exit
	Tests      []string     // those that the ending is due to, if any are known
	Goroutines []Goroutine  // those that explain the ending, the most important first
	Outside    []Contact
	Collector  string // if not empty, the program has used this feature, such as "finalizers", and then called runtime.GC

	Digest uint64
	Work   uint64   // see schedule.Scheduler.Work
	Now    sim.Time // when the run ended, or began to hang

	LongestDelay time.Duration
	ShortReads   int
	Slowed       bool             // the job's BusyTime has affected the run
	BusyLoop     *kernel.BusyLoop `json:",omitzero"`
	Varied       bool             // the result of a single test may depend on the seed
	Concurrent   bool             // the program has started a goroutine besides those of its tests and subtests
	Loops        []Loop           `json:",omitzero"` // if the job has a rotation

	Decisions schedule.Decisions `json:",omitzero"`
	Trace     *Trace             `json:",omitzero"`
	Files     map[string]File    `json:",omitzero"` // by absolute path; see Job.FilesIn
}

// File is a file that a run has written.
type File struct {
	Size int64
	Data []byte // shorter than Size if the file is very large
}

// Contact is a test's attempt to reach a host that the simulation does not have.
type Contact struct{ Test, Host string }

// Goroutine describes a goroutine at one moment.
type Goroutine struct {
	Task    uint64
	Test    string // that it belongs to, or ""
	State   string // as in a stack trace
	Frames  []Frame
	Entry   Frame // the first function of the program that it runs, or else the one that it started with
	Created Frame // the go statement; empty if the standard library started the goroutine
}

// Frame is a line of a function.
type Frame struct {
	Function string
	File     string
	Line     int
	Standard bool // the function is in the standard library
}

// Trace is the part of a run that explains its failure.
type Trace struct {
	Events     []Event
	Sites      []Site               // the first stands for no site
	Goroutines map[uint64]Goroutine // by task, without frames
	LockWaits  []LockWait           `json:",omitzero"` // if the run ends in a deadlock; the earliest first
}

// LockWait is a goroutine that is blocked on a sync.Mutex or a sync.RWMutex.
type LockWait struct {
	Task    uint64
	Site    int
	Lock    uintptr // the address
	Holders []LockHolder
}

// LockHolder is a goroutine that keeps another from taking a lock. It may have ended.
type LockHolder struct {
	Task   uint64
	Point  uint64 // the switch point at which it took the lock, or 0
	Reads  bool   // it holds a read lock
	Queued bool   // it is a writer that still waits for readers, and so keeps new readers out
}

// Event is a step of a goroutine.
type Event struct {
	Number int // counts all events of the run, so a jump shows that some were left out
	Kind   kernel.StepKind
	At     schedule.Position
	Time   sim.Time
	Delay  time.Duration `json:",omitzero"`
	Site   int           // the index of the goroutine's last known site
}

// Site is an operation in the program's code.
type Site struct {
	Frame
	Callers   [3]Frame // the next lines in the program, outward; unused ones are empty
	Operation string   // such as "send" or "Mutex.Lock"
	After     bool     // the operation is over
	Woke      bool     // a system call within the operation has just woken another goroutine
}
