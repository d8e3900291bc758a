package lockstep

// Runtime is a way to run a program.
type Runtime string

// The runtimes. All but RealTime are deterministic.
const (
	Auto       Runtime = "auto" // chosen from the file
	Go         Runtime = "go"
	Python     Runtime = "python"
	JavaScript Runtime = "javascript"
	Lockstep   Runtime = "lockstep" // the program implements the protocol itself
	RealTime   Runtime = "real-time"
)

// Runtimes lists all runtimes.
var Runtimes = []Runtime{Auto, Go, Python, JavaScript, Lockstep, RealTime}

// unavailable means that a program cannot run in lockstep here, although it may run in real time.
type unavailable struct{ why string }

func (e *unavailable) Error() string { return e.why }
