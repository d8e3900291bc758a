package clustertest

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"lightcone/internal/host"
	"lightcone/internal/host/build"
	"lightcone/internal/host/schedule"
	"lightcone/internal/search"
	"lightcone/internal/search/harness"
	"lightcone/sim"
)

// The test process starts one worker process per run. It passes a job on standard input, and the worker answers with
// JSON messages on file descriptor 3.

// jobVariable holds the job of a process that has no input, or "-".
const jobVariable = "LIGHTCONE_JOB"

// job tells a worker what to run.
type job struct {
	Test string
	Call int `json:",omitzero"` // which of the test's calls to Run, counting from 0
	Seed uint64

	Faults []harness.Fault `json:",omitzero"` // replace the cluster's own faults, if not nil
	variation
	// Resample adds the cluster's own faults to Faults from a time on, sampled with another seed.
	Resample *branch `json:",omitzero"`
	File     string  `json:"-"` // the repro or kept case that the job was read from, if any

	Node     *sim.NodeID    `json:",omitzero"` // the process is a child of a worker, and runs only this node
	Binaries []builtProgram `json:",omitzero"` // the programs that have been built

	MaxEvents uint64 `json:",omitzero"` // give up once the run has more events; 0 means no limit

	Focus         string    `json:",omitzero"` // the identity of the failure to explain, if the run has several
	Files         string    `json:",omitzero"` // where to write the diagram, log and stacks, without the extension
	ListChoices   bool      `json:",omitzero"` // report the scheduling choices
	ListDecisions bool      `json:",omitzero"` // report the script that replays a run with a strategy
	ListTimes     bool      `json:",omitzero"` // report the times of the events
	Critical      *sim.Time `json:",omitzero"` // describe what happens at this time
	Verbose       bool      `json:",omitzero"` // send every event and log line
	Manual        bool      `json:",omitzero"` // a person started the worker, perhaps in a debugger
	Probe         bool      `json:",omitzero"` // only report that the test reaches the call

	Clues []search.Clue `json:",omitzero"` // report where the run shows these
}

// variation says how a run differs from that of its seed and faults. A repro stores it.
type variation struct {
	// Only lists the faults to inject, by number, if it is not nil. Actions that end a fault are always applied.
	Only  []int `json:"only,omitzero"`
	Swarm bool  `json:"swarm,omitzero"` // vary the cluster's faults by seed; see mix
	// FaultSeed, if not 0, samples the cluster's faults. The job's seed still decides the settings.
	FaultSeed uint64 `json:"fault-seed,omitzero"`

	// Strategy directs the scheduler. Its delays are cut to the longer of Stall and Cluster.Stall.
	Strategy *schedule.Strategy `json:"strategy,omitzero"`
	// Script, if not nil, replaces the strategy's decisions.
	Script schedule.Decisions `json:"script,omitzero"`
	// LocalOnly is set for the repros of lightcone 0.4. See kernel.Direction.
	LocalOnly bool `json:"local-only,omitzero"`
	// LogsSwitch is set for the repros of lightcone 0.4. It turns kernel.Config.NeutralLogs off.
	LogsSwitch bool `json:"logs-switch,omitzero"`
	// AsKernel2 is set for the repros of lightcone 0.12 and earlier. See kernel.Config.AsVersion2.
	AsKernel2 bool `json:"as-kernel-2,omitzero"`
	// OwnProcesses gives every server a process of its own.
	OwnProcesses bool `json:"own-processes,omitzero"`
	// SwitchEvery is in the repros that hunts wrote before they had strategies. See kernel.Config.
	SwitchEvery *int `json:"switch-every,omitzero"`

	Stall   time.Duration    `json:"stall,omitzero"`   // the least value of Cluster.Stall
	Choices []search.Choices `json:"choices,omitzero"` // the scheduling choices that stand, in order; nil means all

	diskVariation

	Until    sim.Time `json:"until,omitzero"` // ends the run early, without the checks that need its end
	Branches []branch `json:"branches,omitzero"`
}

func (v *variation) biasesSelect() bool { return v.Strategy != nil && v.Strategy.BiasedSelect }

func (v *variation) shortensReads() bool { return v.Strategy != nil && v.Strategy.ShortReads }

// branch is a time from which random choices have another seed.
type branch struct {
	At   sim.Time `json:"at"`
	Seed uint64   `json:"seed"`
}

// plain reports whether -sim.seed and -sim.faults can describe the job.
func (j *job) plain() bool {
	return j.Faults == nil && !j.Swarm && j.Strategy == nil && j.Branches == nil && !j.OwnProcesses && j.diskVariation == diskVariation{}
}

// mixes reports whether the run varies the cluster's faults. With a list of faults, Swarm varies only the disk.
func (j *job) mixes() bool { return j.Swarm && j.Faults == nil }

func (j *job) faultSeed() uint64 { return cmp.Or(j.FaultSeed, j.Seed) }

// exceeds reports whether a number of events is above the job's limit.
func (j *job) exceeds(events uint64) bool { return j.MaxEvents > 0 && events > j.MaxEvents }

// message is one line from a worker. Faults and events are sent as they happen, so that they survive a fatal error.
type message struct {
	Standard string    `json:",omitzero"` // the worker's kernel.StandardFolder
	Fault    *injected `json:",omitzero"`
	Addition *addition `json:",omitzero"`
	Event    string    `json:",omitzero"`
	Outcome  *outcome  `json:",omitzero"`
}

// injected is an action that a worker applied.
type injected struct {
	Number    int // identifies the fault for job.Only; -1 for an action that ends or repeats a fault
	Line      string
	Stored    harness.Fault
	NotStored string // why another worker could not read Stored, or ""

	// The worker describes the action, since the test process may not know its type.
	Text  string
	Name  string
	Class sim.FaultClass
}

// addition is text that a worker appends to its description of a fault that it reported earlier.
type addition struct {
	Index int // counts the actions sent, from 0
	Text  string
}

// outcome is the result of a run.
type outcome struct {
	Seed        uint64
	Digest      uint64
	EventDigest uint64 // see kernel.Machine.EventDigest
	Events      uint64
	Now         sim.Time
	Failure     *host.Failure   // the one to report; see focused
	Others      []*host.Failure `json:",omitzero"`
	Peers       search.Peers    `json:",omitzero"`
	Complete    bool            // see search.Outcome
	Reached     map[string]bool // for each Sometimes property, whether it held
	Facts       []fact          // see factsOf
	Untested    bool            // see search.Outcome

	FailedAt  sim.Time // when the failure was evident
	Restarted bool     // a node that shares the worker's process had restarted by the end of the run
	CutShort  bool     // the failure ended the run

	SharesMemory bool // see Cluster.SharedMemory
	WasIsolated  bool // job.OwnProcesses has moved a server out of the worker's process
	HasFaults    bool // the cluster's faults have an action, which may be due after the end
	FaultActed   bool

	Disk        diskVariation // as the run had it
	PowerFailed bool          // a node restarted without its page cache
	FailedSyncs int

	// These are set only if the job asks for them.
	Choices     []choiceRange
	ChoiceLines []search.Line      // describe the choices, if there are only a few
	Decisions   schedule.Decisions `json:",omitzero"`
	Times       []sim.Time
	Critical    string
	Sightings   []string // of job.Clues
	Stacks      string   // the stacks that explain the failure
	Log         []string // the last lines of the nodes' logs
	Written     bool     // the files of job.Files exist
	Probed      bool     // the worker of job.Probe reached the call

	// Needs lists the programs that the job lacks. If there are any, nothing has run.
	Needs []build.Source `json:",omitzero"`

	Faults []injected    `json:"-"`
	Trace  []string      `json:"-"` // with job.Verbose
	cpu    time.Duration // used by the worker process

	elapsed time.Duration // real time
	output  string        // what the worker wrote to its real standard output and error
}

// symptom returns a key that is equal for runs that fail in the same way, or "" if the run passed.
func (o *outcome) symptom() string {
	if o.Failure == nil {
		return ""
	}
	return symptomOf(o.Failure).String()
}

// whyNotStorable returns why the faults of a run cannot be stored in a file, or "" if they can.
func (o *outcome) whyNotStorable() string {
	for _, f := range o.Faults {
		if f.NotStored != "" {
			return f.NotStored
		}
	}
	return ""
}

// where describes the point at which a run ended.
func (o *outcome) where() string {
	return fmt.Sprintf("event %d, virtual time %v, digest %016x", o.Events, o.Now, o.Digest)
}

// ending describes how a run ended, for comparison with a rerun.
func (o *outcome) ending() string {
	text := cmp.Or(strings.Join(o.symptoms(), "; "), "passes")
	if o.Events > 0 {
		text += " (" + o.where() + ")"
	}
	return text
}
